namespace Hyperscale.Det.Kernel.Declarations;

/// <summary>What may stand at a place in a job file: in a field, or among its items.</summary>
public readonly record struct JobFileShape(JobFieldAttribute Declared, Forms Forms)
{
    /// <summary>What each item of a list or a map is. A list among the items has no further lists.</summary>
    public JobFileShape Each =>
        new(Declared, Forms == Declared.Is ? Declared.Each : Declared.Each & ~Forms.List);

    public IReadOnlyList<string> Choices => Words(Declared.Choices);

    /// <summary>The fields that a user can write into a block.</summary>
    public IEnumerable<JobFieldAttribute> Fields => Has(Forms.Block) && Words(Declared.Except) is var except
        ? Declared.Inner!().All.Where(one => !one.IsInternal && !except.Contains(one.Name))
        : [];

    /// <inheritdoc cref="JobFieldAttribute.Max"/>
    public long Max => Declared.Max > 0 ? Declared.Max
        : Has(Forms.Whole) ? long.MaxValue
        : Has(Forms.Duration) ? FieldLimits.DurationSecondsMax
        : Has(Forms.Name) ? FieldLimits.NameLengthMax
        : Has(Forms.File) ? FieldLimits.FileNameLengthMax
        : Has(Forms.Url) ? FieldLimits.UrlLengthMax
        : FieldLimits.TextLengthMax;

    /// <summary>Whether it is a number or a duration, which constant variables can give.</summary>
    public bool TakesVariables => (Forms & (Forms.Whole | Forms.Number | Forms.Duration)) != 0;

    /// <summary>A whole document with these fields.</summary>
    public static JobFileShape Of(DeclaredFields fields) => new(new() { Inner = () => fields }, Forms.Block);

    public static JobFileShape Of(JobFieldAttribute field) => new(field, field.Is);

    public bool Has(Forms form) => (Forms & form) == form;

    /// <summary>What may stand under a name; null if there is no such field.</summary>
    public JobFileShape? Field(string name)
    {
        if (Has(Forms.Map)) return Each;
        if (!Has(Forms.Block) || Words(Declared.Except).Contains(name)) return null;
        foreach (var field in Declared.Inner!().All)
            if (field.Name == name) return Of(field);
        return null;
    }

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}

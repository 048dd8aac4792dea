namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>The values that a step can name.</summary>
internal sealed class Scope(Dice dice, IEnumerable<NamedValue> values)
{
    public List<NamedValue> Values { get; } = [.. values];

    public Scope Copy() => new(dice, Values);

    /// <summary>The manual leaves open how JSON is written, so only <see cref="Find"/> gives such a value.
    /// </summary>
    public string Any()
    {
        var value = Pick(value => value.Shape != ValueShape.Json, "text");
        if (value is not ['$', '{', .. var name, '}'] || !dice.Uses("formulas", 4)) return value;
        var formula = dice.Pick(
            "base64(#)", "base64url(sha256(#))", "hex(#)", "urlEncode(#)", "upper(#)",
            "fromBase64(base64url(#))", "fromHex(hex(#))", "urlDecode(urlEncode(#))");
        if (dice.Uses("more formulas", 2))
            formula = dice.Pick("sha1(#)", "base64(md5(#))", "hmacSha512(7, #)", "replace(1020, 0, #)");
        return $"${{{formula.Replace("#", name, StringComparison.Ordinal)}}}";
    }

    /// <summary>A value that a header can carry.</summary>
    public string OneLine() => Pick(value => value.Shape is not (ValueShape.Text or ValueShape.Json), "line");

    public string Number() => Pick(value => value.Shape == ValueShape.Number, "2");

    public string? Find(ValueShape shape) => Values.FindLast(value => value.Shape == shape)?.Placeholder;

    // It prefers texts, which need escapes, and the newest value, so that extracts are seen again.
    private string Pick(Predicate<NamedValue> fits, string otherwise)
    {
        var found = Values.FindAll(fits);
        var texts = found.FindAll(value => value.Shape is ValueShape.Text or ValueShape.OneLine);
        if (texts.Count > 0 && dice.OneIn(2)) return dice.Pick(texts).Placeholder;
        return found.Count == 0 ? otherwise : (dice.OneIn(3) ? found[^1] : dice.Pick(found)).Placeholder;
    }
}

/// <param name="Name">As it stands in a placeholder.</param>
internal sealed record NamedValue(string Name, ValueShape Shape)
{
    public string Placeholder => $"${{{Name}}}";

    /// <summary>Whether it is a counter or a unique row, which <c>before</c> and <c>after</c> cannot use.
    /// </summary>
    public bool IsUnique { get; init; }
}

internal enum ValueShape : byte
{
    Text,
    OneLine,
    Number,
    Json,
    Token,

    /// <summary>A path with a query.</summary>
    Link,
}

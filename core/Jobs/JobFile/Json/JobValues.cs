using System.Collections.Immutable;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>The values of a job that its workflows can use: <c>variables</c>, <c>data</c> and
/// <c>seed</c>.</summary>
internal sealed record JobValues(
    IReadOnlyList<VariableSpec> Variables, IReadOnlyList<DataSpec> Data, long? Seed)
{
    /// <summary>Values that every run has: the numbers of its user and of the run.</summary>
    public static readonly ImmutableArray<string> BuiltIn = ["vu", "run"];

    // The names that were filled in while the job was read.
    private readonly SortedKeys<string> _filled = [];

    /// <summary>The names that texts have used so far.</summary>
    public SortedKeys<string> Used { get; } = [];

    public bool IsEmpty => Variables.Count == 0 && Data.Count == 0;

    public static JobValues Read(JsonFields job, TargetPlaceholder target)
    {
        var names = new SortedKeys<string>(BuiltIn) { "TARGET" };
        var values = new JobValues(
            job.Find("variables") is { } variables
                ? [.. Named(variables, "names and their values", names, at => VariableReader.Read(at, target))
                    .Select(found => new VariableSpec(found.Name, found.Value))]
                : [],
            job.Find("data") is { } data
                ? [.. Named(data, "names and their files", names, Rows)
                    .Select(found => found.Value with { Name = found.Name })]
                : [],
            job.Find("seed")?.Whole());
        var scope = values.Scope();
        foreach (var (name, _) in values.Variables)
        {
            if (scope.Behind(scope.FormulaOf(name)?.Names ?? []).Contains(name))
                job.Find("variables")?.AnyFields("")?.Find(name)?.Fault("uses itself; use other values only");
        }

        return values;
    }

    public ValueScope Scope() => new(Variables, Data);

    /// <summary>The text with its placeholders filled in; null unless all follow from constants.</summary>
    public string? Fixed(string written)
    {
        if (TextTemplate.TryParse(written, out _) is not { } text) return null;
        var scope = Scope();
        foreach (var name in scope.Behind(text.Names).Where(_filled.Add)) Used.Add(name);
        return text.Names.All(name => scope.ConstantOf(name) is { Fault: null })
            ? text.Fill(name => scope.ConstantOf(name)!.Value.Text)
            : null;
    }

    /// <summary>The first plain name in the text that the job does not define; null without one.</summary>
    public string? FindUnknown(string written) => Scope().Behind(UnfilledTexts.NamesIn(written))
        .FirstOrDefault(name => IsName(name) && name != "TARGET" && !Has(name));

    /// <summary>Whether the job defines the value that a placeholder names.</summary>
    public bool Has(string name) => BuiltIn.Contains(name)
        || Variables.Any(variable => variable.Name == name)
        || Data.Any(data => name.StartsWith($"{data.Name}.", StringComparison.Ordinal));

    /// <summary>Notes the variables and data files that no workflow uses.</summary>
    public void NoteUnused(JobFileFindings findings, IReadOnlyList<WorkflowSpec> workflows)
    {
        var scenarios = workflows.Select(workflow => workflow.Scenario).OfType<ScenarioSpec>().ToList();
        foreach (var variable in Variables.Where(variable => !Used.Contains(variable.Name)))
            findings.Note(
                JsonFields.PathOf("$.variables", variable.Name),
                $"has no effect: no request of kind http uses ${{{variable.Name}}}"
                + (workflows.Any(one => one.Tool is { TakesValues: true })
                    ? ", and scripts get only constants and secrets"
                    : ""));
        var extracted = scenarios.SelectMany(scenario => scenario.Steps).SelectMany(step => step.Extracts);
        foreach (var name in extracted.Select(one => one.Variable).Distinct().Where(_filled.Contains))
            findings.Note(
                JsonFields.PathOf("$.variables", name),
                "is extracted too, but numbers and durations always use the value from here");
        foreach (var data in Data.Except(scenarios.SelectMany(scenario => scenario.Data)))
            findings.Note(
                JsonFields.PathOf("$.data", data.Name),
                $"has no effect: no request of kind http uses a column, such as ${{{data.Name}.id}}");
    }

    /// <summary>Whether the text can be a name in <c>${name}</c>.</summary>
    public static bool IsName(string name) => name.Length <= JobLimits.NameLengthMax && Formula.IsName(name);

    private static List<(string Name, T Value)> Named<T>(
        JsonValue block, string allowed, SortedKeys<string> names, Func<JsonValue, T?> read)
        where T : class
    {
        var found = new List<(string, T)>();
        foreach (var (name, value) in block.Entries(allowed))
        {
            if (!IsName(name)) value.Fault("is not a name; use letters, digits, _ and -");
            else if (!names.Add(name)) value.Fault("has a name that is taken; use another one");
            if (read(value) is { } one) found.Add((name, one));
        }

        return found;
    }

    // After a fault its name is known all the same.
    private static DataSpec Rows(JsonValue at)
    {
        if (!at.IsObject) return new DataSpec("", FileName(at) ?? "", RowPick.InOrder);

        var fields = at.Fields()!;
        var data = fields.Plain(new DataSpec("", "", default));
        if (data.Encoding is { } name && Charsets.Find(name) is null)
            fields.Find("encoding")?.Fault("is an unknown encoding; use a name such as windows-1252");
        return data;
    }

    /// <summary>The name of a file that the job brings, relative to the job file.</summary>
    public static string? FileName(JsonValue at)
    {
        var name = PathBelow(at);
        if (name is not null) at.UseFile(name);
        return name;
    }

    /// <summary>The name of a file that is or will be in the directory of a workload.</summary>
    public static string? PathBelow(JsonValue at)
    {
        if (at.Trimmed() is not { } written) return null;
        var name = JobFileName.Of(written);
        if (name is null) at.Expect(JobFileName.Grammar);
        return name;
    }
}

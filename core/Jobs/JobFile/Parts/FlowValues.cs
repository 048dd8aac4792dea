using System.Text;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>The values that one call gives to a flow, and those of the calls around it.</summary>
/// <remarks>A value becomes a variable of the job, so it is escaped and computed like any other. Its text is
/// put in directly only where that gives the same, or where a field takes no placeholders.</remarks>
internal sealed class FlowValues(FlowVariables variables, ValueNames names)
{
    private readonly SortedKeys<string> _used = [];

    public FlowValues? Outer { get; init; }

    public string Flow { get; init; } = "";

    /// <summary>Null for the job itself.</summary>
    public JobPlace? Caller { get; init; }

    public IReadOnlyList<NodeField> Given { get; init; } = [];

    /// <summary>The names that its flow has used, and that no call has given.</summary>
    public SortedKeys<string> OfJob { get; } = [];

    public IEnumerable<NodeField> Unused => Given.Where(given => !_used.Contains(given.Name));

    /// <summary>For a field that takes no placeholders.</summary>
    public string FillPlainly(string text) => Fill(text, (_, _) => true);

    public string Fill(string text, JobFileShape? shape) => shape switch
    {
        { TakesVariables: true } or { Choices.Count: > 0 } or { Declared.Name: "method" } =>
            FillPlainly(text),
        { } field when field.Has(Forms.Name) || field.Has(Forms.File) || field.Forms == Forms.Flag =>
            FillPlainly(text),
        // A step is named after its path, which should have the value and not its variable.
        { } field when field.Has(Forms.Url) =>
            Fill(text, (value, before) => value.All(IsUnreserved) || !HasPath(before.ToString())),
        _ => Fill(
            text, (value, _) => TextTemplate.TryParse(value, out var _) is { Parts: [{ IsName: true }] }),
    };

    /// <summary>The value, if the text is its placeholder and nothing else.</summary>
    public JobNode? FindWhole(string text) =>
        TextTemplate.TryParse(text, out _) is { Parts: [{ IsName: true } only] } ? Find(
            only.Text)?.Value : null;

    private static bool IsUnreserved(char letter) =>
        char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_';

    private static bool HasPath(string url) =>
        url.Replace("://", "", StringComparison.Ordinal).AsSpan().ContainsAny('/', '?');

    private string Fill(string text, Func<string, StringBuilder, bool> isPutIn) => Caller is null
        ? text
        : ValueNames.Replace(text, (formula, before) =>
            Find(formula)?.Value.Scalar is { } value && isPutIn(value, before)
                ? value
                : names.Rename(formula, (name, _) => Rename(name)));

    private string Rename(string name)
    {
        if (Find(name) is not var (flow, value))
        {
            for (var call = this; call is not null; call = call.Outer) call.OfJob.Add(name);
            return name;
        }

        var isOtherName = TextTemplate.TryParse(
            value.Scalar ?? "", out _) is { Parts: [{ IsName: true } only] }
            && Formula.IsName(only.Text) && only.Text != "TARGET";
        return isOtherName
            ? UnfilledTexts.NamesIn(value.Scalar ?? "").First()
            : variables.Add($"{flow}-{name}", value);
    }

    private (string Flow, JobNode Value)? Find(string name)
    {
        if (Given.FirstOrDefault(given => given.Name == name).Value is not { } value)
            return Outer?.Find(name);

        _used.Add(name);
        return (Flow, value);
    }
}

/// <summary>The variables that hold the values of calls. Equal values share one.</summary>
internal sealed class FlowVariables(ValueNames names, Composition composition)
{
    private readonly SortedMap<string, string> _nameOfValue = [];
    private readonly List<NodeField> _added = [];

    public IReadOnlyList<NodeField> Added => _added;

    /// <returns>The variable's name.</returns>
    public string Add(string wanted, JobNode value)
    {
        wanted = string.Concat(wanted.Select(letter => Formula.IsOfName(letter) ? letter : '-'));
        // Each call draws its own random value.
        var source = value is JobNode.Map ? $"{value.Place}" : Encoding.UTF8.GetString(value.ToJson());
        if (_nameOfValue.TryGetValue($"{wanted} {source}", out var name)) return name;
        if (_added.Count == JobLimits.VariablesMax)
        {
            composition.Fail(
                value, $"needs one variable too many; a job has at most {JobLimits.VariablesMax}, "
                + "with the different values of its calls. Use forEach or a data file");
            return wanted;
        }

        name = wanted;
        for (var number = 2; names.IsDeclared(name) || _added.Exists(added => added.Name == name); number++)
            name = $"{wanted}-{number}";
        _added.Add(new NodeField(name, value.IsNull ? new JobNode.Text("", value.Place) : value));
        return _nameOfValue[$"{wanted} {source}"] = name;
    }
}

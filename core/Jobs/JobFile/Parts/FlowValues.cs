using System.Text;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>The values that one call gives to a flow, and those of the calls around it.</summary>
/// <remarks>A value becomes a variable of the job, so it is escaped and computed like any other. Its text is
/// put in directly only where that gives the same, or where a field takes no placeholders.</remarks>
internal sealed class FlowValues(FlowVariables variables, ValueNames names, Composition composition)
{
    private readonly SortedKeys<string> _used = [];
    private readonly SortedKeys<string> _extracted = [];

    public FlowValues? Outer { get; init; }

    /// <summary>Null for the job itself.</summary>
    public JobPlace? Caller { get; init; }

    public IReadOnlyList<NodeField> Given { get; init; } = [];

    /// <summary>The names that its flow has used, and that no call has given.</summary>
    public SortedKeys<string> OfJob { get; } = [];

    public IEnumerable<NodeField> Unused => Given.Where(given => !_used.Contains(given.Name));

    /// <summary>For a field that takes no placeholders.</summary>
    public string FillPlainly(string text) => Fill(text, (_, _) => true);

    public string Fill(string text, JobFileShape? shape)
    {
        if (shape is { } field && TakesOnlyText(field)) return FillPlainly(text);

        // A step is named after its path, which should have the value and not its variable.
        return shape?.Has(Forms.Url) == true
            ? Fill(text, (value, before) => value.All(IsUnreserved) || !HasPath(before.ToString()))
            : Fill(text, (value, _) => FindOnlyPlaceholder(value) is not null);
    }

    /// <summary>The value, if the text is its placeholder and nothing else.</summary>
    public JobNode? FindWhole(JobNode text) =>
        FindOnlyPlaceholder(text.Scalar) is { } name ? Find(name) : null;

    /// <summary>The flow has come to the end of this step.</summary>
    public void Pass(JobNode step)
    {
        foreach (var (name, _) in step["extract"]?.Fields ?? []) _extracted.Add(name);
        Outer?.Pass(step);
    }

    private static bool TakesOnlyText(JobFileShape field) =>
        field is { TakesVariables: true } or { Choices.Count: > 0 } or { Forms: Forms.Flag }
        || field.Has(Forms.Name) || field.Has(Forms.File) || field.Declared.Name == "method";

    private static string? FindOnlyPlaceholder(string? text) =>
        TextTemplate.TryParse(text ?? "", out _) is { Parts: [{ IsName: true } only] } ? only.Text : null;

    private static bool IsUnreserved(char letter) =>
        char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_';

    private static bool HasPath(string url) =>
        url.Replace("://", "", StringComparison.Ordinal).AsSpan().ContainsAny('/', '?');

    private string Fill(string text, Func<string, StringBuilder, bool> isPutIn)
    {
        if (Caller is null) return text;

        return ValueNames.Replace(text, (formula, before) =>
            Find(formula)?.Scalar is { } value && isPutIn(value, before)
                ? value
                : names.Rename(formula, (name, _) => Rename(name)));
    }

    private string Rename(string name)
    {
        if (Find(name) is not { } value)
        {
            for (var call = this; call is not null; call = call.Outer) call.OfJob.Add(name);
            return name;
        }

        var other = FindOnlyPlaceholder(value.Scalar);
        return other is not (null or "TARGET") && Formula.IsName(other) ? other : variables.Add(name, value);
    }

    private JobNode? Find(string name)
    {
        var value = Given.FirstOrDefault(given => given.Name == name).Value;
        if (value is null) return Outer?.Find(name);

        _used.Add(name);
        // A value is computed where it is used, so it would no longer be the one of the call.
        if (_extracted.Count > 0 && names.ListUsed(value).FirstOrDefault(_extracted.Contains) is { } changed)
            composition.Fail(
                value, $"has ${{{changed}}}, which the flow extracts before it uses this value; rename one");
        return value;
    }
}

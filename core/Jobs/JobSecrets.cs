using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Jobs;

/// <summary>Finds and erases the secret variables of a job.</summary>
public static class JobSecrets
{
    /// <summary>Of the notes about secrets.</summary>
    public const string Path = "$.variables";

    private const string Kept =
        "the key already has a job, which keeps the secrets that it got first; use a new key for other ones";

    /// <summary>These bytes come before the value of each secret in messages and in the log.</summary>
    public static ReadOnlySpan<byte> Mark => "{\"secret\":true,\"value\":\""u8;

    /// <summary>For a client that has repeated a key.</summary>
    public static IReadOnlyList<JobNote> NotesOnRepeat(JobSpec job) => AreIn(job) ? [new(Path, Kept)] : [];

    /// <summary>The values that are not erased.</summary>
    public static IEnumerable<string> In(ScenarioSpec? scenario) => (scenario?.Variables ?? [])
        .Select(variable => variable.Source).OfType<VariableSource.Secret>()
        .SelectMany(secret => secret.Value is not { } value ? []
            // A list that before has extracted can be long, and mostly has ids.
            : secret.Kind == ValueKind.Json ? [value] : WithItems(value));

    /// <summary>Each item of a secret list is a secret.</summary>
    internal static IEnumerable<string> WithItems(string value) =>
        (ValueParts.ItemsOf(value) ?? []).Select(item => item.Text).Prepend(value);

    public static bool AreIn(JobSpec job) => job.Given.Count > 0 || job.AllWorkflows.Any(HasSecrets);

    /// <summary>The job without the values of its secrets; the same object if it has none.</summary>
    public static JobSpec Erased(JobSpec job) => !AreIn(job) ? job : job with
    {
        Workflows = [.. job.Workflows.Select(Erased)],
        Given = [],
        Before = job.Before is null ? null : Erased(job.Before),
        After = job.After is null ? null : Erased(job.After),
    };

    // Every job that ends is asked, so this allocates nothing for one without variables.
    private static bool HasSecrets(WorkflowSpec workflow) =>
        (workflow.Scenario is { Variables.Count: > 0 } scenario && In(scenario).Any())
        || (workflow.Tool is { Values.Count: > 0 } && ScriptValue.SecretsIn(workflow).Count > 0);

    private static WorkflowSpec Erased(WorkflowSpec workflow) => workflow.Scenario is { } scenario
        ? workflow with { Scenario = scenario with { Variables = [.. scenario.Variables.Select(Erased)] } }
        : workflow.Tool is { } tool
            ? workflow with { Tool = tool with { Values = [.. tool.Values.Select(Erased)] } }
        : workflow;

    private static ScriptValue Erased(ScriptValue one) => one.IsSecret ? one with { Value = null } : one;

    private static VariableSpec Erased(VariableSpec variable) => variable.Source is VariableSource.Secret
        ? variable with { Source = new VariableSource.Secret(null) }
        : variable;
}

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

    /// <summary>These bytes come before the value of each secret and key in messages.</summary>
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

    /// <summary>Whether it has secrets, sealed or not.</summary>
    public static bool AreIn(JobSpec job) =>
        job.Given.Count > 0 || job.KeyFile is not null || job.AllWorkflows.Any(HasSecrets);

    /// <summary>The job without the values of its secrets; the same object if it has none.</summary>
    public static JobSpec Erased(JobSpec job) =>
        AreIn(job) ? job.WithEach(Erased) with { Given = [], KeyFile = null } : job;

    /// <summary>The workflow's secret variables. An erased one has no value.</summary>
    internal static IEnumerable<(string Name, string? Value)> List(WorkflowSpec workflow)
    {
        foreach (var variable in workflow.Scenario?.Variables ?? [])
            if (variable.Source is VariableSource.Secret secret) yield return (variable.Name, secret.Value);
        foreach (var value in workflow.Tool?.Values ?? [])
            if (value.IsSecret) yield return (value.Name, value.Value);
    }

    /// <param name="findValue">Gives the value of each secret by its name; null erases it.</param>
    internal static WorkflowSpec WithValues(WorkflowSpec workflow, Func<string, string?> findValue)
    {
        if (workflow.Scenario is { } scenario)
        {
            var variables = scenario.Variables.Select(variable => variable.Source is VariableSource.Secret
                ? variable with { Source = new VariableSource.Secret(findValue(variable.Name)) }
                : variable);
            return workflow with { Scenario = scenario with { Variables = [.. variables] } };
        }

        if (workflow.Tool is not { } tool) return workflow;
        var values = tool.Values.Select(one => one.IsSecret ? one with { Value = findValue(one.Name) } : one);
        return workflow with { Tool = tool with { Values = [.. values] } };
    }

    // Every job that ends is asked, so this allocates nothing for one without variables.
    private static bool HasSecrets(WorkflowSpec workflow) =>
        (workflow.Scenario is { Variables.Count: > 0 } scenario && In(scenario).Any())
        || (workflow.Tool is { Values.Count: > 0 } && ScriptValue.SecretsIn(workflow).Count > 0);

    private static WorkflowSpec Erased(WorkflowSpec workflow) =>
        WithValues(workflow, _ => null) with { SealedSecrets = null };
}

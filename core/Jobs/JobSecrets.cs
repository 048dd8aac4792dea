using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.Jobs;

/// <summary>Finds and erases the secret variables of a job.</summary>
public static class JobSecrets
{
    /// <summary>These bytes come before the value of each secret in messages and in the log.</summary>
    public static ReadOnlySpan<byte> Mark => "{\"secret\":true,\"value\":\""u8;

    /// <summary>The values that are not erased.</summary>
    public static IEnumerable<string> In(ScenarioSpec? scenario) => (scenario?.Variables ?? [])
        .Select(variable => (variable.Source as VariableSource.Secret)?.Value).OfType<string>();

    public static bool AreIn(JobSpec job) => job.AllWorkflows.Any(one => In(one.Scenario).Any());

    /// <summary>The job without the values of its secrets; the same object if it has none.</summary>
    public static JobSpec Erased(JobSpec job) => !AreIn(job) ? job : job with
    {
        Workflows = [.. job.Workflows.Select(Erased)],
        Before = job.Before is null ? null : Erased(job.Before),
        After = job.After is null ? null : Erased(job.After),
    };

    private static WorkflowSpec Erased(WorkflowSpec workflow) => workflow.Scenario is { } scenario
        ? workflow with { Scenario = scenario with { Variables = [.. scenario.Variables.Select(Erased)] } }
        : workflow;

    private static VariableSpec Erased(VariableSpec variable) => variable.Source is VariableSource.Secret
        ? variable with { Source = new VariableSource.Secret(null) }
        : variable;
}

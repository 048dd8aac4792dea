using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.Jobs;

/// <summary>Tells which jobs use fields that came with protocol 4.5. Older nodes would refuse or ignore
/// them.</summary>
public static class SessionSyntax
{
    public static bool IsUsedBy(JobSpec job) =>
        job.AllWorkflows.Any(IsUsedBy) || job.Thresholds.Any(threshold => threshold.Phase is not null);

    public static bool IsUsedBy(WorkflowSpec workflow) =>
        workflow.IsOnce || workflow.Iterations is not null
        || (workflow.Scenario is { } scenario && IsUsedBy(scenario));

    private static bool IsUsedBy(ScenarioSpec scenario) =>
        scenario is { Version: HttpVersion.Auto } or { Streams: > 1 } or { Proxy: not null }
        || scenario.Steps.Any(step => step.IsSetup || step.Branch is not null || AnswerSyntax.IsNew(step))
        || scenario.Variables.Any(variable =>
            variable.Source is VariableSource.Secret or VariableSource.Given or VariableSource.Time);
}

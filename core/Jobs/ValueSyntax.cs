namespace Hyperscale.Det.Jobs;

/// <summary>Tells which jobs need protocol 4.6 for their values. Older nodes would ignore <c>is: null</c>,
/// and would keep a value of a shared header for all runs of a user.</summary>
public static class ValueSyntax
{
    public static bool IsUsedBy(JobSpec job) =>
        job.AllWorkflows.Any(workflow => workflow.Scenario?.HasValueSyntax == true);
}

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>What the gates of the previous release cannot read in a job.</summary>
internal static class NewFeatures
{
    private const int PreviousStepsMax = 64;

    /// <summary>Null if the job has none of it.</summary>
    public static string? Find(JobSpec job)
    {
        if (job.Workflows.SelectMany(workflow => workflow.Stages).Any(stage => stage.Name is not null))
            return "a stage with a name";
        if (job.Thresholds.Any(
            threshold => threshold.IsForEachStep || threshold.Metric == ThresholdMetric.Errors))
            return "a threshold on errors or on each step";

        return job.AllWorkflows.Select(workflow => workflow.Scenario).OfType<ScenarioSpec>().Select(Find)
            .FirstOrDefault(feature => feature is not null);
    }

    private static string? Find(ScenarioSpec scenario)
    {
        if (Math.Max(scenario.Steps.Count, scenario.GroupNames.Count()) > PreviousStepsMax)
            return $"more than {PreviousStepsMax} steps or groups";
        if (scenario.Steps.Any(step => step.Request.MoreAssets.Count > 0)) return "moreAssets";
        if (scenario.Steps.Any(step => step.WebSocket is { Heartbeat: not null } or { Binary: not null }))
            return "a WebSocket with heartbeat or binary";
        return scenario.Steps.Any(step => step.Request.SkipAssets.Count > 0) ? "skipAssets" : null;
    }
}

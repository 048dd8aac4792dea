using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>What the gates of the previous release cannot read in a job.</summary>
internal static class NewFeatures
{
    private const int PreviousStepsMax = 64;

    /// <summary>Null if the job has none of it.</summary>
    public static string? Find(JobSpec job) => job.AllWorkflows.Select(workflow => workflow.Scenario)
        .OfType<ScenarioSpec>().Select(Find).FirstOrDefault(feature => feature is not null);

    private static string? Find(ScenarioSpec scenario)
    {
        if (Math.Max(scenario.Steps.Count, scenario.GroupNames.Count()) > PreviousStepsMax)
            return $"more than {PreviousStepsMax} steps or groups";
        if (scenario.Steps.Any(step => step.Request.MoreAssets.Count > 0)) return "moreAssets";
        return scenario.Steps.Any(step => step.Request.SkipAssets.Count > 0) ? "skipAssets" : null;
    }
}

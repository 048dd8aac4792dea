using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Results.LoadLimits;

/// <summary>Makes each trial go on with the values after those of the last one, or a cache would help
/// it.</summary>
public sealed class NextIterations
{
    private readonly SortedMap<string, long?> _byWorkflow = [];

    /// <summary>Notes on workflows whose next trial cannot go on with fresh values.</summary>
    public static IEnumerable<string> RepeatedValues(ReportJson report, JobSpec job) =>
        from part in report.Workflows
        where part is { NextRun: null, Numbers.Requests: > 0 } && job.Workflows.Any(workflow =>
            workflow.Name == part.Name && workflow.Scenario is { } scenario
            && (scenario.Data.Count > 0 || scenario.Variables.Any(one => one.Source.Fixed is null)))
        select $"workflow '{part.Name}' sends the same values in each trial, because a node runs an older "
            + "release; a cache of the target can make the limit too high";

    /// <summary>The first iteration whose values no earlier trial has sent; null if none has said
    /// so.</summary>
    public long? Of(string workflow) => _byWorkflow.GetValueOrDefault(workflow);

    public void Add(ReportJson step)
    {
        foreach (var workflow in step.Workflows.Where(workflow => workflow.NextRun is not null))
            _byWorkflow[workflow.Name] = workflow.NextRun;
    }
}

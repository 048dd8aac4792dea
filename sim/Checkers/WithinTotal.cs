using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A target never gets more than a job's total: no higher rate, no more users, no more iterations.
/// If nothing was lost, it gets exactly the total, and from each datacenter its share.</summary>
/// <remarks>It counts what the load machines sent, and knows nothing of how a total is divided.</remarks>
public sealed class WithinTotal() : Checker("within-total", CheckerViews.None)
{
    private readonly List<SimProcess> _loads = [];

    public override void OnProcessEnded(SimProcess process)
    {
        if (process.Machine is not null) _loads.Add(process);
    }

    public override void OnEnd()
    {
        foreach (var same in _loads.GroupBy(load => (load.Attempt.Slot.Job, load.Workflow.Name)))
        {
            if (!World.Clients.Accepted.TryGetValue(same.Key.Job, out var job)) continue;
            if (!job.Spec.Datacenters.HasParts) continue;
            var workflow = job.Spec.Workflows.First(one => one.Name == same.Key.Name);
            var (what, loads) = ($"workflow '{workflow.Name}' of {job.Id}", same.ToList());
            var excess = TotalLoad.Excess(job.Spec, loads);
            Require(excess is null, $"{excess}");
            if (loads.Exists(load => load.Attempt.Attempt > 1)) continue;
            if (job.Ended is { } ended && IsWhole(ended)) AddsUp(what, loads, workflow, job.Spec.Datacenters);
        }
    }

    private static bool IsWhole(JobStatus job) => job.Slots.All(slot =>
        slot.Outcome is { State: SlotState.Completed } outcome
        && outcome.Workflows.All(one =>
            one is { Attempts: 1, Stats: { Dropped: 0, Unsent: null or { Runs: 0, HeldBack: 0 } } }));

    private static long RunsOf(SimProcess load) => load.Machine!.Runs.Count;

    private static long UsersOf(SimProcess load) => load.Machine!.Runs.DistinctBy(run => run.User).Count();

    private void AddsUp(string what, List<SimProcess> loads, WorkflowSpec workflow, DatacenterChoice places)
    {
        if (!places.IsTotal) return;
        Func<SimProcess, long> count = workflow is { Rate: null, Iterations: null } ? UsersOf : RunsOf;
        var total = workflow.Iterations ?? workflow.Vus
            ?? (long)Math.Ceiling(AreaOf(workflow, workflow.Duration));
        Require(loads.Sum(count) == total, $"the parts of {what} add up to {loads.Sum(count)}, not {total}");
        var rest = 1_000_000m - places.Shares.Sum(share => share.Millionths);
        foreach (var there in loads.GroupBy(load => load.Host.Place.Datacenter))
        {
            var share = places.Shares.FirstOrDefault(one => one.Datacenter == there.Key)?.Millionths
                ?? (rest / Math.Max(1, places.Count - places.Shares.Count));
            // Where a share is rounded to whole users, its iterations may follow them.
            var followsUsers = workflow is { Rate: null, Vus: { } users }
                && Math.Abs(there.Sum(UsersOf) - (users * share / 1_000_000)) < 1
                && Math.Abs(there.Sum(count) - ((decimal)total * there.Sum(UsersOf) / users)) < 2;
            Require(followsUsers || Math.Abs(there.Sum(count) - (total * share / 1_000_000)) < 2,
                $"{there.Key} has {there.Sum(count)} of the {total} of {what}, not {share / 10_000}%");
        }
    }

    /// <summary>How many runs a rate plans up to a time.</summary>
    internal static decimal AreaOf(WorkflowSpec workflow, Duration until)
    {
        var (area, level, left) = (0m, 0L, Duration.Shorter(until, workflow.Duration).Milliseconds);
        if (workflow.Stages.Count == 0) return workflow.Rate!.Value.Thousandths * left / 1_000_000m;
        foreach (var stage in workflow.Stages)
        {
            var time = Math.Min(left, stage.Duration.Milliseconds);
            var rise = (decimal)(stage.Level - level) * time / Math.Max(1, stage.Duration.Milliseconds);
            (area, level, left) = (area + ((level + (rise / 2)) * time), stage.Level, left - time);
        }

        return area / 1_000_000m;
    }
}

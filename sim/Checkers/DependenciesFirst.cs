using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A workflow runs only after all its dependencies have completed in the same slot, and after its
/// pause.</summary>
/// <remarks>A pause is as exact as the clocks of the managers, whose stamps are whole milliseconds.</remarks>
public sealed class DependenciesFirst() : Checker("dependencies-first", CheckerViews.None)
{
    private readonly SortedMap<(SlotKey Slot, int Workflow), Instant> _completed = [];

    public override void OnProcessStarted(SimProcess process)
    {
        var attempt = process.Attempt;
        foreach (var workflow in process.Workflow.DependsOn.SelectMany(one => PartsOf(attempt.Slot.Job, one)))
        {
            Require(_completed.TryGetValue((PartOf(process), workflow), out var completed),
                $"{process.Host.Id} starts {attempt}, and w{workflow} has not completed");
            if (process.Workflow.Pause is not { } pause) continue;
            if (Excuses(
                attempt.Slot.Job, IsHit(Harm.Clocks, completed, Scope.WayTo(process.Host.Place.Datacenter))))
                continue;

            Require(World.Now - completed >= pause - Duration.FromMilliseconds(1),
                $"{process.Host.Id} starts {attempt} {World.Now - completed} after w{workflow}; it "
                + $"pauses for {pause}");
        }
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (process is { ExitCode: 0, IsStopped: false })
            _completed.TryAdd((PartOf(process), process.Attempt.Workflow), World.Now);
    }

    // A part that moves keeps what it has completed.
    private static SlotKey PartOf(SimProcess process) => process.Workflow.LoadPart is { MayMove: true } part
        ? new SlotKey(process.Attempt.Slot.Job, part.Index, 0)
        : process.Attempt.Slot;

    /// <summary>A job file names whole workflows, however many workers share them.</summary>
    private IEnumerable<int> PartsOf(JobId job, int workflow) =>
        World.Clients.Accepted.GetValueOrDefault(job)?.Spec.Workflows is { } all
            ? Enumerable.Range(0, all.Count).Where(i => all[i].Name == all[workflow].Name)
            : [workflow];
}

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>Unless a fault hits it, the slots of a job start together. The load of all datacenters must hit
/// the target at the same time.</summary>
/// <remarks>A slot may be late if another job took its cores in the same moment.</remarks>
public sealed class SlotsTogether() : Checker("slots-together", CheckerViews.Samples)
{
    // One second, plus time for slow disks and distant datacenters.
    private static readonly Duration Within = Duration.FromSeconds(3);

    private readonly SortedMap<JobId, Beginning> _beginnings = [];
    private readonly SortedKeys<JobId> _seen = [];
    private readonly SortedMap<string, (JobId Job, Instant At)> _lastIn = [];

    public override void OnProcessStarted(SimProcess process)
    {
        var slot = process.Attempt.Slot;
        var datacenter = process.Host.Place.Datacenter;
        _lastIn[datacenter] = (slot.Job, World.Now);
        if (_seen.Add(slot.Job)) _beginnings.Add(slot.Job, new Beginning(World.Now, []));
        if (_beginnings.TryGetValue(slot.Job, out var beginning)) beginning.Datacenters.Add(datacenter);
    }

    public override void OnSample()
    {
        foreach (var (job, beginning) in _beginnings.ToList())
        {
            if (World.Now - beginning.At <= Within) continue;
            _beginnings.Remove(job);
            var needed = DatacentersFor(job);
            if (needed == 1) continue;
            if (Excuses(job, IsHit(Harm.Failures | Harm.Settings, beginning.At, Scope.Cluster)
                || HasOlderBuild(FirstAsked(job)))) continue;
            Require(beginning.Datacenters.Count >= needed || IsOver(job) || HasLostRace(beginning),
                $"{job} began at {beginning.At} in {string.Join(" and ", beginning.Datacenters)} alone; "
                + $"it needs {needed} datacenters at the same time");
        }
    }

    /// <summary>Whether another job started elsewhere at the same moment.</summary>
    private bool HasLostRace(Beginning beginning) => _lastIn.Any(last =>
        !beginning.Datacenters.Contains(last.Key) && last.Value.At >= beginning.At - Within);

    /// <summary>How many datacenters the job needs, as far as its client knows.</summary>
    private int DatacentersFor(JobId id)
    {
        if (!World.Clients.Accepted.TryGetValue(id, out var job)) return 1;
        var gate = World.Plan.Options.Gate;
        return JobTerms.Of(job.Spec, gate.RetryBudget, gate.BestEffort).MinDcs;
    }

    private sealed record Beginning(Instant At, SortedKeys<string> Datacenters);
}

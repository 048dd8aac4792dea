using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>The resources of a datacenter as its managers see them together: the newest view of each
/// manager.</summary>
/// <remarks>Merging is commutative, associative and idempotent. So managers that got the same views, in any
/// order, have the same result. A view is valid for 30 s, including the time it was on its way.</remarks>
[Fingerprinted]
public sealed partial class ManagerClusterResourceView
{
    /// <summary>Limit for the managers whose views are kept.</summary>
    public const int ManagersMax = VersionVector.EntriesMax;

    public static readonly Duration Staleness = Duration.FromSeconds(30);

    private readonly NodeHealthTracker<ManagerLocalView> _views = new(Staleness, ManagersMax);

    // The newest report of each worker. The table is reused; entries of earlier rounds do not count.
    private LaneTable<NodeId, (long Round, WorkerAggregate Worker)> _workers = new(lanes: 1);
    [NotInFingerprint("only used within a call")]
    private long _round;
    private int _counted;

    /// <summary>Takes a manager's view, with its age.</summary>
    public TrackerVerdict Merge(ManagerLocalView view, Instant now) =>
        _views.Observe(view.Manager, view.Version, view, now, view.Age);

    /// <summary>All current views with their age, by manager.</summary>
    public IEnumerable<ManagerLocalView> Views(Instant now) =>
        _views.Fresh(now).Select(view => view.State with { Age = view.Age });

    /// <summary>The sum over the newest report of each worker.</summary>
    public ClusterResources Resources(Instant now)
    {
        if (_workers.Count > 2 * _counted) _workers = new(lanes: 1);
        (_round, _counted) = (_round + 1, 0);
        var versions = new List<(NodeId, StateVersion)>(_views.Count);
        foreach (var (manager, version, view, _) in _views.Fresh(now))
        {
            versions.Add((manager, version));
            foreach (var worker in view.Workers) Count(worker);
        }

        return Sum(new VersionVector(versions));
    }

    public void Expire(Instant now) => _views.Expire(now);

    public void CheckInvariants() => _views.CheckInvariants();

    // Several managers may have reports of the same worker. The newest counts.
    private void Count(in WorkerAggregate worker)
    {
        var slot = _workers.Find(worker.Worker);
        if (slot < 0) slot = _workers.Add(worker.Worker, default, 0);
        ref var known = ref _workers.ValueAt(slot);
        if (known.Round != _round) _counted++;
        else if (known.Worker.Version >= worker.Version) return;
        known = (_round, worker);
    }

    private ClusterResources Sum(VersionVector versions)
    {
        var (over, cores, memory) = (0, 0L, 0L);
        double cpu = 0, cpuVariance = 0, used = 0, usedVariance = 0;
        for (var slot = _workers.OldestIn(0); slot >= 0; slot = _workers.After(slot))
        {
            ref readonly var entry = ref _workers.ValueAt(slot);
            if (entry.Round != _round) continue;
            ref readonly var worker = ref entry.Worker;
            if (worker.IsOverBudget) over++;
            cores += worker.Cores;
            memory = Math.Min(memory + worker.MemoryTotalBytes, ResourceFields.BytesMax);
            cpu += worker.Usage.CpuPercent;
            cpuVariance += worker.Usage.CpuDeviation * worker.Usage.CpuDeviation;
            used += worker.Usage.MemoryBytes;
            usedVariance += worker.Usage.MemoryDeviation * worker.Usage.MemoryDeviation;
        }

        return new ClusterResources(
            versions, _counted, over, cores,
            new ResourceUsage(cpu, Math.Sqrt(cpuVariance), used, Math.Sqrt(usedVariance)), memory);
    }
}

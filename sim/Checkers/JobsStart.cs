using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Clients;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Plans;
using Hyperscale.Det.Sim.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>In a healthy cluster, a job starts within 5 seconds if its first workflows fit on free cores and
/// no earlier or running job waits for these.</summary>
/// <remarks>Counts the cores that machines really use, whatever managers and gates assume. A job with
/// preferred or fixed datacenters is only checked while all of them have room.</remarks>
public sealed class JobsStart() : Checker(
    "jobs-start", CheckerViews.Samples | CheckerViews.Effects)
{
    /// <summary>How long a job may wait although cores are free.</summary>
    public static readonly Duration StartWithin = Duration.FromSeconds(5);

    // Time for nodes to find each other after the faults.
    private static readonly Duration Recovery = Duration.FromSeconds(90);

    private static readonly Duration LookEvery = Duration.FromSeconds(1);

    // Time for the cluster to form.
    private static readonly Duration Forming = Duration.FromSeconds(10);

    // Jobs that were submitted within this time may start in any order.
    private static readonly Duration Together = Duration.FromSeconds(1);

    private readonly SortedMap<JobId, Instant> _submittedAt = [];
    private readonly SortedKeys<JobId> _started = [];
    private readonly SortedKeys<JobId> _ended = [];
    private readonly SortedMap<JobId, Instant> _hasRoomSince = [];
    private Instant _lookedAt = Instant.Zero;

    private bool IsHealthy =>
        World.Now >= Instant.Zero + (IsCalm ? Forming : World.Plan.FaultsEnd + Recovery);

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobAccepted accepted })
            _submittedAt.TryAdd(accepted.Job, World.Now);
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.JobEnded ended }) _ended.Add(ended.Job);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        _started.Add(process.Attempt.Slot.Job);
        _hasRoomSince.Remove(process.Attempt.Slot.Job);
        // A started job may have taken the free cores of others.
        if (_hasRoomSince.Count > 0) Look();
    }

    public override void OnSample()
    {
        if (_hasRoomSince.Count > 0 || World.Now >= _lookedAt + LookEvery) Look();
    }

    private void Look()
    {
        if (!IsHealthy) return;
        _lookedAt = World.Now;
        var cluster = new Cluster(
            [
                .. World.Clients.Accepted.Values.Where(job => job.Ended is null && !_ended.Contains(job.Id))
                    .OrderBy(SubmittedAt),
            ],
            World.Plan.Topology.Datacenters.Select(datacenter => datacenter.Name)
                .ToDictionary(name => name, FreeCoresOf));
        foreach (var job in cluster.Open.Where(job => !_started.Contains(job.Id)))
        {
            if (!HasRoom(cluster, job))
            {
                _hasRoomSince.Remove(job.Id);
                continue;
            }

            _hasRoomSince.TryAdd(job.Id, World.Now);
            var since = _hasRoomSince[job.Id];
            if (World.Now - since <= StartWithin || IsOver(job.Id)) continue;
            throw Broken(
                $"{job.Id}, accepted at {job.AcceptedAt}, has not started; since {since} its first workflows "
                + $"fit on free cores in {string.Join(", ", RoomFor(cluster, job))}");
        }
    }

    /// <summary>When a gate accepted the job. Its client learns that later.</summary>
    private Instant SubmittedAt(AcceptedJob job) => _submittedAt.GetValueOrDefault(job.Id, job.AcceptedAt);

    private bool HasRoom(Cluster cluster, AcceptedJob job)
    {
        var places = PlacesOf(job).ToList();
        var spec = job.Spec.Datacenters;
        // A job with such wishes may have to wait for a certain datacenter.
        var isBound = spec.Preferred.Count > 0 || !World.Plan.Options.Gate.Capacity.IsSpilloverEnabled;
        return RoomFor(cluster, job).Count() >= (isBound ? places.Count : spec.Count);
    }

    private IEnumerable<string> RoomFor(Cluster cluster, AcceptedJob job) =>
        PlacesOf(job).Where(place => HasRoom(cluster, job, place)).Select(place => place.Name);

    private IEnumerable<PlanDatacenter> PlacesOf(AcceptedJob job)
    {
        var only = job.Spec.Datacenters.Only;
        return World.Plan.Topology.Datacenters.Where(place => only.Count == 0 || only.Contains(place.Name));
    }

    /// <summary>Whether a job's first workflows fit beside running work and earlier jobs.</summary>
    private bool HasRoom(Cluster cluster, AcceptedJob job, PlanDatacenter datacenter)
    {
        var left = cluster.Free[datacenter.Name];
        // Earlier jobs only leave less.
        if (left.Count == 0 || left[^1] == 0 || !HasRoom([.. left], job)) return false;
        // A datacenter takes no part of a job that has a workflow which its workers are too small or few for.
        if (!datacenter.Fits(job.Spec)) return false;
        // A job that waits for other datacenters keeps the workers that it has, whichever they are.
        return HasRoomBehind(cluster, job, datacenter, Place)
            && HasRoomBehind(cluster, job, datacenter, PlaceOnBusiest);
    }

    private bool HasRoomBehind(
        Cluster cluster, AcceptedJob job, PlanDatacenter datacenter, Func<List<int>, CoreNeed, bool> hold)
    {
        List<int> free = [.. cluster.Free[datacenter.Name]];
        var together = SubmittedAt(job) + Together;
        // What has started comes before what only waits.
        var earlierJobs = cluster.Open
            .Where(one => SubmittedAt(one) <= together || _started.Contains(one.Id));
        foreach (var earlier in earlierJobs)
        {
            if (free.Count == 0 || free[^1] == 0) return false;
            if (earlier == job || !PlacesOf(earlier).Contains(datacenter)) continue;
            var place = earlier.Spec.Datacenters.Count > 1 && !_started.Contains(earlier.Id) ? hold : Place;
            // A workflow that fits nowhere yet reserves the largest workers.
            foreach (var need in WaitingNeedsOf(earlier, datacenter.Name))
            {
                var reserved = Math.Min(need.Workers, free.Count);
                if (!place(free, need)) free.RemoveRange(free.Count - reserved, reserved);
            }
        }

        return HasRoom(free, job);
    }

    private static bool HasRoom(List<int> free, AcceptedJob job) =>
        FirstOf(job.Spec).All(need => Place(free, need));

    /// <summary>What an earlier job may still start there.</summary>
    private IEnumerable<CoreNeed> WaitingNeedsOf(AcceptedJob job, string datacenter)
    {
        if (!_started.Contains(job.Id)) return FirstOf(job.Spec);
        var running = World.Processes.Of(job.Id, datacenter);
        if (running.Count == 0 && job.Spec.Datacenters.Count == 1) return [];
        return job.Spec.Workflows
            .Select((workflow, i) => (Workflow: workflow, First: i - workflow.Part.Index, Index: i))
            .Where(part => !running.Any(one => one.Attempt.Workflow == part.Index && IsFine(one)))
            .GroupBy(part => part.First)
            .Select(parts => new CoreNeed(parts.First().Workflow.Cores, parts.Count()));
    }

    private static bool IsFine(SimProcess process) =>
        process.IsRunning || process is { ExitCode: 0, IsStopped: false };

    private List<int> FreeCoresOf(string datacenter) =>
    [
        .. World.Hosts.Where(host => host.Place.Role == NodeRole.Worker)
            .Where(host => host.Place.Datacenter == datacenter && host.IsRunning
                && host.Node is not WorkerNode { OverBudget: not null })
            .Select(host => host.Place.Cores
                - World.Processes.RunningOn(host.Place.Index).Sum(one => one.Workflow.Cores))
            .Order(),
    ];

    /// <summary>Takes cores of the workers with the most free ones, as managers do.</summary>
    private static bool Place(List<int> free, CoreNeed need)
    {
        if (free.Count < need.Workers || free[^need.Workers] < need.Cores) return false;
        for (var i = 1; i <= need.Workers; i++) free[^i] -= need.Cores;
        free.Sort();
        return true;
    }

    private static bool PlaceOnBusiest(List<int> free, CoreNeed need)
    {
        var first = free.Count(cores => cores < need.Cores);
        if (free.Count - first < need.Workers) return false;
        for (var i = 0; i < need.Workers; i++) free[first + i] -= need.Cores;
        free.Sort();
        return true;
    }

    private static IEnumerable<CoreNeed> FirstOf(JobSpec job) =>
        job.Workflows.Where(workflow => workflow is { IsFirst: true, Part.Index: 0 }).Select(CoreNeed.Of);

    /// <summary>The jobs that have not ended, oldest first, and each datacenter's free cores, worker by
    /// worker.</summary>
    private sealed record Cluster(
        IReadOnlyList<AcceptedJob> Open, IReadOnlyDictionary<string, List<int>> Free);
}

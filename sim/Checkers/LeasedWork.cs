using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>No workload runs without a valid lease. The lease counts on the worker's clock, from when it sent
/// the answered heartbeat.</summary>
/// <remarks>A paused or slow worker cannot stop anything. Its grace period starts when it
/// continues.</remarks>
public sealed class LeasedWork() : Checker(
    "leased-work", CheckerViews.Sent | CheckerViews.Received | CheckerViews.Samples)
{
    // Time to stop a workload, rounding of the timer, and a batch before it.
    private static readonly Duration Slack = Duration.FromMilliseconds(200);

    private static readonly Instant Formed = Instant.Zero + Duration.FromSeconds(8);

    private readonly SortedMap<int, Lease> _leases = [];

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (host.Place.Role == NodeRole.Worker) _leases[host.Place.Index] = new Lease();
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.AttemptFinished finished) HasLostTerm(host, finished);
        if (message is not Message.WorkerHeartbeat heartbeat) return;
        var until = _leases[host.Place.Index].Until;
        if (World.Now > Formed && !ExcusesNodes(IsHit(Harm.Outages, World.Now, Scope.Around(host))))
            Require(host.LocalNow <= until, $"{host.Id} has no lease, although its datacenter is well");
        // If a heartbeat was sent several times, the first time counts.
        _leases[host.Place.Index].Sent.TryAdd(heartbeat.Sequence, host.LocalNow);
    }

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is not Message.HeartbeatAnswered answered) return;
        if (!_leases.TryGetValue(host.Place.Index, out var lease)) return;
        if (!lease.Sent.TryGetValue(answered.Sequence, out var sent)) return;
        Check(host, lease);
        lease.Until = Instant.Later(lease.Until, sent + answered.LeaseTerm);
        if (lease.Sent.Count > 1000) lease.Forget(answered.Sequence - 500);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        var lease = _leases[process.Host.Place.Index];
        Require(process.Host.LocalNow <= lease.Until,
            $"{process.Host.Id} starts {process.Attempt} at its {process.Host.LocalNow}, "
            + $"its lease ended at {lease.Until}");
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (process.Life == process.Host.Life) Check(process.Host, _leases[process.Host.Place.Index]);
    }

    public override void OnSample()
    {
        foreach (var (place, lease) in _leases) Check(World.Hosts[place], lease);
    }

    /// <summary>The gates give the lease of a part that may move.</summary>
    private void HasLostTerm(SimHost host, Message.AttemptFinished finished)
    {
        if (World.Processes.Of(finished.Attempt) is not [{ Workflow.LoadPart.MayMove: true } process]) return;
        if (Excuses(finished.Attempt.Slot.Job, IsHit(Harm.Outages, process.StartedAt, Scope.WayTo(host))))
            return;
        Require(!finished.Outcome.Reason.StartsWith("lease expired", StringComparison.Ordinal),
            $"{finished.Attempt} has lost its lease, although its way to the gates is well");
    }

    private void Check(SimHost host, Lease lease)
    {
        var running = World.Processes.RunningOn(host.Place.Index);
        if (running.Count == 0 || host.LocalNow <= lease.Until) return;
        // Each process that a kill missed costs another check.
        var again = Duration.Longer(World.Plan.Options.Worker.StopGrace, ResourceConfig.VerifyInterval);
        var grace = World.Plan.Options.Worker.StopGrace + Slack
            + (again * running.Max(process => process.Tree.Missed));
        if (World.Now <= host.HamperedUntil + grace) return;
        Require(host.LocalNow <= lease.Until + grace,
            $"{host.Id} still runs {running[0].Attempt} at its {host.LocalNow}, "
            + $"its lease ended at {lease.Until}");
    }

    private sealed class Lease
    {
        public SortedMap<long, Instant> Sent { get; } = [];

        public Instant Until { get; set; } = new(-1);

        public void Forget(long before)
        {
            while (Sent.Count > 0 && Sent.First().Key < before) Sent.Remove(Sent.First().Key);
        }
    }
}

using System.Diagnostics;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>What a manager knows of the resources in its datacenter: its workers by their reports, and the
/// views of other managers by gossip (AD-41).</summary>
/// <remarks>Every manager runs it, leading or not. A restart loses it.</remarks>
/// <param name="managers">All managers of the datacenter.</param>
[Fingerprinted]
public sealed partial class ManagerResourceGossip(NodeId self, IReadOnlyList<NodeId> managers, int workersMax)
    : IMachine<GossipInput, GossipEffect, GossipVerdict>
{
    private readonly NodeHealthTracker<GossipInput.WorkerReported> _workers =
        new(ManagerClusterResourceView.Staleness, workersMax);

    private readonly ManagerClusterResourceView _view = new();
    private readonly GossipRounds _rounds = new([.. managers.Where(manager => manager != self)]);
    private StateVersion _version;

    public Instant NextDeadline => _rounds.NextDeadline;

    /// <summary>All current views with their age, by manager.</summary>
    public IEnumerable<ManagerLocalView> Views(Instant now) => _view.Views(now);

    public GossipVerdict Step(GossipInput input, Instant now, Outbox<GossipEffect> outbox)
    {
        switch (input)
        {
            case GossipInput.Started started: OnStarted(started, now); break;
            case GossipInput.WorkerReported reported: return OnWorkerReported(reported, now);
            case GossipInput.Gossiped gossiped: return OnGossiped(gossiped, now);
            case GossipInput.HeartbeatDue: OnHeartbeatDue(now, outbox); break;
            case GossipInput.Tick: OnTick(now, outbox); break;
            default: throw new UnreachableException($"unhandled {input}");
        }

        return GossipVerdict.Accepted;
    }

    public void CheckInvariants()
    {
        _workers.CheckInvariants();
        _view.CheckInvariants();
    }

    private void OnStarted(GossipInput.Started started, Instant now)
    {
        _version = new StateVersion(started.Boot.Starts, 0);
        _rounds.Start(self, started.Boot, started.Seed, now);
    }

    private GossipVerdict OnWorkerReported(GossipInput.WorkerReported reported, Instant now)
    {
        var (worker, boot, sequence, _) = reported;
        // A worker that restarts with its clock set back counts from a lower number.
        if (_workers.TryGet(worker, now, out var last) && last.Boot != boot) _workers.Forget(worker);
        return _workers.Observe(worker, new StateVersion(0, sequence), reported, now) switch
        {
            TrackerVerdict.Accepted => GossipVerdict.Accepted,
            TrackerVerdict.Stale or TrackerVerdict.Expired => GossipVerdict.Stale,
            TrackerVerdict.Overloaded => GossipVerdict.Overloaded,
        };
    }

    private GossipVerdict OnGossiped(GossipInput.Gossiped gossiped, Instant now)
    {
        if (!managers.Contains(gossiped.From)) return GossipVerdict.Unknown;
        var isNews = false;
        foreach (var view in gossiped.Views)
        {
            // After a restart, others may know a newer version of this manager's own view.
            if (view.Manager == self) _version = _version.Over(view.Version);
            if (view.Manager == self || !managers.Contains(view.Manager)) continue;
            isNews |= _view.Merge(view, now) == TrackerVerdict.Accepted;
        }

        return isNews ? GossipVerdict.Accepted : GossipVerdict.Stale;
    }

    private void OnHeartbeatDue(Instant now, Outbox<GossipEffect> outbox)
    {
        Refresh(now);
        if (_view.Resources(now) is { Workers: > 0 } known) outbox.Emit(new GossipEffect.TellGates(known));
    }

    private void OnTick(Instant now, Outbox<GossipEffect> outbox)
    {
        var peers = _rounds.TakePeers(now);
        if (peers.Count == 0) return;
        Refresh(now);
        outbox.Emit(new GossipEffect.Gossip(peers, _rounds.Choose(self, [.. _view.Views(now)])));
    }

    private void Refresh(Instant now)
    {
        _workers.Expire(now);
        _view.Expire(now);
        _version = _version with { Number = _version.Number + 1 };
        var workers = _workers.Fresh(now).Take(ManagerLocalView.WorkersMax)
            .Select(worker => WorkerAggregate.Of(worker.Node, worker.Version.Number, worker.State.Report));
        _view.Merge(new ManagerLocalView(self, _version, [.. workers], Duration.Zero), now);
    }
}

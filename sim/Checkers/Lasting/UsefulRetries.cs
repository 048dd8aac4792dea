using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary>A retry is spent only on an attempt that can start: a worker that is large enough has spoken to
/// the manager lately. With such a worker, the retry does not wait.</summary>
public sealed class UsefulRetries() : Checker("useful-retries", CheckerViews.Sent | CheckerViews.Received)
{
    // Half a lease, by a clock that may be slow.
    private static readonly Duration Lately = Duration.FromSeconds(6);

    private readonly SortedMap<(NodeId Manager, NodeId Worker), Instant> _offeredAt = [];
    private readonly SortedKeys<(NodeId Manager, NodeId Worker)> _overBudget = [];
    private readonly SortedKeys<AttemptKey> _mayStart = [];

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is not Message.WorkerHeartbeat { Draining: null } beat) return;
        _offeredAt[(host.Id, from)] = World.Now;
        if (beat.Resources?.OverBudget is null) _overBudget.Remove((host.Id, from));
        else _overBudget.Add((host.Id, from));
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.RetryAnswered { Decision: RetryDecision.Granted, Attempt: var granted })
            Require(_mayStart.Contains(granted) || HasOlderBuild(FirstAsked(granted.Slot.Job)),
                $"{host.Id} grants {granted}, and no worker could take it");
        if (message is not Message.RetryAsked { Attempt: var next } asked) return;
        var slot = (host.Node as ManagerNode)?.Ledger.Find(next.Slot);
        // A request waits for the disk, so it may have been decided long ago.
        if (slot is null || Excuses(next.Slot.Job, World.Now <= host.HamperedUntil + Lately))
        {
            _mayStart.Add(next);
            return;
        }

        var workers = World.Hosts.Where(one => one.Place.Datacenter == host.Place.Datacenter
            && one.Place.Cores >= slot.Spec.Workflows[next.Workflow].Cores
            && _offeredAt.TryGetValue((host.Id, one.Id), out var at) && World.Now - at <= Lately).ToList();
        if (workers.Count > 0) _mayStart.Add(next);
        if (!asked.HasNoWorker)
            Require(workers.Count > 0, $"{host.Id} asks for the retry {next}, and has no worker for it");
        else if (!Excuses(next.Slot.Job, MayShunWorkers(host)))
            Require(workers.TrueForAll(one => _overBudget.Contains((host.Id, one.Id))),
                $"{host.Id} has no worker for {next}; {workers.Count} could take it");
    }

    private bool MayShunWorkers(SimHost manager) =>
        IsHit(Harm.Nodes, World.Now, Scope.WayTo(manager.Place.Datacenter));
}

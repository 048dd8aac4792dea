using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary>A retry is spent only on an attempt that can start: a worker that is large enough has spoken to
/// the manager lately.</summary>
public sealed class UsefulRetries() : Checker("useful-retries", CheckerViews.Sent | CheckerViews.Received)
{
    // Half a lease, by a clock that may be slow.
    private static readonly Duration Lately = Duration.FromSeconds(6);

    private readonly SortedMap<(NodeId Manager, NodeId Worker), Instant> _offeredAt = [];
    private readonly SortedKeys<AttemptKey> _mayStart = [];

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is Message.WorkerHeartbeat { Draining: null }) _offeredAt[(host.Id, from)] = World.Now;
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.RetryAnswered { Decision: RetryDecision.Granted, Attempt: var granted })
            Require(_mayStart.Contains(granted) || HasOlderBuild(FirstAsked(granted.Slot.Job)),
                $"{host.Id} grants {granted}, and no worker could take it");
        if (message is Message.RetryAsked { HasNoWorker: false } asked) _mayStart.Add(asked.Attempt);
        if (message is not Message.RetryAsked { Attempt: var next, HasNoWorker: false }) return;
        if (host.Node is not Nodes.Manager.ManagerNode manager) return;
        if (manager.Ledger.Find(next.Slot)?.Spec.Workflows[next.Workflow] is not { } workflow) return;

        var hasWorker = _offeredAt.Any(one => one.Key.Manager == host.Id && World.Now - one.Value <= Lately
            && World.HostOf(one.Key.Worker.Name).Place.Cores >= workflow.Cores);
        Require(hasWorker || (World.Now <= host.HamperedUntil + Lately && Excuse(Probe.ExcusedByFault)),
            $"{host.Id} asks for the retry {next}, and has no worker for it");
    }
}

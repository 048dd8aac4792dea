using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A worker that <c>drain</c> has called ready to stop runs nothing, until it restarts or the drain
/// is undone.</summary>
public sealed class DrainHolds() : Checker("drain-holds", CheckerViews.None)
{
    // For so long after a restart, the gates may still tell of the process before.
    private static readonly Duration HeardWithin = Duration.FromSeconds(1);

    private readonly Dictionary<NodeId, Instant> _startedAt = [];

    // The process that the first order was for. An answer about a later one may be old.
    private readonly Dictionary<NodeId, int> _lives = [];
    private readonly HashSet<NodeId> _undone = [];
    private readonly HashSet<NodeId> _ready = [];

    public override void OnStarted(SimHost host, RecoveredLog recovered) => _startedAt[host.Id] = World.Now;

    public override void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
        if (request is not ClientRequest.GetCluster { Drain: { } order }) return;
        // A worker that is still starting has not got the order.
        var worker = World.HostOf(order.Node.Name);
        if (order.IsDraining) _lives.TryAdd(order.Node, worker.IsRunning ? worker.Life : -1);
        else _undone.Add(order.Node);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is not ClientRequest.GetCluster { Drain: { IsDraining: true, Node: var node } }) return;
        if (response is not ClientResponse.Cluster cluster) return;
        if (!cluster.Draining.Contains(new DrainingNode(node, Rest: ""))) return;
        if (askedAt < _startedAt.GetValueOrDefault(node) + HeardWithin) return;
        _ready.Add(node);
        RunsNothing(World.HostOf(node.Name));
    }

    public override void OnProcessStarted(SimProcess process) => RunsNothing(process.Host);

    private void RunsNothing(SimHost host)
    {
        if (!_ready.Contains(host.Id) || _undone.Contains(host.Id) || _lives[host.Id] != host.Life) return;
        var running = World.Processes.RunningOn(host.Place.Index);
        Require(running.Count == 0, $"drain said that {host.Id} may stop, and it runs {running[0].Attempt}");
    }
}

using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A gate or manager is ready only if a quorum has answered it lately, and always without faults.
/// One fault never makes two members of a ledger unready, so a change of leaders does not show.</summary>
public sealed class TrueReadiness() : Checker("true-readiness", CheckerViews.Received)
{
    // A node waits for a silent peer, and then for a new leader.
    private static readonly Duration AnsweredWithin = Duration.FromSeconds(8);

    private static readonly Instant Formed = Instant.Zero + Duration.FromSeconds(10);
    private static readonly Duration LookEvery = Duration.FromMilliseconds(200);

    // By the clock of the node that got the answer.
    private readonly SortedMap<NodeId, SortedMap<NodeId, Instant>> _answers = [];
    private readonly SortedKeys<NodeId> _wereReady = [];
    private readonly SortedMap<string, NodeId> _dropped = [];
    private Instant _lookedAt = Instant.Zero;

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        _answers[host.Id] = [];
        _wereReady.Remove(host.Id);
    }

    public override void OnReceived(SimHost host, NodeId from, Message message)
    {
        if (message is Message.ReplicaHeartbeatAnswered) _answers[host.Id][from] = host.LocalNow;
        if (World.Now < _lookedAt + LookEvery) return;
        _lookedAt = World.Now;
        foreach (var one in World.Hosts)
        {
            if (!one.IsRunning || one.Node is not IServingNode node) continue;
            var whyNot = node.WhyNotReady(one.LocalNow);
            if (!ExcusesNodes(IsHit(Harm.Nodes | Harm.Settings, World.Now, one.Place.Datacenter)))
                Require(whyNot is null || World.Now < Formed, $"nothing is wrong, and {whyNot}");
            if (one.Replicas.FirstOrDefault() is { } kept) Judge(one, whyNot, kept.Quorum);
        }
    }

    private void Judge(SimHost host, string? whyNot, int quorum)
    {
        if (whyNot is null)
        {
            _wereReady.Add(host.Id);
            var answered = _answers[host.Id].Values.Count(at => host.LocalNow - at <= AnsweredWithin);
            Require(answered + 1 >= quorum, $"{host.Id} is ready, but only {answered} others answer it");
        }
        else if (_wereReady.Contains(host.Id) && LoneFault() is not null
            && World.Topology.CopiesOf(host.Id) >= 3)
        {
            _dropped.TryAdd(host.Place.Datacenter, host.Id);
            var first = _dropped[host.Place.Datacenter];
            Require(first == host.Id, $"one fault made {first} unready, and now {whyNot}");
        }
    }
}

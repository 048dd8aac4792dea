using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A gate or manager is ready only if a quorum has answered it lately, and always without faults.
/// One fault never makes two members of a ledger unready, so a change of leaders does not show.</summary>
public sealed class TrueReadiness() : Checker("true-readiness", CheckerViews.Received)
{
    // A node waits for a silent peer, and then for a new leader.
    private static readonly Duration AnsweredWithin = Duration.FromSeconds(8);

    private static readonly Duration NextHeartbeatWithin = Duration.FromSeconds(1);
    private static readonly Instant Formed = Instant.Zero + Duration.FromSeconds(10);
    private static readonly Duration LookEvery = Duration.FromMilliseconds(200);

    // By the clock of the node that got the answer.
    private readonly SortedMap<NodeId, SortedMap<NodeId, Instant>> _answers = [];
    private readonly SortedKeys<NodeId> _wereReady = [];
    private readonly SortedMap<NodeId, Instant> _fetchesUntil = [];
    private readonly Dictionary<(string Home, Duration FaultAt), NodeId> _dropped = [];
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
            if (whyNot is null) JudgeReady(one);
            if (MayStillFetch(one)) continue;
            if (IsStormy(Harm.Failures, Scope.Around(one), out var fault)) continue;

            Require(
                whyNot is null || fault is not null || World.Now < Formed, $"nothing is wrong, and {whyNot}");
            if (whyNot is not null && fault is not null) JudgeUnready(one, whyNot, fault);
        }
    }

    private bool MayStillFetch(SimHost host)
    {
        if (!HasShortLogs && !HasSmallBatches) return false;
        if (host.Replicas.Any(replica => replica.Status == VsrStatus.CatchingUp))
            _fetchesUntil[host.Id] = World.Now + NextHeartbeatWithin;
        return World.Now < _fetchesUntil.GetValueOrDefault(host.Id);
    }

    private void JudgeReady(SimHost host)
    {
        if (host.Replicas.FirstOrDefault() is not { } kept) return;

        _wereReady.Add(host.Id);
        var answered = _answers[host.Id].Values.Count(at => host.LocalNow - at <= AnsweredWithin);
        Require(answered + 1 >= kept.Quorum, $"{host.Id} is ready, but only {answered} others answer it");
    }

    private void JudgeUnready(SimHost host, string whyNot, PlannedFault fault)
    {
        if (!_wereReady.Contains(host.Id) || World.Topology.CopiesOf(host.Id) < 3) return;

        var key = (host.Place.Datacenter, fault.At);
        _dropped.TryAdd(key, host.Id);
        Require(_dropped[key] == host.Id, $"one fault made {_dropped[key]} unready, and now {whyNot}");
    }
}

using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers.Beliefs;

/// <summary>After each step, a gate or manager believes what the models make of its messages: the use of
/// workers, pressure, free cores, delays and slow targets. Managers keep their gossip going.</summary>
/// <remarks>It takes a job's cores, the target of a request and round trips from the product. It learns
/// resources and latencies only from heartbeats that the gate has accepted.</remarks>
public sealed class RightBeliefs() : Checker(Rule, CheckerViews.Steps)
{
    public const string Rule = "right-beliefs";

    // Two rounds.
    private static readonly Duration GossipWithin = Duration.FromSeconds(4);

    private readonly Dictionary<SimHost, GateBeliefs> _gates = [];
    private readonly Dictionary<SimHost, (KnownViews Views, Instant ToldAt)> _managers = [];
    private readonly Dictionary<(NodeId, long, long), Dictionary<string, List<ModelDebit>>> _letters = [];

    // The network knows which heartbeat of a leader was sent later, whatever versions the two have.
    private readonly Dictionary<(int From, int To), (long Newest, Queue<bool> AreNewest)> _paths = [];
    private bool _isListening;

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (!_isListening) World.Network.Decoded += OnArrived;
        _isListening = true;
        foreach (var path in _paths.Keys.Where(path => path.To == host.Place.Index).ToList())
            _paths.Remove(path);
        if (host.Place.Role == NodeRole.Manager) _managers[host] = (new KnownViews(host.Id), World.Now);
        if (host.Place.Role == NodeRole.Gate)
            _gates[host] = new(host, World.OptionsOf(host.Place).Gate, _letters);
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (host.Node is ManagerNode) OnManagerStep(host, input, effects);
        if (host.Node is not GateNode) return;
        var beliefs = _gates[host];
        var isTaken = verdict == NodeVerdict.Accepted;
        if (input is NodeInput.Received(var manager, Message.ManagerHeartbeat heartbeat))
        {
            var path = _paths[(World.HostOf(manager.Name).Place.Index, host.Place.Index)];
            beliefs.OnHeartbeat(manager, heartbeat, path.AreNewest.Dequeue(), isTaken);
        }
        else if (input is NodeInput.Received(var from, var message) && verdict != NodeVerdict.Refused)
        {
            beliefs.OnMessage(from, message, isTaken);
        }

        foreach (var effect in effects)
        {
            beliefs.OnEffect(effect);
            if (input is NodeInput.Received(
                _, Message.ClientCall { Request: ClientRequest.PreviewRoute asked })
                && effect is NodeEffect.Send(
                    _, Message.ClientAnswer { Response: ClientResponse.Routed routed }, _))
                beliefs.Compare(routed.Report, asked.Spec is null ? asked.CoresRequired : int.MaxValue);
        }

        beliefs.Compare();
        // The debits of an earlier release have no model.
        Require(beliefs.Error is null || HasOlderBuild(Instant.Zero), $"{beliefs.Error}");
    }

    public override void OnEnd() => ExcusesNodes(HasOlderBuild(Instant.Zero));

    private void OnArrived((NetworkPath Path, long Number) id, Message message)
    {
        if (message is not Message.ManagerHeartbeat heartbeat) return;
        var key = (id.Path.From, id.Path.To);
        var (newest, waiting) = _paths.TryGetValue(key, out var path) ? path : (-1, []);
        waiting.Enqueue(id.Number > newest);
        _paths[key] = (heartbeat.IsPrimary ? Math.Max(newest, id.Number) : newest, waiting);
    }

    private void OnManagerStep(SimHost host, NodeInput input, Outbox<NodeEffect> effects)
    {
        var ((views, toldAt), now) = (_managers[host], host.LocalNow);
        if (input is NodeInput.Received(
            var worker, Message.WorkerHeartbeat { Resources: { } report } heartbeat))
            views.OnReported(worker, heartbeat.Boot, heartbeat.Sequence, report, now);
        if (input is NodeInput.Received(_, Message.ResourcesGossiped gossip))
            views.OnGossiped(gossip.Views, now);

        // All receivers get the same.
        Message? last = null;
        foreach (var effect in effects)
        {
            if (effect is not NodeEffect.Send(_, var sent, _) || sent.GetType() == last?.GetType()) continue;
            var error = sent switch
            {
                Message.ResourcesGossiped told => views.FindError(told.Views, now),
                Message.ManagerHeartbeat told =>
                    views.FindError(told.Resources, now) ?? FindError(host, told.Slo),
                _ => null,
            };
            Require(error is null, $"{host.Id} tells {error}");
            if (sent is Message.ResourcesGossiped) _managers[host] = (views, toldAt = World.Now);
            last = sent;
        }

        if (input is NodeInput.Tick && World.Topology.CopiesOf(host.Id) > 1 && !host.IsStopping)
            Require(
                World.Now - Instant.Later(toldAt, host.HamperedUntil) <= GossipWithin
                || IsHit(Harm.Stalls | Harm.MonotonicClocks, toldAt, Scope.Node(host)),
                $"{host.Id} has not gossiped since {toldAt}");
    }

    /// <summary>The median is a latency that a target has had for this datacenter.</summary>
    private string? FindError(SimHost manager, DatacenterSlo? told)
    {
        if (told is not { Summary: { Samples: > 0, P50Ms: var median } }
            || World.Plan.Faults.Any(one => one is PlannedFault.PoisonedDigest))
            return null;
        var seen = World.Targets.All.SelectMany(target => target.SeenFrom(manager.Place.Datacenter)).ToList();
        var (least, most) =
            (seen.Min(one => (long?)one.Quickest) / 1e3, seen.Max(one => (long?)one.Slowest) / 1e3);
        return median >= (least * 0.99) - 0.001 && median <= most * 1.01
            ? null
            : $"a median of {median} ms; its targets took {least} to {most} ms";
    }
}

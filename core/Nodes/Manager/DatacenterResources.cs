using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Steps the <see cref="ManagerResourceGossip"/>, and carries out its effects.</summary>
[Fingerprinted]
internal sealed partial class DatacenterResources(NodeId self, IReadOnlyList<NodeId> managers, int workersMax)
{
    private readonly ManagerResourceGossip _machine = new(self, managers, workersMax);
    private readonly Outbox<GossipEffect> _effects = new();

    public Instant NextDeadline => _machine.NextDeadline;

    public void Start(NodeInput.Started started, Instant now) =>
        Step(new GossipInput.Started(started.Boot, started.Seed), now);

    public void OnHeartbeat(NodeId worker, Message.WorkerHeartbeat heartbeat, Instant now)
    {
        if (heartbeat.Resources is { } report)
            Step(new GossipInput.WorkerReported(worker, heartbeat.Boot, heartbeat.Sequence, report), now);
    }

    public NodeVerdict OnGossiped(NodeId from, Message.ResourcesGossiped gossiped, Instant now) =>
        Step(new GossipInput.Gossiped(from, gossiped.Views), now) switch
        {
            GossipVerdict.Accepted => NodeVerdict.Accepted,
            GossipVerdict.Stale => NodeVerdict.Stale,
            GossipVerdict.Unknown => NodeVerdict.Unknown,
            GossipVerdict.Overloaded => NodeVerdict.Overloaded,
        };

    public void Tick(Turn turn)
    {
        Step(new GossipInput.Tick(), turn.Now);
        foreach (var gossip in _effects.Effects.OfType<GossipEffect.Gossip>())
        {
            var message = new Message.ResourcesGossiped(gossip.Views);
            foreach (var peer in gossip.Peers) turn.Send(peer, message);
        }
    }

    /// <summary>What a heartbeat tells the gates; null if nothing is known yet.</summary>
    public ClusterResources? Now(Instant now)
    {
        Step(new GossipInput.HeartbeatDue(), now);
        foreach (var effect in _effects)
            if (effect is GossipEffect.TellGates(var resources)) return resources;
        return null;
    }

    public void CheckInvariants() => _machine.CheckInvariants();

    private GossipVerdict Step(GossipInput input, Instant now)
    {
        _effects.Clear();
        return _machine.Step(input, now, _effects);
    }
}

using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Search.Coyote.Bounded;

/// <summary>A node takes the newest news on cores and resources, and older news changes nothing. In the end,
/// gates know the true cores and workers.</summary>
/// <remarks>The network knows which message was sent later, whatever versions the two have.</remarks>
internal sealed class TrueGossip() : Checker("true-gossip", CheckerViews.Steps)
{
    // Three heartbeats, and a round of gossip.
    private static readonly Duration Spreading = Duration.FromSeconds(8);

    private readonly Dictionary<(int From, int To, Type Kind), (long Number, Message Message)> _newest = [];
    private bool _isListening;
    private Instant _restsSince;

    // Of the message that is being delivered: what its receiver believed, and the newest one before it.
    private (string Beliefs, bool IsOld, Message? Newest) _before;

    public override bool IsAtRest => World.Now - _restsSince >= Spreading || FindError() is null;

    public static bool IsNews(Type kind) => kind == typeof(Message.ResourcesGossiped)
        || kind == typeof(Message.ManagerHeartbeat) || kind == typeof(Message.DebitsTold);

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (!_isListening) World.Network.Decoded += OnDelivery;
        (_isListening, _restsSince) = (true, World.Now);
        foreach (var key in _newest.Keys.Where(key => key.To == host.Place.Index).ToList())
            _newest.Remove(key);
    }

    public override void OnProcessEnded(SimProcess process) => _restsSince = World.Now;

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is not NodeInput.Received(var from, var message) || !IsNews(message.GetType())) return;
        var what = $"{message.GetType().Name} from {from}";
        if (_before.IsOld)
            Require(DescribeBeliefs(host) == _before.Beliefs,
                $"an old {what} changes what {host.Id} believes, from {_before.Beliefs} to "
                + $"{DescribeBeliefs(host)}");
        else Require(IsTaken(host, from, message, verdict), $"{host.Id} ignores the newest {what}");
    }

    public override void OnEnd() => Require(FindError() is null, $"all has ended, and {FindError()}");

    private static string DescribeBeliefs(SimHost host) => string.Join("; ", host.Node switch
    {
        GateNode gate =>
            from one in host.Topology!.Datacenters
            let cores = gate.LookAt(one.Name, host.LocalNow).Capacity
            select $"{one.Name} has {cores.AvailableCores} of {cores.TotalCores} cores free, {cores.Age} ago",
        ManagerNode manager =>
            from view in manager.ResourceViews(host.LocalNow)
            where view.Manager != host.Id
            select $"{view.Manager} is at {view.Version.Life}.{view.Version.Number}",
        _ => [],
    });

    private void OnDelivery((NetworkPath Path, long Number) id, Message message)
    {
        if (!IsNews(message.GetType())) return;
        var (to, number) = (id.Path.To, id.Number);
        var key = (id.Path.From, to, message.GetType());
        var isKnown = _newest.TryGetValue(key, out var newest);
        var isOld = (isKnown && number <= newest.Number)
            || (message is Message.ManagerHeartbeat beat && beat.View < FindBeat(to, beat.Datacenter)?.View);
        _before = (DescribeBeliefs(World.Hosts[to]), isOld, newest.Message);
        if (!_before.IsOld) _newest[key] = (number, message);
    }

    private bool IsTaken(SimHost host, NodeId from, Message message, NodeVerdict verdict) => message switch
    {
        Message.ResourcesGossiped gossip => gossip.Views.Where(view => view.Manager == from).All(told =>
            ((ManagerNode)host.Node!).ResourceViews(host.LocalNow)
                .Any(known => known.Manager == from && known.Version >= told.Version)),
        Message.DebitsTold told => verdict == NodeVerdict.Accepted
            || (_before.Newest is Message.DebitsTold last
                && last.Debits.Shares.SequenceEqual(told.Debits.Shares)),
        _ => verdict == NodeVerdict.Accepted,
    };

    /// <summary>The last heartbeat that a gate has got from the datacenter's newest primary.</summary>
    private Message.ManagerHeartbeat? FindBeat(int gate, string datacenter) =>
        _newest.Where(one => one.Key.To == gate).Select(one => one.Value.Message)
            .OfType<Message.ManagerHeartbeat>().Where(beat => beat.Datacenter == datacenter && beat.IsPrimary)
            .MaxBy(beat => beat.View);

    private string? FindError()
    {
        foreach (var host in World.Hosts)
        {
            if (host.Node is not GateNode gate) continue;
            foreach (var (name, _, workers) in World.Plan.Topology.Datacenters)
            {
                var cores = gate.LookAt(name, host.LocalNow).Capacity;
                if ((cores.AvailableCores, cores.TotalCores) != (workers.Sum(), workers.Sum()))
                    return $"{host.Id} believes that {DescribeBeliefs(host)}";
                var told = FindBeat(host.Place.Index, name)?.Resources;
                if (told?.Workers != workers.Count || told.Cores != workers.Sum())
                    return $"{host.Id} is told of {told?.Workers} workers with {told?.Cores} cores in {name}";
            }
        }

        return null;
    }
}

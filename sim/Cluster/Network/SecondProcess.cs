using Hyperscale.Det.Foundations.Links;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Network;

/// <summary>A clone of a gate or manager. It dials the node's peers, and they judge it as the shell does, by
/// what they hear of the first process. It sends nothing but hellos.</summary>
internal sealed class SecondProcess
{
    private static readonly Duration LookInterval = Duration.FromMilliseconds(50);

    private readonly World _world;
    private readonly SimHost _first;
    private readonly Hello _holder;
    private readonly Hello _own;
    private readonly IdRefusals _refusals;
    private readonly LinkConfig _link;
    private readonly Rng _rng;

    public SecondProcess(World world, SimHost first)
    {
        (_world, _first, _rng) = (world, first, Rng.Stream(world.Plan.Seed, "clone", first.Id.Name));
        _link = LinkConfig.For(world.Plan.Options.Manager.LeaseTerm);
        var place = first.Place;
        _holder = new(ProtocolVersion.Current, "", place.Role, place.Datacenter, first.Id, Boot: default);
        _own = _holder with { Process = _rng.Next() | 1 };
        _refusals = new IdRefusals(_own, world.Plan.Options.Manager.LeaseTerm);
        foreach (var peer in world.Hosts.Where(IsPeer)) Dial(peer);
    }

    public bool HasStopped { get; private set; }

    /// <summary>A peer that has thrown the running first process out; null if none has.</summary>
    public NodeId? ThrownOutBy { get; private set; }

    private bool IsPeer(SimHost host) => host != _first && host.Place.HasDisk
        && (host.Place.Datacenter == _own.Datacenter || host.Place.Role != _own.Role);

    private void Dial(SimHost peer) =>
        After(_rng.Between(_link.BackoffMax / 2, _link.BackoffMax), () => Look(peer, helloAt: _world.Now));

    private void Look(SimHost peer, Instant helloAt)
    {
        var first = _first.Place.Index;
        var connections = peer.IsRunning ? _world.Network.LinkOf(peer.Place.Index, first).Connections : [];
        var heardAt = connections.Max(connection => (Instant?)connection.DirectionFrom(first).HeardAt);
        if (_world.Now - heardAt is not { } silence)
        {
            Dial(peer);
            return;
        }

        var verdict = new IdHolder(_holder, silence, IsContested: false)
            .Judge(_own, _world.Now - helloAt, _link.SilenceMax, _world.Plan.Options.Manager.LeaseTerm);
        if (verdict == IdVerdict.Undecided)
        {
            After(LookInterval, () => Look(peer, helloAt));
            return;
        }

        if (verdict == IdVerdict.Taken) HasStopped = _refusals.OnRefused(peer.Id, _world.Now);
        else
        {
            _refusals.OnAccepted(peer.Id);
            _world.Network.Reset(peer.Place.Index, _first.Place.Index);
            ThrownOutBy = peer.Id;
        }

        Dial(peer);
    }

    private void After(Duration pause, Action then) => _world.Scheduler.After(
        pause,
        new PlainEvent(SimEvent.World, 3, $"a clone of {_first.Id} says hello", () =>
        {
            if (!HasStopped && _world.Now < _world.Faults.AllUpAt) then();
        }));
}

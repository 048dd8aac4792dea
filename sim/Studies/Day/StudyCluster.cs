using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>Real gates, managers and workers in virtual time. A study adds its distances, users and
/// workloads.</summary>
/// <remarks><see cref="Cluster.World"/> also encodes messages, writes logs and runs checkers. A study needs
/// many times as many jobs, so it leaves these out.</remarks>
internal abstract class StudyCluster(ulong seed)
{
    /// <summary>By how much a message may exceed half the round trip.</summary>
    private const int JitterPercent = 15;

    private const long WallOrigin = 1_700_000_000_000;

    private readonly EventHeap _events = new();
    private readonly Dictionary<NodeId, LightHost> _hosts = [];
    private readonly Dictionary<LightHost, Seat> _seats = [];
    private readonly Dictionary<(LightHost From, LightHost To), Instant> _lastArrival = [];
    private long _sequence;

    public ulong Seed => seed;

    public Instant Now { get; private set; } = Instant.Zero;

    public WallTime Wall => new(WallOrigin + (Now.Nanoseconds / 1_000_000));

    protected Rng NetworkRng { get; init; } = Rng.Stream(seed, "study-network");

    public LightHost HostOf(NodeId node) => _hosts[node];

    /// <summary>Index of a gate's region, or of the datacenter of another node.</summary>
    public int SiteOf(LightHost host) => _seats[host].Site;

    public void At(Instant at, Action fire) =>
        _events.Add(at, 0, ++_sequence, new PlainEvent(SimEvent.World, 0, "study", fire));

    public void Start(LightHost host)
    {
        var seat = _seats[host];
        var nodeSeed = Rng.Draw(seed, "study-node", host.Id.Name, seat.Starts);
        host.Start(seat.Create(), nodeSeed, new BootId(++seat.Starts));
    }

    protected bool IsGate(LightHost host) => _seats[host].IsGate;

    /// <summary>How long a sync takes on this disk. Null if it is always as fast as a step.</summary>
    protected virtual Func<Duration>? CreateDisk(int site, bool isGate) => null;

    /// <summary>Gets the effects that are for users, workloads and operators.</summary>
    protected abstract void CarryOut(LightHost host, NodeEffect effect);

    /// <summary>Null if the message is lost.</summary>
    protected abstract long? FindRttMs(LightHost from, LightHost to, Message message);

    protected void RunWhile(Func<bool> goesOn)
    {
        while (goesOn())
        {
            var next = _events.Take(out var at);
            Now = at;
            next.Fire();
        }

        foreach (var host in _hosts.Values) host.Node?.CheckInvariants();
    }

    protected LightHost Add(NodeId id, Func<INode> create, int site, Instant startAt, bool isGate = false)
    {
        var host = new LightHost(id, () => Now, () => Wall, Route)
        {
            Schedule = (time, act) => At(Now + time, act),
            SyncTime = CreateDisk(site, isGate),
        };
        _hosts.Add(id, host);
        _seats.Add(host, new Seat(create, site, isGate));
        At(startAt, () => Start(host));
        return host;
    }

    private void Route(LightHost host, NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Send send: Send(host, send.To, send.Message); break;
            case NodeEffect.SendDatagram datagram: Send(host, datagram.To, datagram.Message); break;
            case NodeEffect.RenewLease: break;
            default: CarryOut(host, effect); break;
        }
    }

    /// <summary>Delivers messages in order, after half a round trip plus jitter.</summary>
    private void Send(LightHost from, NodeId receiver, Message message)
    {
        var to = HostOf(receiver);
        if (FindRttMs(from, to, message) is not { } rttMs) return;
        var percent = 100 + NetworkRng.Below(JitterPercent + 1);
        var at = Instant.Later(
            Now + (Duration.FromMicroseconds(rttMs * 5) * percent),
            _lastArrival.GetValueOrDefault((from, to)));
        _lastArrival[(from, to)] = at;
        At(at, () => to.Step(new NodeInput.Received(from.Id, message)));
    }

    private sealed record Seat(Func<INode> Create, int Site, bool IsGate)
    {
        public ulong Starts { get; set; }
    }
}

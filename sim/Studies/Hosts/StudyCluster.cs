using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Hosts;

/// <summary>Real gates, managers and workers in virtual time. A study adds its distances, users and
/// workloads.</summary>
/// <remarks><see cref="Cluster.World"/> also encodes messages, writes logs and runs checkers. A study needs
/// many times as many jobs, so it leaves these out.</remarks>
internal abstract class StudyCluster(ulong seed)
{
    /// <summary>By how much a message may exceed half the round trip.</summary>
    public const int JitterPercent = 15;

    private readonly EventHeap _events = new();
    private readonly Dictionary<NodeId, StudyHost> _hosts = [];
    private readonly Dictionary<(StudyHost From, StudyHost To), Instant> _lastArrival = [];
    private long _sequence;

    public ulong Seed => seed;

    public Instant Now { get; private set; } = Instant.Zero;

    protected Rng NetworkRng { get; } = Rng.Stream(seed, "study-network");

    public StudyHost HostOf(NodeId node) => _hosts[node];

    public void At(Instant at, Action fire) =>
        _events.Add(at, 0, ++_sequence, new PlainEvent(SimEvent.World, 0, "study", fire));

    /// <summary>Delivers messages in order, after half a round trip plus jitter.</summary>
    public void Send(StudyHost from, NodeId receiver, Message message)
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

    /// <summary>Null for a disk that is always as fast as a step.</summary>
    public virtual Duration? GetSyncTime(StudyHost host) => null;

    /// <summary>Gets the effects that are for users, workloads and operators.</summary>
    public abstract void CarryOut(StudyHost host, NodeEffect effect);

    /// <summary>Null if the message is lost.</summary>
    protected abstract long? FindRttMs(StudyHost from, StudyHost to, Message message);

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

    protected StudyHost Add(NodeId id, Func<INode> create, int site, Instant startAt, bool isGate = false)
    {
        var host = new StudyHost(this, id, create, site) { IsGate = isGate };
        _hosts.Add(id, host);
        At(startAt, host.Start);
        return host;
    }
}

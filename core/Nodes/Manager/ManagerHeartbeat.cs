using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Sends a manager's heartbeats to the gates, and measures the round trips to them.</summary>
/// <remarks>A heartbeat is sent at an interval, and early when something changed that routing depends
/// on.</remarks>
[Fingerprinted]
internal sealed partial class ManagerHeartbeat(NodeId self, IReadOnlyList<NodeId> gates, Duration interval)
{
    /// <summary>How soon the gates are told about changed capacity.</summary>
    private static readonly Duration Soon = Duration.FromMilliseconds(100);

    /// <summary>How often the gates are told about newly free cores if there were some already.</summary>
    private static readonly Duration FreeCoresInterval = Duration.FromMilliseconds(250);

    private static readonly Duration EchoesWithin = Duration.FromSeconds(1);

    private readonly SortedMap<NodeId, Duration> _rtts = [];
    private readonly SortedMap<NodeId, Instant> _echoedAt = [];
    private Vivaldi _vivaldi = new(default, seed: 0);
    private BootId _boot;
    private long _version;
    private Instant _sentAt = Instant.Never;
    private int _toldFree;
    private Instant _tellFreeFrom = Instant.Zero;

    public Instant NextDeadline { get; private set; } = Instant.Never;

    /// <summary>The message of a manager that does not lead, and so has no workers.</summary>
    public static Message.ManagerHeartbeat OfBackup(string datacenter, BootId boot, DispatchLedger ledger) =>
        new(datacenter, boot, Version: 0, IsPrimary: false, View: 0, Workers: 0, CoresTotal: 0, CoresFree: 0,
            LargestWorkerCores: 0, ledger.Ready.Count);

    public void Start(ulong seed) => _vivaldi = new Vivaldi(self, seed);

    /// <summary>Sends the message with its version and the network coordinate.</summary>
    public void Send(Message.ManagerHeartbeat message, Turn turn)
    {
        NextDeadline = turn.Now + interval;
        _sentAt = turn.Now;
        _boot = message.Boot;
        (_toldFree, _tellFreeFrom) = (FreeIn(message), turn.Now + FreeCoresInterval);
        message = message with { Version = ++_version, Coordinate = _vivaldi.Own, OpensSeals = true };
        foreach (var gate in gates)
        {
            Duration? rtt = _rtts.TryGetValue(gate, out var known) ? known : null;
            turn.Send(gate, message with { Rtt = rtt, MissesEcho = !Reaches(gate, turn.Now) });
        }
    }

    /// <summary>Sends the next heartbeat at this time, or earlier.</summary>
    public void SendBy(Instant at) => NextDeadline = Instant.Sooner(NextDeadline, at);

    /// <summary>Something that routing depends on has changed.</summary>
    public void SendSoon(Instant now) => SendBy(now + Soon);

    /// <summary>Something has changed that changes all the time in a busy datacenter.</summary>
    public void SendNews(Instant now) => SendBy(Instant.Later(now + Soon, _tellFreeFrom));

    /// <summary>Sends a heartbeat early when the last free core is taken, or when cores become free. Jobs may
    /// be waiting elsewhere.</summary>
    public void NoteFreeCores(int free, Instant now)
    {
        if (free == 0 != (_toldFree == 0)) SendSoon(now);
        else if (free > _toldFree) SendNews(now);
        // Gates count what they send here as taken, so cores that come back are news to them.
        _toldFree = Math.Min(_toldFree, free);
    }

    /// <summary>Whether most gates have answered the last heartbeat that they had time for.</summary>
    public bool ReachesGates(Instant now) => gates.Count(gate => Reaches(gate, now)) * 2 > gates.Count;

    /// <summary>A gate answered a heartbeat.</summary>
    public NodeVerdict OnEchoed(NodeId from, Message.HeartbeatEchoed echoed, Instant now)
    {
        if (!gates.Contains(from)) return NodeVerdict.Unknown;
        if (echoed.Boot == _boot) _echoedAt[from] = now;
        if (echoed.Boot != _boot || echoed.Version != _version) return NodeVerdict.Stale;
        var rtt = now - _sentAt;
        if (_vivaldi.Observe(from, echoed.Coordinate, rtt) != VivaldiVerdict.Accepted)
            return NodeVerdict.Refused;
        _rtts[from] = rtt;
        return NodeVerdict.Accepted;
    }

    private bool Reaches(NodeId gate, Instant now) =>
        _echoedAt.TryGetValue(gate, out var at) && now - at <= interval + EchoesWithin;

    private static int FreeIn(Message.ManagerHeartbeat message) =>
        message.CoresFree + (message.Held?.Cores ?? 0);
}

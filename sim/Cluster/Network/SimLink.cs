using System.Diagnostics;
using Hyperscale.Det.Foundations.Links;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Network;

/// <summary>Runs the <see cref="PeerLink"/> of one process to one peer, as the shell does. It holds the queue
/// and the connections.</summary>
internal sealed class SimLink : IInboundView
{
    private readonly SimNetwork _network;
    private readonly Scheduler _scheduler;
    private readonly NodeId _peer;
    private readonly PeerLink _machine;
    private readonly Outbox<LinkEffect> _effects = new();
    private readonly List<InFlight> _queue = [];
    private bool _isLossUntold;
    private bool _isOver;

    public SimLink(SimNetwork network, Scheduler scheduler, NetworkPath path, NodeId peer, LinkConfig config)
    {
        (_network, _scheduler, Path, _peer) = (network, scheduler, path, peer);
        _machine = new PeerLink(config, this, path.NextBackoffs());
    }

    public NetworkPath Path { get; }

    /// <summary>The connection that waits for the peer's answer.</summary>
    public Connection? Dialing { get; private set; }

    /// <summary>The connection that messages leave on.</summary>
    public Connection? Sending { get; private set; }

    /// <summary>The latest connection that the peer opened, until this end notices its end.</summary>
    public Connection? Inbound { get; private set; }

    /// <summary>Its established connections.</summary>
    public IEnumerable<Connection> Connections => new[] { Sending, Inbound }.OfType<Connection>().Distinct();

    /// <summary>How many messages wait, or are on their way.</summary>
    public int Held => Sending?.DirectionFrom(Path.From).InFlight ?? _queue.Count;

    /// <summary>Whether a short queue dropped messages, and the sender does not know it yet.</summary>
    public bool HasDropped { get; set; }

    public Duration? SilentFor => _scheduler.Now - Inbound?.FromDialler.HeardAt;

    /// <summary>Whether the link takes the message. <see cref="Add"/> follows if there is room.</summary>
    public bool Accepts(Message message)
    {
        if (Step(LinkInput.Sent.Of(message is Message.ClientCall)) == LinkVerdict.Accepted) return true;
        FailIfCall(message);
        return false;
    }

    public void Add(InFlight item)
    {
        if (Sending is null) _queue.Add(item);
        else _network.Launch(Sending, item);
    }

    public void OnConnected()
    {
        SendOn(Dialing!);
        Dialing = null;
        Step(new LinkInput.Connected());
    }

    public void OnDialFailed()
    {
        Dialing = null;
        Step(new LinkInput.DialFailed());
    }

    public void OnPeerConnected(Connection connection)
    {
        Inbound = connection;
        Step(new LinkInput.PeerConnected());
    }

    public void OnEnded(Connection connection, bool isBroken)
    {
        if (Inbound == connection) Inbound = null;
        if (Sending != connection) return;
        var hasSent = connection.DirectionFrom(Path.From).HasSent;
        (Sending, _isLossUntold) = (null, hasSent);
        Step(new LinkInput.Ended(hasSent, isBroken));
    }

    /// <summary>Its process has ended.</summary>
    public void End() => (_isOver, Dialing) = (true, null);

    public void ReportLoss()
    {
        _isLossUntold = false;
        Tell(new NodeInput.PeerLost(_peer));
    }

    private LinkVerdict Step(LinkInput input)
    {
        var pauseEnd = _machine.NextDeadline;
        var verdict = _machine.Step(input, _scheduler.Now, _effects);
        if (_machine.NextDeadline is var next && next != pauseEnd && next != Instant.Never)
            At(next, "a pause between dials ends", () => Step(new LinkInput.Tick()));
        // A cancelled dial steps the machine again.
        LinkEffect[] effects = _effects.Count == 0 ? [] : [.. _effects.Effects];
        _effects.Clear();
        foreach (var effect in effects) CarryOut(effect);

        _machine.CheckInvariants();
        Invariant.Holds(!_isLossUntold);
        Invariant.Holds(_queue.Count == 0 || Dialing is not null || _machine.NextDeadline != Instant.Never);
        return verdict;
    }

    private void CarryOut(LinkEffect effect)
    {
        switch (effect)
        {
            case LinkEffect.Dial: Dialing = _network.Dial(this); break;
            case LinkEffect.CancelDial: OnDialFailed(); break;
            case LinkEffect.UseInbound: SendOn(Inbound!); break;
            case LinkEffect.DropQueue: DropQueue(); break;
            case LinkEffect.ReportLoss: ReportLoss(); break;
            case LinkEffect.Stop:
            default: throw new UnreachableException($"a simulated link is never closed: {effect}");
        }
    }

    private void SendOn(Connection connection)
    {
        Sending = connection;
        foreach (var item in _queue) _network.Launch(connection, item);
        _queue.Clear();
    }

    private void DropQueue()
    {
        foreach (var item in _queue)
        {
            if (item.Kind != typeof(Message.ClientCall)) _isLossUntold = true;
            else if (item.Bytes.TryDecode(out var call)) FailIfCall(call);
        }

        _queue.Clear();
    }

    private void FailIfCall(Message message)
    {
        if (message is Message.ClientCall) Tell(new NodeInput.SendFailed(_peer, message));
    }

    /// <summary>In an event of its own, because an idle node would act in the middle of a step.</summary>
    private void Tell(NodeInput input) =>
        At(_scheduler.Now, "a link tells of a loss", () => _network.Tell(Path.From, input));

    private void At(Instant time, string name, Action act) => _scheduler.At(
        time, new PlainEvent(Path.From, (ulong)Path.To, name, () =>
        {
            if (!_isOver) act();
        }));
}

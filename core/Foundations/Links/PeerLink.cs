using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Links;

/// <summary>Decides when a node dials a peer, which connection it sends on, and which messages are
/// lost.</summary>
/// <remarks>Every accepted message is given to a connection or dropped. If it may not have arrived, the node
/// is told.
/// The first message dials, unless the peer has connected first. So only one of two nodes must reach the
/// other. If both dial at once, a dial that is not answered yet gives way. Messages stay on one connection
/// until it ends, so they arrive in order. Its end drops the queue. A client's request (a call) fails early,
/// because the client can ask another gate. A worker pauses less between dials, because a manager that comes
/// back cannot dial it.</remarks>
[Fingerprinted]
public sealed partial class PeerLink(LinkConfig config, IInboundView inbound, Rng rng)
    : IMachine<LinkInput, LinkEffect, LinkVerdict>
{
    private Phase _phase;
    private bool _isClosed;

    // Which kinds of messages were accepted since the queue was last dropped. They may have left since.
    private bool _hasCalls;
    private bool _hasOthers;

    // The longest pause after the last dial. Each dial doubles it, and a sign of the peer makes it zero.
    private Duration _backoff;
    private Instant _connectedAt;
    private Instant _unreachableSince = Instant.Never;

    private enum Phase : byte
    {
        Idle,
        Dialing,
        Outbound,
        Inbound,
        Pausing,
        Stopped,
    }

    /// <summary>The end of the pause before the next dial.</summary>
    public Instant NextDeadline { get; private set; } = Instant.Never;

    public LinkVerdict Step(LinkInput input, Instant now, Outbox<LinkEffect> outbox)
    {
        switch (input)
        {
            case LinkInput.Sent sent: return OnSent(sent.IsCall, outbox);
            case LinkInput.Connected: OnConnected(now); break;
            case LinkInput.DialFailed: OnDialFailed(now, outbox); break;
            case LinkInput.PeerConnected: OnPeerConnected(outbox); break;
            case LinkInput.Ended ended: OnEnded(ended, now, outbox); break;
            case LinkInput.Closed: OnClosed(outbox); break;
            case LinkInput.Tick: OnTick(now, outbox); break;
            default: throw new UnreachableException($"unhandled {input}");
        }

        return LinkVerdict.Accepted;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_phase is not (Phase.Idle or Phase.Stopped) || !(_hasCalls || _hasOthers));
        Invariant.Holds(_phase != Phase.Pausing || !_hasCalls);
        Invariant.Holds((_phase == Phase.Pausing) == (NextDeadline != Instant.Never));
        Invariant.Holds(!_isClosed || _phase is not (Phase.Idle or Phase.Pausing));
    }

    private LinkVerdict OnSent(bool isCall, Outbox<LinkEffect> outbox)
    {
        if (_isClosed) return LinkVerdict.Refused;
        // Its caller can ask another gate at once.
        if (isCall && _phase == Phase.Pausing) return LinkVerdict.Refused;

        _hasCalls |= isCall;
        _hasOthers |= !isCall;
        if (_phase == Phase.Idle) Connect(outbox);
        return LinkVerdict.Accepted;
    }

    private void OnConnected(Instant now)
    {
        Invariant.Holds(_phase == Phase.Dialing);
        (_phase, _connectedAt, _unreachableSince) = (Phase.Outbound, now, Instant.Never);
    }

    private void OnDialFailed(Instant now, Outbox<LinkEffect> outbox)
    {
        Invariant.Holds(_phase == Phase.Dialing);
        // Even a silent one is better than none: a firewall may let only the peer connect.
        if (inbound.SilentFor is not null)
        {
            UseInbound(outbox);
            return;
        }

        _unreachableSince = Instant.Sooner(_unreachableSince, now);
        var mayWait = !_hasCalls && !_isClosed && now - _unreachableSince < config.KeepMax;
        if (!mayWait) DropQueue(hasSent: false, outbox);
        BackOff(now, outbox);
    }

    private void OnPeerConnected(Outbox<LinkEffect> outbox)
    {
        _backoff = Duration.Zero;
        // A firewall may never answer the dial.
        if (_phase == Phase.Dialing) outbox.Emit(LinkEffect.CancelDial);
        else if (_phase == Phase.Pausing) Resume(outbox);
    }

    private void OnEnded(LinkInput.Ended ended, Instant now, Outbox<LinkEffect> outbox)
    {
        Invariant.Holds(_phase is Phase.Outbound or Phase.Inbound);
        DropQueue(ended.HasSent, outbox);
        if (_phase == Phase.Inbound) Resume(outbox);
        // A peer that hangs up soon is not dialed again at once.
        else if (now - _connectedAt < config.BackoffMax) BackOff(now, outbox);
        else OnGoodConnectionEnded(ended.IsBroken, outbox);
    }

    private void OnGoodConnectionEnded(bool isBroken, Outbox<LinkEffect> outbox)
    {
        _backoff = Duration.Zero;
        // The peer may have no other way to this node, so this does not wait for a message.
        if (isBroken && !_isClosed) Connect(outbox);
        else Resume(outbox);
    }

    private void OnClosed(Outbox<LinkEffect> outbox)
    {
        _isClosed = true;
        if (_phase is Phase.Idle or Phase.Pausing) Resume(outbox);
    }

    private void OnTick(Instant now, Outbox<LinkEffect> outbox)
    {
        if (NextDeadline <= now) Resume(outbox);
    }

    private void Connect(Outbox<LinkEffect> outbox)
    {
        // What broke the last connection may have broken a silent one too, and its end comes only later.
        if (inbound.SilentFor is { } silence && silence < config.SilenceMax / 2)
        {
            UseInbound(outbox);
            return;
        }

        _backoff = Duration.Shorter(Duration.Longer(_backoff * 2, config.BackoffMin), config.BackoffMax);
        Enter(Phase.Dialing, LinkEffect.Dial, outbox);
    }

    private void UseInbound(Outbox<LinkEffect> outbox)
    {
        _unreachableSince = Instant.Never;
        Enter(Phase.Inbound, LinkEffect.UseInbound, outbox);
    }

    /// <summary>Each pause is shortened at random by up to a half, so that nodes do not dial in
    /// step.</summary>
    private void BackOff(Instant now, Outbox<LinkEffect> outbox)
    {
        if (_isClosed) Enter(Phase.Stopped, LinkEffect.Stop, outbox);
        else if (_backoff == Duration.Zero) Resume(outbox);
        else (_phase, NextDeadline) = (Phase.Pausing, now + rng.Between(_backoff / 2, _backoff));
    }

    private void Resume(Outbox<LinkEffect> outbox)
    {
        NextDeadline = Instant.Never;
        if (_hasCalls || _hasOthers) Connect(outbox);
        else if (_isClosed) Enter(Phase.Stopped, LinkEffect.Stop, outbox);
        else _phase = Phase.Idle;
    }

    private void DropQueue(bool hasSent, Outbox<LinkEffect> outbox)
    {
        outbox.Emit(LinkEffect.DropQueue);
        if (hasSent || _hasOthers) outbox.Emit(LinkEffect.ReportLoss);
        (_hasCalls, _hasOthers) = (false, false);
    }

    private void Enter(Phase phase, LinkEffect effect, Outbox<LinkEffect> outbox)
    {
        _phase = phase;
        outbox.Emit(effect);
    }
}

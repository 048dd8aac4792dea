using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Membership;

// Probes one member at a time: directly, then through others and by stream. Then it is suspected.
public sealed partial class Swim
{
    private readonly List<NodeId> _round = [];
    private long _sequence;
    private Probe? _probe;
    private Instant _nextProbe = Instant.Never;

    private Instant ProbeDeadline =>
        _probe is { } probe ? Instant.Sooner(probe.NextStep, _nextProbe) : _nextProbe;

    private Duration Period => _config.ProbePeriod * (_health + 1);

    private void BeginProbing(Instant now)
    {
        // Answers to pings from before a restart must not match.
        _sequence = (long)(_rng.Next() >> 2);
        // Each node starts at a random moment of the period.
        _nextProbe = now + _rng.Between(Duration.Zero, _config.ProbePeriod);
    }

    private void GoOnProbing(Instant now, Outbox<SwimEffect> outbox)
    {
        if (_probe is { IsIndirect: false } direct && direct.NextStep <= now) AskOthers(direct, now, outbox);
        if (_nextProbe > now) return;
        if (_probe is { } open) EndProbe(open, now, outbox);
        BeginProbe(now, outbox);
    }

    private void BeginProbe(Instant now, Outbox<SwimEffect> outbox)
    {
        Invariant.Holds(_probe is null);
        _nextProbe = now + Period;
        if (NextTarget() is not { } target) return;
        _probe = new Probe(++_sequence, target, now, now + TimeoutOf(_members[target]));
        // The indirect step needs the rest of the period.
        Invariant.Holds(_probe.NextStep < _nextProbe);
        SendPing(target, _sequence, outbox);
    }

    private void SendPing(NodeId to, long sequence, Outbox<SwimEffect> outbox) =>
        Send(to, new SwimMessage.Ping(_own, sequence, ByStream: false, NewsFor(to)), outbox);

    /// <summary>The next member in a random order. Each round has all members that are not dead.</summary>
    private NodeId? NextTarget()
    {
        if (!_round.Exists(IsProbed)) DrawRound();
        while (_round.Count > 0)
        {
            var target = _round[^1];
            _round.RemoveAt(_round.Count - 1);
            if (IsProbed(target)) return target;
        }

        return null;
    }

    private bool IsProbed(NodeId node) => _members[node].State != MemberState.Dead;

    private void DrawRound()
    {
        _round.Clear();
        _round.AddRange(_members.Keys.Where(IsProbed));
        for (var i = _round.Count - 1; i > 0; i--)
        {
            var j = (int)_rng.Below(i + 1);
            (_round[i], _round[j]) = (_round[j], _round[i]);
        }
    }

    /// <summary>How long to wait for a direct answer: the usual maximum, but at least the minimum, and longer
    /// if this node is unwell. Others get the second half of the period.</summary>
    private Duration TimeoutOf(Member member)
    {
        var wait = Duration.Longer(_config.ProbeTimeoutMin, member.RttBound) * (_health + 1);
        return wait < Period / 2 ? wait : Period / 2;
    }

    private void AskOthers(Probe probe, Instant now, Outbox<SwimEffect> outbox)
    {
        probe.IsIndirect = true;
        probe.NextStep = Instant.Never;
        // If this step is late, the others still get their full time.
        _nextProbe = Instant.Later(_nextProbe, now + (Period / 2));
        var nackAfter = (_nextProbe - now) * 4 / 5;
        List<NodeId> others = [.. _members.Values
            .Where(member => member.Node != probe.Target && member.State == MemberState.Alive)
            .Select(member => member.Node)];
        for (var i = 0; i < _config.IndirectProbes && others.Count > 0; i++)
        {
            var relay = _rng.Pick(others);
            others.Remove(relay);
            probe.Asked.Add(relay);
            probe.Silent.Add(relay);
            var request = new SwimMessage.PingRequest(
                _own, probe.Sequence, probe.Target, nackAfter, NewsFor(relay));
            Send(relay, request, outbox);
        }

        Invariant.Holds(!probe.Asked.Contains(probe.Target));
        // If only datagrams are lost, the stream still shows that the member is alive.
        var ping = new SwimMessage.Ping(_own, probe.Sequence, ByStream: true, NewsFor(probe.Target));
        outbox.Emit(new SwimEffect.SendStream(probe.Target, ping));
    }

    /// <summary>Nobody got an answer. If the helpers were silent too, this node may be the problem.</summary>
    private void EndProbe(Probe probe, Instant now, Outbox<SwimEffect> outbox)
    {
        // Nobody is accused before others were asked.
        Invariant.Holds(probe.IsIndirect);
        Invariant.Holds(probe.Silent.Count <= probe.Asked.Count);
        _probe = null;
        var member = _members[probe.Target];
        // A member that may never have started says nothing about this node's health.
        var isUnexplained = probe.Asked.Count == 0 && member.State != MemberState.Unconfirmed;
        Worsen(isUnexplained ? 1 : probe.Silent.Count);
        Accuse(member, now, outbox);
    }

    private SwimVerdict OnPing(
        Member sender, SwimMessage.Ping ping, bool isBehind, Outbox<SwimEffect> outbox)
    {
        var ack = new SwimMessage.Ack(_own, ping.Sequence, ping.ByStream, NewsFor(sender.Node, isBehind));
        if (ping.ByStream) outbox.Emit(new SwimEffect.SendStream(sender.Node, ack));
        else Send(sender.Node, ack, outbox);
        return SwimVerdict.Accepted;
    }

    private SwimVerdict OnAck(
        Member sender, SwimMessage.Ack ack, Instant now, Outbox<SwimEffect> outbox)
    {
        if (TryPassOn(sender.Node, ack, outbox)) return SwimVerdict.Accepted;
        if (_probe is not { } probe || probe.Sequence != ack.Sequence) return SwimVerdict.Unexpected;
        var isDirect = sender.Node == probe.Target;
        if (!isDirect && !probe.Asked.Contains(sender.Node)) return SwimVerdict.Unexpected;
        var rtt = now - probe.SentAt;
        if (isDirect && !ack.ByStream && sender.TryMeasure(rtt))
            outbox.Emit(new SwimEffect.RttMeasured(sender.Node, rtt));
        _probe = null;
        Worsen(-1);
        return SwimVerdict.Accepted;
    }

    private SwimVerdict OnNack(NodeId from, SwimMessage.Nack nack)
    {
        if (_probe is not { } probe || probe.Sequence != nack.Sequence) return SwimVerdict.Unexpected;
        return probe.Silent.Remove(from) ? SwimVerdict.Accepted : SwimVerdict.Unexpected;
    }

    private void ForgetProbes(Instant now)
    {
        _probe = null;
        _nextProbe = now + _rng.Between(Duration.Zero, _config.ProbePeriod);
        ForgetRelays();
    }

    private sealed class Probe(long sequence, NodeId target, Instant sentAt, Instant nextStep)
    {
        public long Sequence { get; } = sequence;

        public NodeId Target { get; } = target;

        public Instant SentAt { get; } = sentAt;

        /// <summary>When to ask others; never if they were asked.</summary>
        public Instant NextStep { get; set; } = nextStep;

        public bool IsIndirect { get; set; }

        /// <summary>Members that were asked to probe.</summary>
        public SortedKeys<NodeId> Asked { get; } = [];

        /// <summary>Those of them that have not reported anything.</summary>
        public SortedKeys<NodeId> Silent { get; } = [];
    }
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Membership;

// Probes members on request of others.
public sealed partial class Swim
{
    /// <summary>Limit for open probes on request.</summary>
    public const int RelaysMax = 256;

    private readonly SortedMap<long, Relay> _relays = [];
    private readonly DeadlineQueue<long> _relayDeadlines = new();

    private SwimVerdict OnPingRequest(
        NodeId from, SwimMessage.PingRequest request, Instant now, Outbox<SwimEffect> outbox)
    {
        if (request.Target == _config.Self || !_members.ContainsKey(request.Target))
            return SwimVerdict.NotMember;
        if (_relays.Count == RelaysMax) return SwimVerdict.Overloaded;

        var sequence = ++_sequence;
        _relays.Add(sequence, new Relay(from, request.Target, request.Sequence, request.NackAfter));
        _relayDeadlines.Set(sequence, now + request.NackAfter);
        SendPing(request.Target, sequence, outbox);
        return SwimVerdict.Accepted;
    }

    private bool TryPassOn(NodeId from, SwimMessage.Ack ack, Outbox<SwimEffect> outbox)
    {
        if (!_relays.TryGetValue(ack.Sequence, out var relay) || relay.Target != from) return false;
        Forget(ack.Sequence);
        var passed = new SwimMessage.Ack(_own, relay.Sequence, ByStream: false, NewsFor(relay.For));
        Send(relay.For, passed, outbox);
        return true;
    }

    private void FireRelays(Instant now, Outbox<SwimEffect> outbox)
    {
        while (_relayDeadlines.TryPop(now, out var sequence))
        {
            var relay = _relays[sequence];
            if (relay.IsNacked)
            {
                _relays.Remove(sequence);
                continue;
            }

            // A later answer may still help the member that asked.
            _relays[sequence] = relay with { IsNacked = true };
            _relayDeadlines.Set(sequence, now + relay.NackAfter);
            Send(relay.For, new SwimMessage.Nack(_own, relay.Sequence, NewsFor(relay.For)), outbox);
        }
    }

    private void Forget(long sequence)
    {
        _relays.Remove(sequence);
        _relayDeadlines.Remove(sequence);
    }

    private void ForgetRelays()
    {
        foreach (var sequence in _relays.Keys.ToList()) Forget(sequence);
    }

    /// <param name="For">The member that asked, with its <paramref name="Sequence"/>.</param>
    private sealed record Relay(
        NodeId For, NodeId Target, long Sequence, Duration NackAfter, bool IsNacked = false);
}

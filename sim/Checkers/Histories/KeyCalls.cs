using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Checkers.Histories;

/// <summary>The clients' history of one key.</summary>
internal sealed class KeyCalls
{
    private readonly List<PayloadFingerprint> _payloads = [];
    private readonly HashSet<PayloadFingerprint> _offered = [];

    public List<TimedCall<KeyOperation>> Calls { get; } = [];

    public void OnAsked(PayloadFingerprint payload, Instant now)
    {
        if (!_offered.Add(payload)) return;
        Calls.Add(new(new KeyOperation.Offered(NumberOf(payload)), now, Instant.Never));
    }

    public void OnAnswer(PayloadFingerprint payload, ClientResponse response, Instant askedAt, Instant now)
    {
        var own = NumberOf(payload);
        KeyOperation? operation = response switch
        {
            ClientResponse.Accepted accepted =>
                new KeyOperation.Decided(own, accepted.Job, "", accepted.WasDuplicate),
            ClientResponse.Rejected rejected =>
                new KeyOperation.Decided(own, null, rejected.Reason, rejected.WasDuplicate),
            ClientResponse.KeyReused reused =>
                new KeyOperation.Reused(own, NumberOf(reused.Stored), reused.Job),
            ClientResponse.KeyExpired expired => new KeyOperation.Expired(expired.Job),
            // The other answers say nothing about the key.
            _ => null,
        };
        if (operation is not null) Calls.Add(new(operation, askedAt, now));
    }

    private int NumberOf(PayloadFingerprint payload)
    {
        if (!_payloads.Contains(payload)) _payloads.Add(payload);
        return _payloads.IndexOf(payload);
    }
}

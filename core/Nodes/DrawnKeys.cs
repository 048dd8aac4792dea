using System.Globalization;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>Draws an idempotency key for a submission that has none. Nodes can then repeat it like any other.
/// </summary>
[Fingerprinted]
internal sealed partial class DrawnKeys
{
    private Rng _rng = new(0);

    /// <summary>Keys must be unique across nodes and their restarts.</summary>
    public void Start(NodeId self, NodeInput.Started started) =>
        _rng = new Rng(Rng.Draw(started.Seed, "drawn-keys", self.Name, started.Boot.Value));

    /// <summary>The network may deliver another node's call twice, so its key follows from the call.
    /// </summary>
    public IdempotencyKey Draw(Caller caller)
    {
        var (high, low) = caller.IsLocal
            ? (_rng.Next(), _rng.Next())
            : (Rng.HashText(caller.From.Name), unchecked((ulong)caller.Id));
        // A structured key stays refused after it has expired. Each has a series of its own, so that the
        // expiry of one says nothing about another.
        var series = string.Create(CultureInfo.InvariantCulture, $"drawn-{high:x16}");
        return IdempotencyKey.Of(series, sequence: 0, nonce: low);
    }

    /// <summary>The response for a caller that does not know the key, and so must not submit again.</summary>
    public static ClientResponse Hide(ClientResponse response) => response switch
    {
        ClientResponse.Accepted accepted => accepted with { WasDuplicate = false, IsDeduplicated = false },
        ClientResponse.Rejected rejected => rejected with { WasDuplicate = false },
        ClientResponse.Pending => new ClientResponse.OutcomeUnknown("no datacenter has taken the job yet"),
        ClientResponse.KeyExpired => new ClientResponse.OutcomeUnknown("the answer came too late"),
        _ => response,
    };
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Links;

/// <summary>The times of a <see cref="PeerLink"/>.</summary>
/// <param name="BackoffMin">The longest pause after the first failed dial. It doubles with each one.</param>
/// <param name="BackoffMax">The longest pause. A connection that lasts this long counts as a good
/// one.</param>
/// <param name="KeepMax">How long messages wait for a peer that cannot be reached. Nodes send again what is
/// older and still matters.</param>
/// <param name="SilenceMax">How long a connection may deliver nothing before the host gives it up.</param>
public sealed record LinkConfig(
    Duration BackoffMin, Duration BackoffMax, Duration KeepMax, Duration SilenceMax)
{
    /// <summary>Times that replace a connection soon enough for the workers to keep their leases.</summary>
    /// <remarks>A firewall can drop all connections at once and tell nobody. The rest of a worker's lease is
    /// for what follows: the managers find each other again, choose a leader and answer a heartbeat.
    /// </remarks>
    public static LinkConfig For(Duration workerLease) => new(
        BackoffMin: Duration.FromMilliseconds(100),
        BackoffMax: workerLease / 3,
        KeepMax: Duration.FromSeconds(2),
        SilenceMax: workerLease / 3);

    /// <summary>The times of a worker's own links: it dials as often as it sends heartbeats.</summary>
    /// <remarks>A manager that comes back dials its other peers, which ends their pauses. It cannot dial a
    /// worker.</remarks>
    public LinkConfig AtWorker(Duration lease) =>
        this with { BackoffMax = Duration.Shorter(BackoffMax, lease / 10) };
}

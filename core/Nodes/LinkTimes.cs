using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>How soon a host must replace a connection, so that the nodes keep their leases.</summary>
public static class LinkTimes
{
    /// <summary>How long a connection may deliver nothing before the host gives it up and dials again.
    /// </summary>
    /// <remarks>A firewall can drop all connections at once and tell nobody. The rest of a worker's lease is
    /// for what follows: the managers find each other again, choose a leader and answer a heartbeat.
    /// </remarks>
    public static Duration SilenceMax(Duration workerLease) => workerLease / 3;
}

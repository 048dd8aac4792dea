using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>Notices managers that this gate hears, but that do not hear it.</summary>
[Fingerprinted]
internal sealed partial class OneWayLinks
{
    // The managers whose heartbeats have missed their echo without a break.
    private readonly SortedMap<NodeId, (Instant Since, Instant Last)> _missing = [];

    /// <summary>Takes a heartbeat, and tells whether the manager has missed this gate's echoes for longer
    /// than <paramref name="silenceMax"/>. Time in which the gate sent none does not count.</summary>
    public bool IsOneWay(NodeId manager, Message.ManagerHeartbeat heartbeat, Duration silenceMax, Instant now)
    {
        var goesOn = _missing.Remove(manager, out var known) && now - known.Last <= silenceMax;
        if (!heartbeat.MissesEcho) return false;

        var since = goesOn ? known.Since : now;
        _missing.Add(manager, (since, now));
        return now - since > silenceMax;
    }
}

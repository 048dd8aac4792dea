using System.Diagnostics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Makes one manager's heartbeats lie about its cores.</summary>
internal sealed class FalseHeartbeats
{
    private Message.ManagerHeartbeat? _stale;

    /// <summary>The next stale heartbeats repeat a new one.</summary>
    public void Reset() => _stale = null;

    public Message Falsify(Message.ManagerHeartbeat beat, CapacityLie? lie) => lie switch
    {
        null => beat,
        CapacityLie.Stale => (_stale ??= beat) with
        {
            Boot = beat.Boot,
            Version = beat.Version,
            View = beat.View,
        },
        CapacityLie.Idle => beat with
        {
            CoresFree = beat.CoresTotal,
            Free = beat.Sizes,
            Held = null,
            QueuedWorkflows = 0,
            Capacity = HeartbeatCapacity.None,
        },
        CapacityLie.Full => beat with
        {
            CoresFree = 0,
            Free = null,
            QueuedWorkflows = CapacityLimits.CoresMax,
            Capacity = HeartbeatCapacity.None with
            {
                PendingWorkflowCount = CapacityLimits.CoresMax,
                PendingDurationSeconds = CapacityLimits.SecondsMax,
                PendingCoreSeconds = CapacityLimits.SecondsMax,
            },
        },
        _ => throw new UnreachableException($"unhandled {lie}"),
    };
}

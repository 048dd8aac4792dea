using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Finds the fences in messages.</summary>
internal static class Fences
{
    /// <summary>The leader's ledger group or datacenter, and the fence of its command; null if the message is
    /// no command.</summary>
    /// <param name="host">The sender or receiver.</param>
    public static (string Owner, long Fence)? Of(SimHost host, Message message)
    {
        if (OfJob(message) is var (job, fence)) return ($"group {job.Group}", fence);
        return message switch
        {
            Message.StartAttempt start => (host.Place.Datacenter, start.Fence),
            Message.StopAttempt stop => (host.Place.Datacenter, stop.Fence),
            _ => null,
        };
    }

    /// <summary>The job and fence of a gate's command to a manager; null for other messages.</summary>
    public static (JobId Job, long Fence)? OfJob(Message message) => message switch
    {
        Message.ReserveSlot reserve => (reserve.Slot.Job, reserve.Fence),
        Message.StartSlot start => (start.Slot.Job, start.Fence),
        Message.CancelSlot cancel => (cancel.Slot.Job, cancel.Fence),
        _ => null,
    };
}

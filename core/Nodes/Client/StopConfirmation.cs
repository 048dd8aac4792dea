using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Client;

/// <summary>When the load of a cancelled job has surely stopped, and how long a client waits for that.
/// </summary>
public static class StopConfirmation
{
    /// <summary>It covers a workload that must be killed.</summary>
    public static readonly Duration Patience = Duration.FromSeconds(10);

    public static readonly Duration AskInterval = Duration.FromMilliseconds(100);

    /// <summary>Why the job's load may still run; null if it has stopped.</summary>
    /// <param name="slots">From a status that a gate gave after it had stored the cancellation.</param>
    public static string? FindDoubt(IEnumerable<(string Datacenter, WallTime? LoadUntil)> slots)
    {
        var open = slots.Where(slot => slot.LoadUntil is not null).Select(slot => slot.Datacenter).ToList();
        return open.Count > 0 ? $"{string.Join(", ", open)} did not confirm the stop" : null;
    }
}

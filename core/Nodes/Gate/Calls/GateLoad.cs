using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Calls;

/// <summary>How many callers and open jobs a gate has at once, beside what it may have.</summary>
/// <param name="waiters">Callers that wait for an answer of this gate.</param>
/// <param name="proposedJobs">Jobs whose entry is not committed yet.</param>
internal sealed class GateLoad(
    GateConfig config, JobLedger jobs, NodeReplicas replicas, Func<int> waiters, Func<int> proposedJobs)
{
    /// <summary>256 MiB for all ended jobs together.</summary>
    public const long EndedBytesMax = 256 * 1024 * 1024;

    /// <summary>Whether one more caller may wait.</summary>
    public bool HasRoom => waiters() < config.WaitersMax;

    private long WaitersWithStopsMax => 2L * config.WaitersMax;

    private int LiveJobs => jobs.LiveCount + proposedJobs();

    /// <summary>An empty ledger. Its limits must be equal on every replica, or their ledgers would differ.
    /// </summary>
    public static JobLedger CreateLedger(GateConfig config, int groups) =>
        new(Math.Max(1, config.EndedJobsMax / groups), EndedBytesMax / groups);

    /// <summary>Whether the request may wait, or make so many calls to other gates. Other clients cannot take
    /// the room of a stop.</summary>
    public bool HasRoomFor(ClientRequest request, int calls = 1)
    {
        var isStop = request is ClientRequest.CancelJob or ClientRequest.ListJobs { Filter.IsOpen: true };
        return calls == 0 || waiters() + calls <= (isStop ? WaitersWithStopsMax : config.WaitersMax);
    }

    /// <summary>Why the group can accept no further job; null if it can.</summary>
    public string? WhyFull(int group)
    {
        if (LiveJobs >= config.LiveJobsMax)
            return $"{LiveJobs} jobs are open; at most {config.LiveJobsMax} are allowed";
        if (jobs.LiveBytes >= config.LiveBytesMax)
            return $"open jobs take {jobs.LiveBytes} bytes; at most {config.LiveBytesMax} are allowed";
        if (jobs.Archive.IsBehind(group)
            && (jobs.Count - jobs.LiveCount > config.LiveJobsMax || jobs.EndedBytes > EndedBytesMax))
            return "too many ended jobs wait to be written to files; check the disks and logs of the gates";
        return replicas.WhyFull(group);
    }

    public void CheckInvariants()
    {
        Invariant.Holds(waiters() <= WaitersWithStopsMax);
        Invariant.Holds(proposedJobs() <= config.LiveJobsMax);
    }
}

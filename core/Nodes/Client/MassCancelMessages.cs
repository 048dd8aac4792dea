using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Client;

public abstract record MassCancelInput
{
    private MassCancelInput() { }

    /// <summary>Time passed. This is also the first input.</summary>
    public sealed record Tick : MassCancelInput;

    /// <summary>A gate answered one of the machine's requests, or the host has given up on it.</summary>
    public sealed record Answered(ClientRequest Request, ClientResponse Response) : MassCancelInput;
}

/// <summary>What a <see cref="MassCancel"/> waits for, in this order.</summary>
public enum MassCancelPhase : byte { List, WaitingJobs, RunningJobs, Done }

/// <summary>What became of a <see cref="MassCancel"/>.</summary>
/// <param name="Skipped">Jobs that go on, because nobody knows whether they load the target.</param>
/// <param name="Unreached">Why jobs may be missing here; null if none are.</param>
public sealed record MassCancelReport(
    IReadOnlyList<CancelledJob> Jobs, IReadOnlyList<JobSummary> Skipped, string? Unreached)
{
    /// <summary>Whether every gate has listed its jobs, and every datacenter has confirmed.</summary>
    public bool IsConfirmed => Unreached is null && Jobs.All(job => job.Doubt is null);

    /// <summary>Whether the load of all jobs that match has surely stopped.</summary>
    public bool IsStopped => IsConfirmed && Skipped.Count == 0;
}

/// <param name="Job">As it was before.</param>
/// <param name="Doubt">Why its load may still run; null if it has stopped.</param>
public sealed record CancelledJob(JobSummary Job, string? Doubt)
{
    /// <summary>False if no gate has confirmed it, or if the job's load had ended in another way.</summary>
    public bool IsCancelled { get; init; }

    /// <summary>Whether its <c>after</c> steps run or are still to come.</summary>
    public bool RunsAfter { get; init; }
}

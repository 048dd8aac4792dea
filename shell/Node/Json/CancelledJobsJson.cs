using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>What <c>DELETE /v1/jobs</c> has done.</summary>
/// <param name="IsStopped">Whether the load of all jobs that match has surely stopped.</param>
/// <param name="Skipped">Jobs that go on, because nobody knows whether they load the target.</param>
/// <param name="Unreached">Why jobs may be missing here; null if none are.</param>
public sealed record CancelledJobsJson(
    bool IsStopped, IReadOnlyList<CancelledJobJson> Jobs, IReadOnlyList<SummaryJson> Skipped,
    string? Unreached)
{
    public static CancelledJobsJson From(MassCancelReport report) => new(
        report.IsStopped,
        [
            .. from one in report.Jobs
               let job = one.Job
               select new CancelledJobJson(job.Id, job.Name, job.Owner, job.State, one.Doubt)
               {
                   IsCancelled = one.IsCancelled,
               },
        ],
        [.. report.Skipped.Select(SummaryJson.Of)],
        report.Unreached);
}

/// <param name="Was">Its state before.</param>
/// <param name="Doubt">Why its load may still run; null if it has stopped.</param>
public sealed record CancelledJobJson(JobId Id, string Name, string? Owner, JobState Was, string? Doubt)
{
    /// <inheritdoc cref="CancelledJob.IsCancelled"/>
    public bool IsCancelled { get; init; }
}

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
    /// <summary>The names of the trials of <c>limit</c> that no further trial will follow.</summary>
    public IReadOnlyList<string> Searches { get => field ?? []; init; }

    public static CancelledJobsJson From(MassCancelReport report) => new(
        report.IsStopped,
        [
            .. from one in report.Jobs
               let job = one.Job
               where !job.MayBeFollowed || one.Doubt is not null
               select new CancelledJobJson(job.Id, job.Name, job.Owner, job.State, one.Doubt)
               {
                   IsCancelled = one.IsCancelled,
                   RunsAfter = one.RunsAfter,
               },
        ],
        [.. report.Skipped.Select(SummaryJson.Of)],
        report.Unreached)
    {
        Searches =
        [
            .. report.Jobs.Where(one => one.Job.MayBeFollowed).GroupBy(one => one.Job.Name)
                .Where(trials => trials.All(one => one.Doubt is null)).Select(trials => trials.Key),
        ],
    };
}

/// <param name="Was">Its state before.</param>
/// <param name="Doubt">Why its load may still run; null if it has stopped.</param>
public sealed record CancelledJobJson(JobId Id, string Name, string? Owner, JobState Was, string? Doubt)
{
    /// <inheritdoc cref="CancelledJob.IsCancelled"/>
    public bool IsCancelled { get; init; }

    /// <inheritdoc cref="CancelledJob.RunsAfter"/>
    public bool RunsAfter { get; init; }
}

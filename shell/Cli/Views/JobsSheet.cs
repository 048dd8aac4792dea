using Hyperscale.Det.Shell.Json;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>A list of jobs: one row each.</summary>
internal static class JobsSheet
{
    public static Sheet Of(JobListJson list) => new(
        [
            new("id"), new("state"), new("conclusion"), new("errors", true), new("submitted"), new("name"),
            new("reason"),
        ],
        [
            .. list.Jobs.Select(job => (IReadOnlyList<string>)
            [
                job.Id.ToString(), Figures.Word(job.State),
                job.Conclusion is { } known ? ConclusionText.Words(known, job.Errors ?? 0) : Figures.None,
                ConclusionText.ErrorShare(job.Errors ?? 0, job.Requests ?? 0),
                Figures.Time(job.Submitted), job.Name, job.Reason.Length > 0 ? job.Reason : Figures.None,
            ]),
        ]);
}

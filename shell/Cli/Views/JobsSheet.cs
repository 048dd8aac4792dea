using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>A list of jobs: one row each.</summary>
internal static class JobsSheet
{
    public static Sheet Of(JobListJson list)
    {
        // A cluster without tokens has no owners.
        string[] owner = list.Jobs.Any(job => job.Owner is not null) ? ["owner"] : [];
        return new Sheet(
            [
                new("id"), new("state"), new("conclusion"), new("errors", true), new("submitted"),
                new("name"), .. owner.Select(name => new SheetColumn(name)), new("reason"),
            ],
            [.. list.Jobs.Select(job => Row(job, hasOwner: owner.Length > 0))]);
    }

    private static IReadOnlyList<string> Row(SummaryJson job, bool hasOwner) =>
    [
        job.Id.ToString(), Figures.Word(job.State),
        job.ConclusionWords ?? Figures.None,
        ConclusionText.ErrorShare(job.Errors ?? 0, job.Requests ?? 0),
        Figures.Time(job.Submitted), job.Name, .. hasOwner ? [job.Owner ?? Figures.None] : (string[])[],
        job.Why ?? (job.Reason.Length > 0 ? job.Reason : Figures.None),
    ];
}

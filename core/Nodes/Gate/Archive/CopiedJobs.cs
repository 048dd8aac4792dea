using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Archive;

/// <summary>Holds the open jobs in copies of gates' logs, so that a restored cluster sends no load by
/// itself.</summary>
public static class CopiedJobs
{
    /// <summary>Adds an entry for each open job. One that was being cancelled ends with it.</summary>
    /// <param name="newLedger">Makes an empty ledger with a gate's limits.</param>
    /// <returns>The jobs that will be held, as they are in the copies, and the archive files that restored
    /// gates will need. Null if a ledger cannot be read.</returns>
    public static (IReadOnlyList<JobSummary> Held, IReadOnlyList<FileId> Archive)? Hold(
        LedgerCopies copies, Func<JobLedger> newLedger)
    {
        var (held, archive) = (new List<JobSummary>(), new List<FileId>());
        foreach (var group in copies.Groups)
        {
            var jobs = newLedger();
            if (!CopiedArchive.TryReplay(copies, group, jobs)) return null;
            archive.AddRange(jobs.ArchiveOf(group)?.Files ?? []);
            foreach (var job in jobs.Live.Where(job => job.Parent is null))
            {
                copies.Append(group, JobCommandCodec.Encode(new JobCommand.JobHeld(job.Id)));
                if (!job.IsCancelling) held.Add(job.ToSummary());
            }
        }

        return (held, archive);
    }
}

using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Archive;

/// <summary>Finds the archive files that belong to copies of gates' logs.</summary>
public static class CopiedArchive
{
    /// <summary>The files that restored gates will need; null if a ledger cannot be read.</summary>
    /// <param name="newLedger">Makes an empty ledger with a gate's limits.</param>
    public static IReadOnlyList<FileId>? FilesOf(LedgerCopies copies, Func<JobLedger> newLedger)
    {
        var files = new List<FileId>();
        foreach (var group in copies.Groups)
        {
            // One ledger for each group keeps few jobs in memory.
            var jobs = newLedger();
            if (!TryReplay(copies, group, jobs)) return null;
            files.AddRange(jobs.ArchiveOf(group)?.Files ?? []);
        }

        return files;
    }

    /// <summary>Gives an empty ledger the state that a restored group will have. False if it cannot be
    /// read.</summary>
    internal static bool TryReplay(LedgerCopies copies, int group, JobLedger jobs)
    {
        var replica = LedgerCopies.Read(default, copies.RecordsOf([group]))?[group];
        if (replica is null || !jobs.TryRestore(group, replica.State.Span, out _)) return false;
        // A restored group commits its whole log.
        foreach (var entry in replica.Log.After(replica.Log.Base.Op, int.MaxValue, int.MaxValue))
        {
            if (entry.IsNoop) continue;
            var command = JobCommandCodec.Decode(entry.Command.Span, out _, jobs.Specs);
            if (command is null) return false;
            jobs.Apply(group, entry.Op, entry.Stamp, command);
        }

        return true;
    }
}

using Hyperscale.Det.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Replication;

namespace Hyperscale.Det.Nodes;

/// <summary>Finds the archive files that belong to copies of gates' logs.</summary>
public static class CopiedArchive
{
    /// <summary>The files that restored gates will need; null if a ledger cannot be read.</summary>
    public static IReadOnlyList<FileId>? FilesOf(LedgerCopies copies, Topology topology)
    {
        var files = new List<FileId>();
        foreach (var group in copies.Groups)
        {
            // It needs a gate's limits. One ledger for each group keeps few jobs in memory.
            var jobs = new GateNode(topology.Gates[0], topology, GateConfig.Default).Ledger;
            var replica = LedgerCopies.Read(default, copies.RecordsOf([group]))?[group];
            if (replica is null || !jobs.TryRestore(group, replica.State.Span, out _)) return null;
            // A restored group commits its whole log.
            foreach (var entry in replica.Log.After(replica.Log.Base.Op, int.MaxValue, int.MaxValue))
            {
                if (entry.IsNoop) continue;
                var command = JobCommandCodec.Decode(entry.Command.Span, out _, jobs.Specs);
                if (command is null) return null;
                jobs.Apply(group, entry.Op, entry.Stamp, command);
            }

            files.AddRange(jobs.ArchiveOf(group)?.Files ?? []);
        }

        return files;
    }
}

using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>Writes and reads the snapshot of a ledger group.</summary>
[NotInFingerprint("the writer only saves allocations")]
internal sealed class GroupSnapshots(LedgerJobCodec codec, FieldWriter writer)
{
    /// <summary>Keeps a group as it is now, to be encoded later. That is quick: jobs and keys never change,
    /// so only references are copied.</summary>
    public Func<byte[]> Freeze(LedgerGroup state)
    {
        var group = state.Number;
        var (op, late, ended) = (state.AppliedOp, state.LateOutcomes, state.Ended.ToArray());
        var (jobs, keys) = (CopyOf(state.Jobs), state.Keys.Freeze());
        var archive = state.Archive?.Freeze();
        var version = state.Version;
        return () =>
        {
            // The log before a snapshot is deleted, so one that TryRead refuses would lose the group.
            Invariant.Holds(jobs.Count(job => job.IsEnded) == ended.Length);
            Invariant.Holds(jobs.All(job => job.Id.Group == group && job.ChangedOp <= op));
            writer.Clear();
            writer.Number(1, group);
            writer.Number(2, op);
            writer.Number(3, late);
            foreach (var id in ended) writer.Number(4, id.Op);
            foreach (var job in jobs) writer.Nested(5, job, LedgerJobCodec.Write);
            writer.Nested(6, keys, static (inner, write) => write(inner));
            if (archive is not null) writer.Nested(7, archive, static (inner, write) => write(inner));
            if (version > 0) writer.Number(8, version);
            return writer.ToArray();
        };
    }

    /// <summary>Fills an empty group. If the bytes are invalid, the group must not be used.</summary>
    public bool TryRead(ReadOnlySpan<byte> bytes, LedgerGroup state, out string fault)
    {
        var group = state.Number;
        var reader = new FieldReader(bytes);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: reader.Integer("group", group, group); break;
                case 2: state.AppliedOp = reader.Number("appliedOp", 1); break;
                case 3: state.LateOutcomes = reader.Number("lateOutcomes", 0); break;
                case 4: state.Ended.Enqueue(new JobId(group, reader.Number("ended", 1))); break;
                case 5:
                    if (reader.Nested("job", codec.Read) is { } job && !state.Jobs.TryAdd(job.Id, job))
                        reader.Fail($"{job.Id} is there twice");
                    break;
                case 6: state.Keys = reader.Nested("keys", KeyIndex.Read) ?? state.Keys; break;
                case 7: state.Archive = reader.Nested("archive", ArchiveIndex.Read); break;
                case 8: state.Version = reader.Integer("version", 1, int.MaxValue); break;
                default: break;
            }
        }

        reader.Require(1, "group");
        reader.Require(2, "appliedOp");
        if (reader.Fault is null)
            reader.Require(GroupInvariants.IsConsistent(state), "a job that the group speaks of");
        fault = reader.Fault ?? "";
        return reader.Fault is null;
    }

    private static LedgerJob[] CopyOf(SortedMap<JobId, LedgerJob> jobs)
    {
        var copy = new LedgerJob[jobs.Count];
        // Stores through a span do not load each job to check its type.
        var places = copy.AsSpan();
        var next = 0;
        foreach (var job in jobs.Values) places[next++] = job;
        return copy;
    }
}

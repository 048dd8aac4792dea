using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>A new archive file, and the entry that moves its jobs out of memory.</summary>
public sealed record SealedJobs(JobCommand.JobsArchived Entry, ReadOnlyMemory<byte> Content);

/// <summary>Moves ended jobs to archive files, and forgets old ones.</summary>
/// <remarks>A file's name has the op at which it was sealed. The ledger refuses a file that was sealed before
/// the last change of the index. So a gate can delete the file of a crashed leader without waiting for a
/// timeout.</remarks>
[NotInFingerprint("each group has its own index")]
public sealed class JobArchive
{
    /// <summary>30 MiB. A larger job may not fit into a file.</summary>
    public const long JobBytesMax = FileLimits.BytesMax - (2 * 1024 * 1024);

    private readonly SortedMap<int, LedgerGroup> _groups;
    private readonly EndedLimits _limits;
    private readonly LedgerJobCodec _codec;
    private readonly FieldWriter _writer;

    internal JobArchive(
        SortedMap<int, LedgerGroup> groups, EndedLimits limits, LedgerJobCodec codec, FieldWriter writer) =>
        (_groups, _limits, _codec, _writer) = (groups, limits, codec, writer);

    /// <summary>Bytes of the archive files of all groups.</summary>
    public long Bytes => _groups.Values.Sum(group => group.Archive?.Bytes ?? 0);

    /// <summary>Whether the job has ended and fits into no file.</summary>
    public static bool IsTooLarge(LedgerJob? job) => job is { IsEnded: true, Bytes: > JobBytesMax };

    /// <summary>Whether the group has more ended jobs in memory than its limits allow.</summary>
    public bool IsBehind(int group) => _groups.TryGetValue(group, out var state) && state.IsOverfull;

    /// <summary>The groups that must delete files so that all files together fit, and how many bytes each of
    /// them may keep. The oldest files go first, but a group keeps its newest.</summary>
    public SortedMap<int, long> CutsFor(long bytesMax)
    {
        var (kept, excess) = (new SortedMap<int, long>(), Bytes - bytesMax);
        if (excess <= 0) return kept;
        var heads = new SortedMap<(WallTime Ended, int Group), int>();
        foreach (var group in _groups.Keys) Offer(group, 0);
        while (excess > 0 && heads.Count > 0)
        {
            var (oldest, at) = heads.First();
            heads.Remove(oldest);
            var archive = _groups[oldest.Group].Archive;
            Invariant.Holds(archive is not null);
            var freed = archive.OldestFirst[at].Id.Bytes;
            kept.TryAdd(oldest.Group, archive.Bytes);
            kept[oldest.Group] -= freed;
            excess -= freed;
            Offer(oldest.Group, at + 1);
        }

        return kept;

        void Offer(int group, int at)
        {
            if (_groups[group].Archive?.OldestFirst is { } files && at < files.Count - 1)
                heads.Add((files[at].Ended, group), at);
        }
    }

    /// <summary>The entry that applies the limits to a group. It has the group's own limit, because replicas
    /// of one group need not share the others.</summary>
    public JobCommand.JobsExpired ExpiryOf(int group, ArchiveConfig config) => new(
        config.Retention, CutsFor(config.BytesMax).TryGetValue(group, out var cut) ? cut : config.BytesMax);

    /// <summary>Whether the entry would change the group.</summary>
    public bool IsExpiryDue(int group, JobCommand.JobsExpired limits, WallTime stamp) =>
        _groups.TryGetValue(group, out var state)
        && (state.Archive is null
            || state.Archive.CountExpired(limits, stamp) > 0
            || (state.Ended.TryPeek(out var id) && limits.Covers(state.Jobs[id].GetEndTime(), stamp)));

    /// <summary>How many jobs the entry would delete, by cause.</summary>
    public (int ByAge, int BySize) CountExpiring(int group, JobCommand.JobsExpired limits, WallTime stamp)
    {
        if (!_groups.TryGetValue(group, out var state) || !IsExpiryDue(group, limits, stamp)) return (0, 0);
        var byAge = state.Ended.Count(id => limits.Covers(state.Jobs[id].GetEndTime(), stamp));
        var bySize = 0;
        foreach (var file in state.Archive?.OldestFirst.Take(state.Archive.CountExpired(limits, stamp)) ?? [])
        {
            if (limits.Covers(file.Ended, stamp)) byAge += file.Ops.Length;
            else bySize += file.Ops.Length;
        }

        return (byAge, bySize);
    }

    /// <summary>Makes a file of the group's oldest ended jobs; null if they do not fill one.</summary>
    /// <param name="groups">How many groups share the limits.</param>
    public SealedJobs? Seal(int group, ArchiveConfig config, int groups)
    {
        if (_groups.GetValueOrDefault(group) is not { Archive: not null } state) return null;
        var (left, bytesLeft, bytes) = (state.Ended.Count, state.EndedBytes, 0L);
        var (kept, bytesKept) = (config.JobsInMemory / groups, ArchiveConfig.BytesInMemory / groups);
        if (left < kept + config.JobsPerFile && bytesLeft < bytesKept + ArchiveConfig.BytesPerFile)
            return null;
        var chosen = new SortedMap<long, LedgerJob>();
        foreach (var id in state.Ended)
        {
            if (left <= kept && bytesLeft <= bytesKept) break;
            var job = state.Jobs[id];
            var mayStay = !_limits.AreExceededBy(left, bytesLeft);
            (left, bytesLeft) = (left - 1, bytesLeft - job.Bytes);
            if (job.Bytes > JobBytesMax || job.AwaitsVerdict || (mayStay && IsInUse(job, state))) continue;
            chosen.Add(id.Op, job);
            bytes += job.Bytes;
            if (chosen.Count < config.JobsPerFile && bytes < ArchiveConfig.BytesPerFile) continue;

            _writer.Clear();
            foreach (var one in chosen.Values) _writer.Nested(1, one, LedgerJobCodec.Write);
            var file = FileId.OfArchive(group, state.AppliedOp, _writer.Written);
            return new SealedJobs(new JobCommand.JobsArchived(file, [.. chosen.Keys]), _writer.ToArray());
        }

        return null;
    }

    /// <summary>Reads one job from the content of its file. Null, with the fault, if that fails.</summary>
    public LedgerJob? Read(JobId id, ReadOnlySpan<byte> content, out string fault)
    {
        var reader = new FieldReader(content);
        LedgerJob? job = null;
        while (job is null && reader.Next(out var field))
        {
            if (field != 1) continue;
            var inner = reader.Enter("job");
            // The id is the first field of a job.
            var ahead = inner;
            if (ahead.Next(out _) && ahead.Nested("id", JobIdFields.Read) == id) job = _codec.Read(ref inner);
            reader.Leave(inner, "job");
        }

        fault = job is null ? reader.Fault ?? "the job is missing" : "";
        return job;
    }

    internal static JobVerdict OnJobsArchived(JobCommand.JobsArchived archived, GroupEntry entry)
    {
        var (state, file) = (entry.Group, archived.File);
        if (state.Archive is not { } archive) return JobVerdict.Conflict;
        if (file.Group != state.Number || file.SealedOp >= entry.Op) return JobVerdict.Conflict;
        if (file.SealedOp < archive.ChangedOp) return JobVerdict.Stale;
        var jobs = new List<LedgerJob>();
        foreach (var op in archived.Ops)
        {
            if (!state.TryGet(new JobId(state.Number, op), out var job)) return JobVerdict.UnknownJob;
            // The file lacks a result that came after it was made.
            if (job.ChangedOp > file.SealedOp) return JobVerdict.Stale;
            if (!job.IsEnded) return JobVerdict.Conflict;
            jobs.Add(job);
        }

        var added = ArchiveFile.Of(file, jobs);
        archive.Add(added);
        archive.ChangedOp = entry.Op;
        state.RemoveEnded(job => added.Has(job.Id.Op));
        return JobVerdict.Applied;
    }

    internal JobVerdict OnJobsExpired(JobCommand.JobsExpired limits, GroupEntry entry)
    {
        if (!IsExpiryDue(entry.Group.Number, limits, entry.Stamp)) return JobVerdict.Duplicate;
        var state = entry.Group;
        state.Archive ??= new ArchiveIndex();
        state.Archive.RemoveOldest(state.Archive.CountExpired(limits, entry.Stamp));
        state.Archive.ChangedOp = entry.Op;
        state.RemoveEnded(job => limits.Covers(job.GetEndTime(), entry.Stamp));
        return JobVerdict.Applied;
    }

    /// <summary>Whether a datacenter may still report, or a repeated submission would get notes.</summary>
    private static bool IsInUse(LedgerJob job, LedgerGroup state) =>
        job.Slots.Any(slot => slot.IsOpen || slot.Stage == SlotStage.Lost)
        || (job.Key is { } key && state.Keys.Look(key).Entry is not null
            && job.Terms.NotesOn(job.Spec).Count > 0);
}

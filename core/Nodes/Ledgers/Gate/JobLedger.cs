using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Ledgers.Gate;

/// <summary>The jobs of a gate's ledger groups, built from committed entries.</summary>
/// <remarks>Only <see cref="Apply"/> changes it. At most one datacenter has a slot, under an epoch. A slot
/// moves only if its datacenter refused it or was never told to start it. A slot's outcome is set once. The
/// entry that completes a job also ends it, so the order of the log decides races, and an ended job never
/// changes its state. A key makes at most one job; the entry that creates the job decides whether the key is
/// free.</remarks>
[Fingerprinted]
public sealed partial class JobLedger : IBudgetLedger
{
    /// <summary>64 MiB.</summary>
    public const long EndedBytesPerGroupDefault = 64 * 1024 * 1024;

    private readonly SortedMap<int, LedgerGroup> _groups = [];
    private readonly JobTotals _totals = new();
    private readonly EndedLimits _limits;
    private readonly JobAdmission _admission;
    private readonly SlotTransitions _slots;
    private readonly JobCompletion _completion;
    private readonly JobHolds _holds;
    private readonly GroupSnapshots _snapshots;

    /// <param name="endedPerGroupMax">How many ended jobs a group without an archive keeps; the oldest are
    /// dropped first. The limit is per group, because replicas of a group need not share the others.</param>
    /// <param name="endedBytesPerGroupMax">Size limit for a group's ended jobs; the newest is always
    /// kept.</param>
    public JobLedger(int endedPerGroupMax, long endedBytesPerGroupMax = EndedBytesPerGroupDefault)
    {
        var (terms, texts) = (new SharedValues<JobTerms>(), new SharedValues<string>());
        var (codec, writer) = (new LedgerJobCodec(Specs, terms, texts), new FieldWriter());
        _limits = new EndedLimits(endedPerGroupMax, endedBytesPerGroupMax);
        _completion = new JobCompletion(Specs);
        _admission = new JobAdmission(Specs, terms, texts, _completion);
        _slots = new SlotTransitions(_completion);
        _holds = new JobHolds(_completion);
        _snapshots = new GroupSnapshots(codec, writer);
        Archive = new JobArchive(_groups, _limits, codec, writer);
    }

    /// <summary>For decoding the entries of this ledger.</summary>
    public SpecCache Specs { get; } = new();

    public JobArchive Archive { get; }

    public int Count => _totals.Count;

    public int LiveCount => _totals.LiveCount;

    /// <summary>Bytes of all open jobs: their specs and outcomes.</summary>
    public long LiveBytes => _totals.LiveBytes;

    /// <summary>Bytes of the ended jobs in memory.</summary>
    public long EndedBytes
    {
        get
        {
            var bytes = 0L;
            foreach (var group in _groups.Values) bytes += group.EndedBytes;
            return bytes;
        }
    }

    /// <summary>Open jobs, by id.</summary>
    public IEnumerable<LedgerJob> Live => All.Where(job => !job.IsEnded);

    /// <summary>The files of open jobs.</summary>
    public IEnumerable<FileId> LiveFiles => _totals.LiveFiles;

    /// <summary>All jobs in memory, by id.</summary>
    public IEnumerable<LedgerJob> All => _groups.Values.SelectMany(group => group.Jobs.Values);

    /// <summary>How many outcomes came after the end of their job.</summary>
    public long LateOutcomes => _groups.Values.Sum(group => group.LateOutcomes);

    /// <summary>All jobs of a group, by id.</summary>
    public IEnumerable<LedgerJob> In(int group) =>
        _groups.TryGetValue(group, out var state) ? state.Jobs.Values : [];

    /// <summary>A job that must be in memory.</summary>
    internal LedgerJob this[JobId job] => _groups[job.Group].Jobs[job];

    public bool TryGet(JobId job, [NotNullWhen(true)] out LedgerJob? found)
    {
        found = null;
        return _groups.TryGetValue(job.Group, out var group) && group.Jobs.TryGetValue(job, out found);
    }

    /// <inheritdoc/>
    public CountedRetries? RetriesOf(JobId job) => TryGet(job, out var found) ? found.Retries : null;

    /// <summary>The newest applied op of the group; 0 before the first.</summary>
    public long AppliedOp(int group) => _groups.GetValueOrDefault(group)?.AppliedOp ?? 0;

    /// <inheritdoc cref="LedgerGroup.Version"/>
    public int VersionOf(int group) => _groups.GetValueOrDefault(group)?.Version ?? 0;

    /// <summary>The keys of a group, read-only.</summary>
    public KeyIndex? KeysOf(int group) => _groups.GetValueOrDefault(group)?.Keys;

    /// <summary>What the group knows of a key.</summary>
    public KeyFinding Look(int group, IdempotencyKey key) => KeysOf(group)?.Look(key) ?? default;

    /// <summary>Whether the job has a key that may still become free, because no datacenter has taken the
    /// job.</summary>
    public bool IsPending(LedgerJob job) => job.Key is { } key
        && Look(job.Id.Group, key).Entry is { Status: IdempotencyStatus.Pending } entry
        && entry.Job == job.Id;

    /// <summary>The values that the job's datacenters get.</summary>
    public IReadOnlyList<GivenValue> GivenTo(LedgerJob job) => RootOf(job).Once?.Given ?? [];

    /// <summary>The job that a client has submitted: this one or its parent.</summary>
    public LedgerJob RootOf(LedgerJob job) => job.Parent is { } id ? _groups[id.Group].Jobs[id] : job;

    /// <summary>The job that runs this one's steps now; null if none does.</summary>
    public LedgerJob? ChildOf(LedgerJob job) =>
        job.Once?.Child is { } id ? _groups[id.Group].Jobs[id] : null;

    /// <summary>Null before the group's first <see cref="JobCommand.JobsExpired"/>. Until then, the group
    /// drops the ended jobs that exceed its limits.</summary>
    public ArchiveIndex? ArchiveOf(int group) => _groups.GetValueOrDefault(group)?.Archive;

    /// <summary>The file of an archived job; null for any other job.</summary>
    public FileId? FileOf(JobId job) => ArchiveOf(job.Group)?.FileOf(job.Op);

    /// <summary>The newest jobs of these groups, archived or not, newest first.</summary>
    /// <param name="filter">Null for all jobs.</param>
    public IReadOnlyList<JobSummary> Newest(IEnumerable<int> groups, int count, JobFilter? filter = null)
    {
        Invariant.Holds(count <= ArchiveIndex.ListedMax);
        // Stamps never go back within a group, so its jobs are ordered by submission.
        var heads = new SortedMap<(WallTime, JobId), IEnumerator<JobSummary>>();
        foreach (var group in groups)
        {
            if (!_groups.TryGetValue(group, out var state)) continue;
            var wanted = state.Jobs.Reverse().Select(job => job.Value).Where(job => job.Parent is null)
                .Where(job => filter?.Matches(job.Spec.Name, job.ShownState, job.Owner) ?? true);
            Advance(wanted.Select(job => job.ToSummary()).GetEnumerator());
            if (state.Archive is { } archive) Advance(archive.NewestFirst.GetEnumerator());
        }

        var newest = new List<JobSummary>();
        while (newest.Count < count && heads.Remove(heads.KeyMax, out var head))
        {
            if (filter?.Matches(head.Current) ?? true) newest.Add(head.Current);
            Advance(head);
        }

        return newest;

        void Advance(IEnumerator<JobSummary> jobs)
        {
            if (jobs.MoveNext()) heads.Add((jobs.Current.Submitted, jobs.Current.Id), jobs);
        }
    }

    /// <summary>When the last job of these groups ended that is too old for <see cref="Newest"/>; null if
    /// there is none.</summary>
    public WallTime? UnlistedUntil(IEnumerable<int> groups) =>
        groups.Select(group => ArchiveOf(group)?.UnlistedUntil).Max();

    /// <summary>Applies a committed entry of the group. An old op is a duplicate.</summary>
    /// <param name="op">The entry's op. Ops without a command are skipped.</param>
    public JobVerdict Apply(int group, long op, WallTime stamp, JobCommand command)
    {
        Invariant.Holds(group >= 0);
        Invariant.Holds(op >= 1);
        if (!_groups.TryGetValue(group, out var state)) _groups.Add(group, state = NewGroup(group));
        if (op <= state.AppliedOp) return JobVerdict.Duplicate;
        state.AppliedOp = op;
        var entry = new GroupEntry(state, op, stamp);
        return command switch
        {
            JobCommand.JobCreated created => _admission.OnJobCreated(created, entry),
            JobCommand.SlotAssigned assigned => SlotTransitions.OnSlotAssigned(assigned, entry),
            JobCommand.SlotWaiting waiting => SlotTransitions.OnSlotWaiting(waiting, entry),
            JobCommand.SlotMoved moved => SlotTransitions.OnSlotMoved(moved, entry),
            JobCommand.SlotStarting starting => SlotTransitions.OnSlotStarting(starting, entry),
            JobCommand.SlotReleased released => _slots.OnSlotReleased(released, entry),
            JobCommand.SlotReported reported => _slots.OnSlotReported(reported, entry),
            JobCommand.SlotSaved saved => LostSlots.OnSlotSaved(saved, entry),
            JobCommand.SlotLost lost => LostSlots.OnSlotLost(lost, entry),
            JobCommand.RetryCounted counted => RunningSlots.OnRetryCounted(counted, entry),
            JobCommand.BudgetShare share => BudgetShares.OnBudgetShare(share, entry),
            JobCommand.CancelRequested cancel => _completion.OnCancelRequested(cancel, entry),
            JobCommand.DeadlineReached deadline => _completion.OnDeadlineReached(deadline, entry),
            JobCommand.JobUnplaceable unplaceable => _completion.OnJobUnplaceable(unplaceable, entry),
            JobCommand.JobHeld held => _holds.OnJobHeld(held, entry),
            JobCommand.JobResumed resumed => JobHolds.OnJobResumed(resumed, entry),
            JobCommand.OnceStarted started => _admission.OnOnceStarted(started, entry),
            JobCommand.JobRefused refused => JobAdmission.OnJobRefused(refused, entry),
            JobCommand.JobWithdrawn withdrawn => _admission.OnJobWithdrawn(withdrawn, entry),
            JobCommand.KeysExpired expired => JobAdmission.OnKeysExpired(expired, entry),
            JobCommand.JobsExpired limits => Archive.OnJobsExpired(limits, entry),
            JobCommand.JobsArchived archived => JobArchive.OnJobsArchived(archived, entry),
            JobCommand.JobJudged judged => state.StoreVerdict(judged),
            JobCommand.VersionRaised raised => state.RaiseVersion(raised.Minor),
            _ => throw new UnreachableException($"unhandled {command}"),
        };
    }

    /// <summary>The encoded state of a group; empty before its first entry.</summary>
    public byte[] Encode(int group) => Freeze(group)();

    /// <inheritdoc cref="GroupSnapshots.Freeze"/>
    public Func<byte[]> Freeze(int group) =>
        _groups.TryGetValue(group, out var state) ? _snapshots.Freeze(state) : () => [];

    /// <summary>Replaces a group with one from <see cref="Encode"/>. If the bytes are invalid, nothing
    /// changes and the fault says why.</summary>
    public bool TryRestore(int group, ReadOnlySpan<byte> bytes, out string fault)
    {
        fault = "";
        var state = NewGroup(group);
        if (!bytes.IsEmpty && !_snapshots.TryRead(bytes, state, out fault)) return false;

        if (_groups.Remove(group, out var replaced))
            foreach (var job in replaced.Jobs.Values) _totals.Replace(job, null);
        if (bytes.IsEmpty) return true;
        _groups.Add(group, state);
        state.OnRestored();
        Invariant.Holds(LiveCount + _groups.Values.Sum(other => other.Ended.Count) == Count);
        return true;
    }

    /// <summary>Throws if the ledger is inconsistent.</summary>
    public void CheckInvariants()
    {
        var ended = 0;
        var live = new List<LedgerJob>();
        foreach (var group in _groups.Values)
        {
            GroupInvariants.Check(group);
            ended += group.Ended.Count;
            foreach (var job in group.Jobs.Values)
                if (!job.IsEnded) live.Add(job);
        }

        Invariant.Holds(Count == _groups.Values.Sum(group => group.Jobs.Count));
        Invariant.Holds(LiveCount + ended == Count);
        Invariant.Holds(LiveBytes == live.Sum(job => job.Bytes));
        Invariant.Holds(LiveFiles.SequenceEqual(live.SelectMany(job => job.Stored.Files).Distinct().Order()));
    }

    private LedgerGroup NewGroup(int number) => new(number, _limits, _totals);
}

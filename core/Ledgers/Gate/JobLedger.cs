using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Files;
using Hyperscale.Det.Idempotency;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Ledgers.Gate;

/// <summary>The jobs of a gate's ledger groups, built from committed entries.</summary>
/// <remarks>Only <see cref="Apply"/> changes it. At most one datacenter has a slot, under an epoch. A slot
/// moves only if its datacenter refused it or was never told to start it. A slot's outcome is set once. The
/// entry that completes a job also ends it, so the order of the log decides races, and an ended job never
/// changes its state. A key makes at most one job; the entry that creates the job decides whether the key is
/// free.</remarks>
/// <param name="endedPerGroupMax">How many ended jobs a group without an archive keeps; the oldest are
/// dropped first. The limit is per group, because replicas of one group need not share the others.</param>
/// <param name="endedBytesPerGroupMax">Size limit for a group's ended jobs; the newest is always
/// kept.</param>
[Fingerprinted]
public sealed partial class JobLedger(
    int endedPerGroupMax, long endedBytesPerGroupMax = JobLedger.EndedBytesPerGroupDefault)
{
    /// <summary>64 MiB.</summary>
    public const long EndedBytesPerGroupDefault = 64 * 1024 * 1024;

    private const string Unplaced = "waiting for datacenters";

    private readonly SortedMap<int, GroupState> _groups = [];

    // How many workflows of open jobs use each file.
    [NotInFingerprint("follows from _groups")]
    private readonly SortedMap<FileId, int> _liveFiles = [];
    private readonly SharedValues<JobTerms> _terms = new();
    private readonly SharedValues<string> _texts = new();

    /// <summary>For decoding the entries of this ledger.</summary>
    public SpecCache Specs { get; } = new();

    [field: NotInFingerprint("follows from _groups")]
    public int Count { get; private set; }

    [field: NotInFingerprint("follows from _groups")]
    public int LiveCount { get; private set; }

    /// <summary>Bytes of all open jobs: their specs and outcomes.</summary>
    [field: NotInFingerprint("follows from _groups")]
    public long LiveBytes { get; private set; }

    /// <summary>Open jobs, by id.</summary>
    public IEnumerable<LedgerJob> Live => All.Where(job => !job.IsEnded);

    /// <summary>The files of open jobs.</summary>
    public IEnumerable<FileId> LiveFiles => _liveFiles.Keys;

    /// <summary>All jobs in memory, by id.</summary>
    public IEnumerable<LedgerJob> All => _groups.Values.SelectMany(group => group.Jobs.Values);

    /// <summary>How many outcomes came after the end of their job.</summary>
    public long LateOutcomes => _groups.Values.Sum(group => group.LateOutcomes);

    /// <summary>All jobs of a group, by id.</summary>
    public IEnumerable<LedgerJob> In(int group) =>
        _groups.TryGetValue(group, out var state) ? state.Jobs.Values : [];

    public bool TryGet(JobId job, [NotNullWhen(true)] out LedgerJob? found)
    {
        found = null;
        return _groups.TryGetValue(job.Group, out var group) && group.Jobs.TryGetValue(job, out found);
    }

    /// <summary>The newest applied op of the group; 0 before the first.</summary>
    public long AppliedOp(int group) => _groups.GetValueOrDefault(group)?.AppliedOp ?? 0;

    /// <summary>Applies a committed entry of the group. An old op is a duplicate.</summary>
    /// <param name="op">The entry's op. Ops without a command are skipped.</param>
    public JobVerdict Apply(int group, long op, WallTime stamp, JobCommand command)
    {
        Invariant.Holds(group >= 0);
        Invariant.Holds(op >= 1);
        if (!_groups.TryGetValue(group, out var state)) _groups.Add(group, state = new GroupState());
        if (op <= state.AppliedOp) return JobVerdict.Duplicate;
        state.AppliedOp = op;
        var entry = new Position(group, op, stamp);
        return command switch
        {
            JobCommand.JobCreated created => OnJobCreated(created, entry),
            JobCommand.SlotAssigned assigned => OnSlotAssigned(assigned, entry),
            JobCommand.SlotWaiting waiting => OnSlotWaiting(waiting, entry),
            JobCommand.SlotMoved moved => OnSlotMoved(moved, entry),
            JobCommand.SlotStarting starting => OnSlotStarting(starting, entry),
            JobCommand.SlotReleased released => OnSlotReleased(released, entry),
            JobCommand.SlotReported reported => OnSlotReported(reported, entry),
            JobCommand.RetryCounted counted => OnRetryCounted(counted, entry),
            JobCommand.BudgetShare share => OnBudgetShare(share, entry),
            JobCommand.CancelRequested cancel => OnCancelRequested(cancel, entry),
            JobCommand.DeadlineReached deadline => OnDeadlineReached(deadline, entry),
            JobCommand.JobUnplaceable unplaceable => OnJobUnplaceable(unplaceable, entry),
            JobCommand.JobHeld held => OnJobHeld(held, entry),
            JobCommand.JobResumed resumed => OnJobResumed(resumed, entry),
            JobCommand.OnceStarted started => OnOnceStarted(started, entry),
            JobCommand.JobRefused refused => OnJobRefused(refused, entry),
            JobCommand.JobWithdrawn withdrawn => OnJobWithdrawn(withdrawn, entry),
            JobCommand.KeysExpired expired => OnKeysExpired(expired, entry),
            JobCommand.JobsExpired limits => OnJobsExpired(limits, entry),
            JobCommand.JobsArchived archived => OnJobsArchived(archived, entry),
            _ => throw new UnreachableException($"unhandled {command}"),
        };
    }

    private JobVerdict OnJobCreated(JobCommand.JobCreated created, Position entry)
    {
        var count = created.Spec.Datacenters.Count;
        if (count is < 1 or > JobLimits.DatacentersMax) return JobVerdict.Conflict;
        if (!AreDistinct(created.Datacenters, count)) return JobVerdict.Conflict;

        var id = new JobId(entry.Group, entry.Op);
        if (created.Reserved is { } reserved
            && VerdictOf(_groups[entry.Group].Keys.Reserve(reserved, id, entry.Stamp)) is { } fault)
            return fault;
        var spec = created.Stored ?? Specs.Store(created.Spec);
        var terms = _terms.Of(created.Terms);
        var slots = new LedgerSlot[count];
        for (var slot = 0; slot < count; slot++)
        {
            slots[slot] = LedgerSlot.Fresh(slot, entry.Stamp, created.EvenShare);
            if (slot < created.Datacenters.Count && created.Spec.Before is null)
                slots[slot] = slots[slot].For(_texts.Of(created.Datacenters[slot]), epoch: 1, entry.Stamp);
        }

        var once = LedgerOnce.Of(created.Spec);
        Put(new LedgerJob(
            id, spec, entry.Stamp, JobState.Accepted, once?.Before is null ? Unplaced : BeforeRuns, null,
            null, entry.Op, spec.Bytes.Length + LedgerJob.BytesOf(once), slots, created.Reserved?.Key, terms)
        { Since = entry.Stamp, Owner = created.Owner is { } owner ? _texts.Of(owner) : null, Once = once });
        // Its before steps may run from now on, so the job can no longer be withdrawn.
        if (once?.Before is not null && created.Reserved is { Key: var key })
            _groups[entry.Group].Keys.Commit(new IdempotencyCommittedEvent(key, id), entry.Stamp);
        return JobVerdict.Applied;
    }

    private static bool AreDistinct(IReadOnlyList<string> datacenters, int slots)
    {
        if (datacenters.Count > slots) return false;
        for (var i = 0; i < datacenters.Count; i++)
        {
            if (datacenters[i].Length == 0) return false;
            for (var other = 0; other < i; other++)
                if (datacenters[i] == datacenters[other]) return false;
        }

        return true;
    }

    private JobVerdict OnSlotAssigned(JobCommand.SlotAssigned assigned, Position entry)
    {
        var key = assigned.Slot;
        if (Locate(key, entry, out var job, out var slot) is { } fault) return fault;
        if (key.Epoch == slot.Epoch && slot.Stage == SlotStage.Unassigned) return JobVerdict.Stale;
        if (key.Epoch == slot.Epoch)
            return slot.Datacenter == assigned.Datacenter ? JobVerdict.Duplicate : JobVerdict.Conflict;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.IsCancelling) return JobVerdict.Cancelling;
        if (job.IsHeld || job.AwaitsBefore) return JobVerdict.Conflict;
        // The slot must be free first, or two datacenters could run it.
        if (key.Epoch != slot.Epoch + 1 || slot.Stage != SlotStage.Unassigned) return JobVerdict.Conflict;
        if (key.Epoch > JobLimits.EpochMax || assigned.Datacenter.Length == 0) return JobVerdict.Conflict;
        if (job.Slots.Any(other => other.Datacenter == assigned.Datacenter)) return JobVerdict.Conflict;

        Put(job.With(slot.For(assigned.Datacenter, key.Epoch, entry.Stamp), entry.Op));
        return JobVerdict.Applied;
    }

    private JobVerdict OnSlotStarting(JobCommand.SlotStarting starting, Position entry)
    {
        if (Locate(starting.Slot, entry, out var job, out var slot) is { } fault) return fault;
        if (starting.Slot.Epoch > slot.Epoch) return JobVerdict.Conflict;
        if (slot.Stage == SlotStage.Unassigned) return JobVerdict.Stale;
        if (slot.Stage != SlotStage.Assigned) return JobVerdict.Duplicate;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.IsCancelling) return JobVerdict.Cancelling;

        if (job.Once is { HasBegun: false } once) job = job.With(once with { HasBegun = true }, entry.Op);
        Put(job.With(slot.In(SlotStage.Starting, entry.Stamp), entry.Op)
            .In(JobState.Running, "running", entry.Stamp));
        // The datacenter holds the cores, so the client gets its answer now.
        if (job.Key is { } key)
            _groups[entry.Group].Keys.Commit(new IdempotencyCommittedEvent(key, job.Id), entry.Stamp);
        return JobVerdict.Applied;
    }

    private JobVerdict OnSlotReleased(JobCommand.SlotReleased released, Position entry)
    {
        if (Locate(released.Slot, entry, out var job, out var slot) is { } fault) return fault;
        if (released.Slot.Epoch > slot.Epoch) return JobVerdict.Conflict;
        if (slot.Stage == SlotStage.Unassigned) return JobVerdict.Duplicate;
        if (!slot.IsOpen) return JobVerdict.Conflict;
        if (job.IsEnded) return CloseLate(job, slot, entry);

        var refusal = new SlotRefusal(slot.Datacenter, JobLimits.Clip(released.Reason));
        var freed = slot.In(SlotStage.Unassigned, entry.Stamp) with
        {
            Datacenter = "",
            Refusals = [.. slot.Refusals.Where(old => old.Datacenter != slot.Datacenter), refusal],
        };
        Settle(job.With(freed, entry.Op), entry, isDeadlineReached: false);
        return JobVerdict.Applied;
    }

    private JobVerdict OnSlotReported(JobCommand.SlotReported reported, Position entry)
    {
        if (Locate(reported.Slot, entry, out var job, out var slot) is { } fault) return fault;
        if (reported.Slot.Epoch > slot.Epoch) return JobVerdict.Conflict;
        if (slot.Stage == SlotStage.Unassigned) return JobVerdict.Stale;
        if (!slot.IsOpen) return JobVerdict.Duplicate;
        slot = WithoutUnusedShare(job, slot, reported.Outcome.RetriesGranted);
        if (job.IsEnded && (IsMergedLate(job, reported.Outcome) || JoinsCancelled(job, reported)))
            return MergeLate(job, slot, reported.Outcome, entry);
        if (job.IsEnded)
        {
            _groups[entry.Group].LateOutcomes++;
            return CloseLate(job, slot, entry);
        }

        // A datacenter that was never told to start can only give the slot up.
        if (slot.Stage == SlotStage.Assigned && !job.IsCancelling) return JobVerdict.Conflict;

        Settle(WithOutcome(job, slot, reported.Outcome, entry), entry, isDeadlineReached: false);
        return JobVerdict.Applied;
    }

    private JobVerdict OnCancelRequested(JobCommand.CancelRequested cancel, Position entry)
    {
        if (!TryGet(cancel.Job, entry, out var job)) return JobVerdict.UnknownJob;
        if (job.CancelledAt is not null) return JobVerdict.Duplicate;
        if (job.IsEnded || job.Once?.Verdict is not null) return JobVerdict.Late;

        Settle(
            job.In(JobState.Cancelling, job.Reason, entry.Stamp) with
            {
                CancelledAt = entry.Stamp,
                IsHeld = false,
                Crossed = cancel.Crossed,
                ChangedOp = entry.Op,
            },
            entry, isDeadlineReached: false);
        if (job.Once?.Child is { } child) OnCancelRequested(new JobCommand.CancelRequested(child), entry);
        return JobVerdict.Applied;
    }

    private JobVerdict OnDeadlineReached(JobCommand.DeadlineReached deadline, Position entry)
    {
        if (!TryGet(deadline.Job, entry, out var job)) return JobVerdict.UnknownJob;
        if (job.IsEnded) return JobVerdict.Late;
        // A child has its own deadline.
        if (job.Once?.Child is not null) return JobVerdict.Conflict;

        Settle(job with { ChangedOp = entry.Op }, entry, isDeadlineReached: true);
        Invariant.Holds(!TryGet(job.Id, out var after) || after.IsEnded || after.AwaitsAfter);
        return JobVerdict.Applied;
    }

    private JobVerdict OnJobUnplaceable(JobCommand.JobUnplaceable unplaceable, Position entry)
    {
        if (!TryGet(unplaceable.Job, entry, out var job)) return JobVerdict.UnknownJob;
        if (job.IsEnded) return JobVerdict.Late;
        if (job.IsCancelling) return JobVerdict.Cancelling;
        if (job.Slots.Any(slot => slot.Stage > SlotStage.Assigned)) return JobVerdict.Conflict;
        if (job.Once?.Child is not null) return JobVerdict.Conflict;

        EndLoad(job, JobState.Failed, JobLimits.Clip(unplaceable.Reason), entry);
        return JobVerdict.Applied;
    }

    /// <summary>Finds the slot of a key; returns a verdict if the key is invalid or outdated. An entry is
    /// judged here and not by its proposer, because others may be committed before it.</summary>
    private JobVerdict? Locate(SlotKey key, Position entry, out LedgerJob job, out LedgerSlot slot)
    {
        slot = null!;
        if (!TryGet(key.Job, entry, out job!)) return JobVerdict.UnknownJob;
        if (job.Slot(key.Slot) is not { } found) return JobVerdict.UnknownSlot;
        slot = found;
        return key.Epoch < slot.Epoch ? JobVerdict.Stale : null;
    }

    // An entry can only change jobs of its own group, because the group's replicas may not have the others.
    private bool TryGet(JobId id, Position entry, [NotNullWhen(true)] out LedgerJob? job)
    {
        job = null;
        return id.Group == entry.Group && TryGet(id, out job);
    }

    private readonly record struct Position(int Group, long Op, WallTime Stamp);

    private sealed class GroupState
    {
        public long AppliedOp { get; set; }

        public long LateOutcomes { get; set; }

        /// <summary>All jobs of the group, in the order of their ids.</summary>
        public SortedMap<JobId, LedgerJob> Jobs { get; } = [];

        /// <summary>Ended jobs, in the order of their ends.</summary>
        public Queue<JobId> Ended { get; } = new();

        [field: NotInFingerprint("follows from Ended")]
        public long EndedBytes { get; set; }

        public KeyIndex Keys { get; set; } = new();

        public ArchiveIndex? Archive { get; set; }
    }
}

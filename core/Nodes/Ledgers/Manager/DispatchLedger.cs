using System.Diagnostics;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Ledgers.Manager;

/// <summary>What a datacenter has promised and done: reservations, starts, attempts and outcomes.</summary>
/// <remarks>Only committed entries change it, so equal logs give equal ledgers. At most one epoch of a slot
/// runs. An attempt belongs to one boot of one worker, and its outcome is set once. A refusal is final. So
/// nothing runs or counts twice, even if messages are lost, repeated or late.</remarks>
/// <param name="closedMax">How many released places are remembered; at least 1. They reveal late copies of
/// commands.</param>
[Fingerprinted]
public sealed partial class DispatchLedger(int closedMax = DispatchLedger.ClosedMaxDefault)
{
    public const int ClosedMaxDefault = 32_768;

    /// <summary>Limit for the outputs of a slot's workflows together, so that its outcome fits a frame. Each
    /// workflow gets an equal part.</summary>
    public const int SlotOutputBytesMax = 2 * 1024 * 1024;

    private readonly SortedMap<JobId, JobRecord> _jobs = [];
    private readonly SortedMap<SlotKey, SlotRecord> _slots = [];
    [NotInFingerprint("follows from _jobs")]
    private readonly SortedMap<long, (JobId Job, int Slot)> _closed = [];
    [NotInFingerprint("follows from _slots")]
    private readonly SortedMap<(WallTime, SlotKey), SlotRecord> _reserved = [];
    [NotInFingerprint("follows from _slots")]
    private readonly SortedMap<long, ReadyWorkflow> _ready = [];
    [NotInFingerprint("follows from _slots")]
    private readonly SortedMap<NodeId, WorkerLoad> _loads = [];
    [NotInFingerprint("a setting")]
    private readonly int _closedMax = closedMax;
    private ManagerIdempotencyLedger _keys = new();
    private long _sequence;

    /// <summary>All slots that are reserved, running, or ended and not yet forgotten.</summary>
    public IReadOnlyCollection<SlotRecord> Slots => _slots.Values;

    public int SlotCount => _slots.Count;

    /// <summary>Bytes of all slots: their specs and outcomes.</summary>
    [field: NotInFingerprint("follows from _slots")]
    public long Bytes { get; private set; }

    /// <summary>Jobs that were dispatched here, by key and by id; read-only.</summary>
    public ManagerIdempotencyLedger Keys => _keys;

    /// <summary>Reserved slots by the submission of their jobs.</summary>
    public IReadOnlyCollection<SlotRecord> Reserved => _reserved.Values;

    /// <summary>Workflows that wait for a core, longest wait first.</summary>
    public IReadOnlyCollection<ReadyWorkflow> Ready => _ready.Values;

    /// <summary>Workers with at least one live attempt.</summary>
    public IReadOnlyCollection<NodeId> LoadedWorkers => _loads.Keys;

    /// <summary>A slot that the ledger must have. Use <c>Find</c> for a key from a message.</summary>
    public SlotRecord this[SlotKey slot] => _slots[slot];

    /// <summary>The workflow of a live attempt. Use <c>Find</c> for a key from a message.</summary>
    public WorkflowRecord this[AttemptKey attempt] => Find(attempt) ?? throw new UnreachableException();

    public SlotRecord? Find(SlotKey slot) => _slots.GetValueOrDefault(slot);

    /// <summary>The workflow with this newest attempt; null if there is none.</summary>
    public WorkflowRecord? Find(AttemptKey attempt)
    {
        if (!_slots.TryGetValue(attempt.Slot, out var slot)) return null;
        if (attempt.Workflow < 0 || attempt.Workflow >= slot.Workflows.Count) return null;
        var workflow = slot.Workflows[attempt.Workflow];
        return workflow.Attempts > 0 && workflow.Attempts == attempt.Attempt ? workflow : null;
    }

    /// <summary>What the attempt runs. Its slot must be there.</summary>
    public WorkflowSpec SpecOf(AttemptKey attempt) => _slots[attempt.Slot].Spec.Workflows[attempt.Workflow];

    /// <summary>Whether the attempt runs on a worker.</summary>
    public bool IsLive(AttemptKey attempt) => Find(attempt) is { State: WorkflowState.Running };

    /// <summary>Live attempts of a worker, from any of its boots.</summary>
    public IReadOnlyCollection<AttemptKey> LiveOn(NodeId worker) =>
        _loads.TryGetValue(worker, out var load) ? load.Attempts : [];

    /// <summary>Cores of the worker's live attempts, from any of its boots.</summary>
    public int CoresOn(NodeId worker) => _loads.TryGetValue(worker, out var load) ? load.Cores : 0;

    /// <summary>The highest known fence of a job; lower than any real fence if none is known.</summary>
    public long FenceOf(JobId job) => _jobs.TryGetValue(job, out var record) ? record.Fence : long.MinValue;

    /// <summary>The gate that last commanded the job with its highest fence. The job must be known.</summary>
    public NodeId GateOf(JobId job) => _jobs[job].Gate;

    /// <summary>Why this epoch can never start; null if it is held or can still be reserved.</summary>
    public string? ClosedBecause(SlotKey slot)
    {
        if (_slots.ContainsKey(slot) || PlaceOf(slot) is not { } place) return null;
        if (slot.Epoch == place.NewestEpoch) return place.ClosedBecause;
        if (slot.Epoch < place.NewestEpoch) return $"the slot has a newer epoch: {place.NewestEpoch}";
        return place.EverStarted ? "an older epoch of the slot has started here" : null;
    }

    /// <summary>Applies one committed entry.</summary>
    /// <param name="stamp">The entry's stamp.</param>
    public DispatchVerdict Apply(WallTime stamp, DispatchCommand command)
    {
        var verdict = Dispatch(stamp, command);
        if (verdict == DispatchVerdict.Accepted) CheckAccepted(command);
        return verdict;
    }

    private DispatchVerdict Dispatch(WallTime stamp, DispatchCommand command) => command switch
    {
        DispatchCommand.SlotReserved reserved => OnSlotReserved(stamp, reserved),
        DispatchCommand.SlotRefused refused => OnSlotRefused(refused),
        DispatchCommand.SlotStarted started => OnSlotStarted(stamp, started),
        DispatchCommand.SlotCancelled cancelled => OnSlotCancelled(cancelled),
        DispatchCommand.ReservationExpired expired => OnReservationExpired(stamp, expired),
        DispatchCommand.SlotForgotten forgotten => OnSlotForgotten(stamp, forgotten),
        DispatchCommand.AttemptStarted started => OnAttemptStarted(stamp, started),
        DispatchCommand.AttemptSaved saved => OnAttemptSaved(stamp, saved),
        DispatchCommand.AttemptEnded ended => OnAttemptEnded(stamp, ended),
        DispatchCommand.BudgetShared shared => OnBudgetShared(shared),
        DispatchCommand.RetryGranted granted => OnRetryGranted(stamp, granted),
        DispatchCommand.RetryDenied denied => OnRetryDenied(denied),
        DispatchCommand.KeysExpired expired => OnKeysExpired(stamp, expired),
        _ => throw new UnreachableException($"unhandled {command}"),
    };

    private DispatchVerdict OnSlotReserved(WallTime stamp, DispatchCommand.SlotReserved reserved)
    {
        if (IsStale(reserved.Slot, reserved.Fence)) return DispatchVerdict.StaleFence;
        Raise(reserved.Slot, reserved.Fence, reserved.Gate);
        if (_slots.ContainsKey(reserved.Slot)) return DispatchVerdict.Duplicate;
        var place = PlaceOf(reserved.Slot);
        if (reserved.Slot.Epoch <= place?.NewestEpoch) return DispatchVerdict.Gone;
        if (place?.EverStarted == true) return DispatchVerdict.Occupied;
        if (WhyNotDispatched(stamp, reserved) is var (verdict, reason))
        {
            Close(reserved.Slot, reserved.Fence, reserved.Gate, reason);
            return verdict;
        }

        // A newer epoch replaces one that never started: the gate has given that one up, and its
        // cancellation may be lost.
        if (place?.Held is { } older) Drop(older);
        place ??= Open(reserved.Slot, reserved.Fence, reserved.Gate);
        _closed.Remove(place.ClosedSequence);
        place.ClosedSequence = 0;
        place.NewestEpoch = reserved.Slot.Epoch;
        place.ClosedBecause = "";
        place.Held = new SlotRecord(reserved.Slot, reserved.Spec, stamp, ++_sequence)
        {
            Submitted = reserved.Submitted,
            Budget = RetryBudgetState.Of(
                reserved.Slot.Job, reserved.Retries ?? RetryShare.None, reserved.Spec.Workflows.Count),
        };
        _slots.Add(reserved.Slot, place.Held);
        _reserved.Add(place.Held.Turn, place.Held);
        CountBytes(place.Held);
        return DispatchVerdict.Accepted;
    }

    private DispatchVerdict OnSlotRefused(DispatchCommand.SlotRefused refused)
    {
        if (IsStale(refused.Slot, refused.Fence)) return DispatchVerdict.StaleFence;
        Raise(refused.Slot, refused.Fence, refused.Gate);
        if (_slots.ContainsKey(refused.Slot)) return DispatchVerdict.Overtaken;
        return Close(refused.Slot, refused.Fence, refused.Gate, refused.Reason)
            ? DispatchVerdict.Accepted
            : DispatchVerdict.Duplicate;
    }

    private DispatchVerdict OnSlotStarted(WallTime stamp, DispatchCommand.SlotStarted started)
    {
        if (IsStale(started.Slot, started.Fence)) return DispatchVerdict.StaleFence;
        Raise(started.Slot, started.Fence, started.Gate);
        if (!_slots.TryGetValue(started.Slot, out var slot))
        {
            Close(started.Slot, started.Fence, started.Gate, UnknownSlots.Started);
            return DispatchVerdict.Gone;
        }

        if (slot.IsStarted) return DispatchVerdict.Duplicate;
        if (slot.Outcome is not null) return DispatchVerdict.Overtaken;

        _reserved.Remove(slot.Turn);
        slot.StartedAt = stamp;
        _jobs[slot.Key.Job].Places[slot.Key.Slot].EverStarted = true;
        _keys.Commit(started.Slot.Job, stamp);
        for (var i = 0; i < slot.Workflows.Count; i++)
            if (slot.Spec.Workflows[i].IsFirst) MakeReady(slot, i, stamp);
        return DispatchVerdict.Accepted;
    }

    private DispatchVerdict OnSlotCancelled(DispatchCommand.SlotCancelled cancelled)
    {
        if (IsStale(cancelled.Slot, cancelled.Fence)) return DispatchVerdict.StaleFence;
        Raise(cancelled.Slot, cancelled.Fence, cancelled.Gate);
        if (!_slots.TryGetValue(cancelled.Slot, out var slot))
        {
            Close(cancelled.Slot, cancelled.Fence, cancelled.Gate, UnknownSlots.Cancelled);
            return DispatchVerdict.Gone;
        }

        if (slot.CancelReason is not null || slot.Outcome is not null) return DispatchVerdict.Duplicate;

        _reserved.Remove(slot.Turn);
        slot.CancelReason = JobLimits.Clip(cancelled.Reason);
        slot.CancelCause = cancelled.Cause;
        foreach (var workflow in slot.Workflows)
        {
            if (workflow.State == WorkflowState.Retrying) Skip(workflow);
            if (workflow.State is not (WorkflowState.Waiting or WorkflowState.Ready)) continue;
            Skip(workflow);
        }

        Conclude(slot);
        CountBytes(slot);
        return DispatchVerdict.Accepted;
    }

    private DispatchVerdict OnReservationExpired(
        WallTime stamp, DispatchCommand.ReservationExpired expired)
    {
        if (!_slots.TryGetValue(expired.Slot, out var slot)) return DispatchVerdict.Unknown;
        if (!slot.IsReserved) return DispatchVerdict.Overtaken;
        Release(slot, "its reservation expired before it started", stamp);
        return DispatchVerdict.Accepted;
    }

    private DispatchVerdict OnSlotForgotten(WallTime stamp, DispatchCommand.SlotForgotten forgotten)
    {
        if (IsStale(forgotten.Slot, forgotten.Fence)) return DispatchVerdict.StaleFence;
        if (!_slots.TryGetValue(forgotten.Slot, out var slot)) return DispatchVerdict.Unknown;
        if (slot.Outcome is null) return DispatchVerdict.NotReady;
        Release(slot, "the gates have saved its result", stamp);
        return DispatchVerdict.Accepted;
    }

    // A lower fence comes from a gate that no longer leads the job's group, and may not know of its end.
    private bool IsStale(SlotKey slot, long fence) => fence < FenceOf(slot.Job);

    private void Raise(SlotKey slot, long fence, NodeId gate)
    {
        if (!_jobs.TryGetValue(slot.Job, out var job)) return;
        job.Fence = fence;
        job.Gate = gate;
    }

    private PlaceRecord? PlaceOf(SlotKey slot) =>
        _jobs.TryGetValue(slot.Job, out var job) ? job.Places.GetValueOrDefault(slot.Slot) : null;

    private PlaceRecord Open(SlotKey slot, long fence, NodeId gate)
    {
        if (!_jobs.TryGetValue(slot.Job, out var job))
            _jobs.Add(slot.Job, job = new JobRecord(fence, gate));
        var place = new PlaceRecord { NewestEpoch = slot.Epoch };
        job.Places.Add(slot.Slot, place);
        return place;
    }

    /// <summary>Closes an epoch that is not held; false if it is already closed.</summary>
    private bool Close(SlotKey slot, long fence, NodeId gate, string reason)
    {
        var place = PlaceOf(slot);
        if (slot.Epoch <= place?.NewestEpoch) return false;
        place ??= Open(slot, fence, gate);
        place.NewestEpoch = slot.Epoch;
        place.ClosedBecause = JobLimits.Clip(reason);
        if (place.Held is null && place.ClosedSequence == 0) Queue(slot, place);
        return true;
    }

    /// <summary>Releases a held slot and closes its epoch.</summary>
    private void Release(SlotRecord slot, string reason, WallTime stamp)
    {
        var place = _jobs[slot.Key.Job].Places[slot.Key.Slot];
        Invariant.Holds(place.Held == slot);
        Drop(slot);
        place.Held = null;
        if (place.NewestEpoch == slot.Key.Epoch) place.ClosedBecause = reason;
        Queue(slot.Key, place);
        LetGo(slot.Key.Job, reason, stamp);
    }

    private void CountBytes(SlotRecord slot)
    {
        var bytes = slot.Bytes;
        Bytes += bytes - slot.CountedBytes;
        slot.CountedBytes = bytes;
    }

    private void Drop(SlotRecord slot)
    {
        Bytes -= slot.CountedBytes;
        _slots.Remove(slot.Key);
        _reserved.Remove(slot.Turn);
    }

    private void Queue(SlotKey slot, PlaceRecord place)
    {
        place.ClosedSequence = ++_sequence;
        _closed.Add(place.ClosedSequence, (slot.Job, slot.Slot));
        if (_closed.Count <= _closedMax) return;
        var (sequence, oldest) = _closed.First();
        _closed.Remove(sequence);
        var job = _jobs[oldest.Job];
        job.Places.Remove(oldest.Slot);
        if (job.Places.Count == 0) _jobs.Remove(oldest.Job);
    }
}

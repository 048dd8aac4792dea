using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

// Decides when to store a snapshot of all groups, and what it contains.
public sealed partial class LedgerReplicas
{
    /// <summary>1 MiB. After a larger snapshot, the next one waits for as many bytes of records as that one
    /// had.</summary>
    public const long SnapshotBytesSmall = 1024 * 1024;

    /// <summary>64 MiB. A snapshot is due after this many bytes of records.</summary>
    public const long SnapshotEveryBytesMin = 64 * 1024 * 1024;

    /// <summary>512 MiB for the states of all groups in a snapshot.</summary>
    public const long SnapshotBytesMax = 512 * 1024 * 1024;

    /// <summary>1 GiB. With this many bytes of records since the last snapshot, nothing new is accepted. It
    /// is half of what a start can copy; the other half is for ending open work.</summary>
    public const long LogBytesMaxDefault = 1024 * 1024 * 1024;

    /// <summary>1 GiB. A snapshot also contains uncommitted entries.</summary>
    public const long SnapshotFileBytesMax = 2 * SnapshotBytesMax;

    /// <summary>256 KiB. A step that has encoded so much of a snapshot leaves the rest to later
    /// steps.</summary>
    public const int SnapshotStepBytesDefault = 256 * 1024;

    private const long RetryEveryRecords = 256;

    private static readonly Duration SnapshotStepEvery = Duration.FromMilliseconds(20);

    private long _snapshotLsn;
    private long _snapshotBytes;
    private long _bytesSinceSnapshot;
    private long _logBytes;
    private SnapshotDraft? _draft;
    private Instant _draftAt = Instant.Never;

    /// <summary>Whether a new snapshot is due. The log must have grown by this many records, or by more bytes
    /// than a segment, and by as many bytes as the last snapshot had. So the cost of snapshots stays
    /// proportional to the appended data. If the log is full, a snapshot is due whenever some jobs have
    /// ended.</summary>
    public bool IsSnapshotDue(long everyRecords)
    {
        if (_draft is not null) return false;
        if (IsLogFull) return AppendedLsn - _snapshotLsn >= Math.Min(everyRecords, RetryEveryRecords);
        if (_snapshotBytes > SnapshotBytesSmall && _bytesSinceSnapshot < _snapshotBytes) return false;
        return AppendedLsn - _snapshotLsn >= everyRecords || _bytesSinceSnapshot >= SnapshotEveryBytesMin;
    }

    /// <inheritdoc cref="LogBytesMaxDefault"/>
    public long LogBytesMax { get; init; } = LogBytesMaxDefault;

    /// <inheritdoc cref="SnapshotStepBytesDefault"/>
    public int SnapshotStepBytes { get; init; } = SnapshotStepBytesDefault;

    /// <summary>Whether the log is too long to accept anything new.</summary>
    public bool IsLogFull => _logBytes >= LogBytesMax;

    private ReplicaVerdict OnGroupCaptured(
        ReplicaInput.GroupCaptured captured, Instant now, Outbox<ReplicaEffect> outbox)
    {
        StepGroup(captured.Group, new VsrInput.StateCaptured(captured.Asked, captured.State), now, outbox);
        return ReplicaVerdict.Accepted;
    }

    private ReplicaVerdict OnStateCaptured(
        ReplicaInput.StateCaptured captured, Instant now, Outbox<ReplicaEffect> outbox)
    {
        Invariant.Holds(_draft is null);
        // If the state is too large, try again after the usual number of bytes.
        (_snapshotLsn, _bytesSinceSnapshot, _snapshotBytes) = (AppendedLsn, 0, SnapshotEveryBytesMin);
        _draft = new SnapshotDraft(AppendedLsn);
        foreach (var (group, replica) in _replicas) _draft.Add(replica, captured.States[group], History);
        ContinueSnapshot(_draft, now, outbox);
        return ReplicaVerdict.Accepted;
    }

    private void ContinueSnapshot(SnapshotDraft draft, Instant now, Outbox<ReplicaEffect> outbox)
    {
        (_draft, _draftAt) = (null, Instant.Never);
        if (draft.Continue(SnapshotStepBytes, _writer) is { } snapshot)
        {
            (_snapshotBytes, _logBytes) = (snapshot.Length, _bytesSinceSnapshot);
            outbox.Emit(new ReplicaEffect.Store(draft.Lsn, snapshot));
        }
        else if (draft.IsTooLarge) outbox.Emit(new ReplicaEffect.TellTooLarge(draft.StateBytes));
        else (_draft, _draftAt) = (draft, now + SnapshotStepEvery);
    }
}

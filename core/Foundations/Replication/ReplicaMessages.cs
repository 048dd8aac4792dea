using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>What a node tells its replicas.</summary>
public abstract record ReplicaInput
{
    private ReplicaInput() { }

    /// <summary>The first input: the newest snapshot (empty if there is none) and the records after
    /// it.</summary>
    /// <param name="NewLife">The incarnation to start after the disk lost data, higher than every earlier
    /// one. Given at every start of that incarnation; null in the first one.</param>
    public sealed record Recovered(
        long SnapshotLsn,
        ReadOnlyMemory<byte> Snapshot,
        IReadOnlyList<ReadOnlyMemory<byte>> Records,
        ulong Seed,
        long? NewLife) : ReplicaInput;

    /// <summary>The node proposes a command. The entry's stamp is at least
    /// <paramref name="Stamp"/>.</summary>
    public sealed record Proposed(int Group, ReadOnlyMemory<byte> Command, WallTime Stamp) : ReplicaInput;

    public sealed record Received(NodeId From, IReadOnlyList<GroupMessage> Messages) : ReplicaInput;

    /// <summary>All records up to this LSN are on disk.</summary>
    public sealed record Persisted(long Lsn) : ReplicaInput;

    /// <param name="IsDiskFull">Whether the sender's disk is full.</param>
    /// <param name="IsDraining">Whether the sender wants to lead nothing.</param>
    /// <param name="Lease">The term that the sender asks for.</param>
    public sealed record HeartbeatReceived(
        NodeId From, long Sequence, bool IsDiskFull = false, bool IsDraining = false,
        Duration Lease = default)
        : ReplicaInput;

    /// <param name="Following">The groups in which the sender followed this node when it answered.</param>
    public sealed record HeartbeatAnswered(
        NodeId From, long Sequence, IReadOnlyList<FollowedView> Following) : ReplicaInput;

    /// <summary>Membership takes a node for dead, or no longer does.</summary>
    public sealed record Suspected(NodeId Node, bool IsSuspect) : ReplicaInput;

    /// <summary>The connection to a node broke.</summary>
    public sealed record Disconnected(NodeId Node) : ReplicaInput;

    /// <summary>The node's disk became full, or has room again.</summary>
    public sealed record DiskSpaceChanged(bool IsFull) : ReplicaInput;

    /// <summary>The node wants to lead nothing, because it is about to stop; or it takes that back.</summary>
    public sealed record DrainChanged(bool IsDraining) : ReplicaInput;

    /// <summary>The node lets the next member lead the group, because another one can serve it
    /// better.</summary>
    public sealed record Resigned(int Group) : ReplicaInput;

    /// <summary>The state of a group, in answer to <see cref="ReplicaEffect.CaptureGroup"/>.</summary>
    public sealed record GroupCaptured(int Group, VsrEffect.CaptureState Asked, ReadOnlyMemory<byte> State)
        : ReplicaInput;

    /// <summary>The state of every group after all applied entries, for a snapshot.</summary>
    public sealed record StateCaptured(IReadOnlyDictionary<int, FrozenState> States) : ReplicaInput;

    public sealed record Tick : ReplicaInput;
}

/// <summary>What the replicas ask of their node, in order.</summary>
public abstract record ReplicaEffect
{
    private ReplicaEffect() { }

    /// <summary>Promises nothing, so it and its answer may leave at once.</summary>
    public sealed record SendHeartbeat(
        NodeId To, long Sequence, bool IsDiskFull, bool IsDraining, Duration Lease) : ReplicaEffect;

    public sealed record AnswerHeartbeat(
        NodeId To, long Sequence, IReadOnlyList<FollowedView> Following) : ReplicaEffect;

    /// <summary>Appends this record to the node's log.</summary>
    public sealed record Append(ReadOnlyMemory<byte> Record) : ReplicaEffect;

    /// <param name="AfterPersist">Whether it must wait until everything appended before it is on
    /// disk.</param>
    public sealed record Send(NodeId To, IReadOnlyList<GroupMessage> Messages, bool AfterPersist)
        : ReplicaEffect;

    /// <summary>Applies a committed entry to the ledger.</summary>
    public sealed record Apply(LogEntry Entry) : ReplicaEffect;

    /// <summary>Replaces the group's state in the ledger; empty for no state.</summary>
    public sealed record Restore(int Group, ReadOnlyMemory<byte> State) : ReplicaEffect;

    /// <summary>Asks for <see cref="ReplicaInput.GroupCaptured"/> before anything else is applied.</summary>
    public sealed record CaptureGroup(int Group, VsrEffect.CaptureState Asked) : ReplicaEffect;

    /// <summary>Stores a snapshot that covers all records up to <paramref name="Lsn"/>.</summary>
    public sealed record Store(long Lsn, ReadOnlyMemory<byte> Snapshot) : ReplicaEffect;

    /// <summary>No snapshot is stored, because the states have at least so many bytes.</summary>
    public sealed record TellTooLarge(long Bytes) : ReplicaEffect;

    /// <summary>The group works normally in this view. Its leader has everything that was committed in
    /// earlier views; a follower may still lack some of it.</summary>
    public sealed record ViewStarted(int Group, long View, bool IsPrimary) : ReplicaEffect;

    /// <summary>The group left this view. Proposals of this node may be lost.</summary>
    public sealed record ViewLeft(int Group, long View) : ReplicaEffect;
}

public enum ReplicaVerdict : byte
{
    Accepted,

    /// <summary>Another node leads the group.</summary>
    NotPrimary,

    /// <summary>This node does not keep the group.</summary>
    NotMember,

    /// <summary>Too many entries are not committed.</summary>
    Overloaded,

    /// <summary>Older than what is known.</summary>
    Stale,

    /// <summary>Answers nothing that was asked since the start.</summary>
    Unexpected,

    /// <summary>This build cannot read the log, so nothing was applied.</summary>
    Unreadable,
}

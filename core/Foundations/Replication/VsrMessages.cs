using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>Settings of a group's replicas.</summary>
/// <param name="Group">The ledger group.</param>
/// <param name="Replicas">All configured members. The primary of view v is number v modulo their
/// count.</param>
/// <param name="Self">Index of this replica.</param>
/// <param name="Resend">How long to wait for an answer before sending again. A random part of up to a quarter
/// is added.</param>
/// <param name="Escalation">How long a view change, or one part of a transfer, may take before this replica
/// asks for the next view. It doubles with every failed view, up to 8 times.</param>
/// <param name="CommitDelay">The longest time that a commit waits for a message with entries before it is
/// sent alone.</param>
/// <param name="KeptEntries">How many applied entries are kept for slow replicas.</param>
public sealed record VsrConfig(
    int Group,
    IReadOnlyList<NodeId> Replicas,
    int Self,
    Duration Resend,
    Duration Escalation,
    Duration CommitDelay,
    int KeptEntries)
{
    /// <summary>Applied entries of one group.</summary>
    public const int KeptEntriesMax = 1024;

    public ReplicaLimits Limits { get; init; } = ReplicaLimits.Default;

    /// <summary>Fewer than <see cref="KeptEntries"/> are kept if they have more bytes than this.</summary>
    public long KeptBytes { get; init; } = ReplicaLimits.Default.KeptBytes;

    /// <summary>A primary keeps so many times more while a backup lacks them. Otherwise a backup that fetches
    /// the state would be too far behind again when it has it.</summary>
    public int KeptTimesForSlow { get; init; } = 1;

    public int Quorum => (Replicas.Count / 2) + 1;

    public static VsrConfig Default(int group, IReadOnlyList<NodeId> replicas, int self) => new(
        group, replicas, self,
        Resend: Duration.FromMilliseconds(500),
        Escalation: Duration.FromMilliseconds(2500),
        CommitDelay: Duration.FromMilliseconds(25),
        KeptEntries: KeptEntriesMax);

    public int PrimaryOf(long view) => (int)(view % Replicas.Count);
}

/// <summary>What a node tells a replica.</summary>
public abstract record VsrInput
{
    private VsrInput() { }

    /// <summary>The first input: the content of the disk.</summary>
    /// <param name="Seed">For random waits and nonces.</param>
    /// <param name="NewLife">The incarnation to start after the disk lost data, higher than every earlier
    /// one. Given at every start of that incarnation; only the first time counts.</param>
    public sealed record Recovered(VsrDurable Durable, ulong Seed, long? NewLife) : VsrInput;

    /// <summary>The node proposes a command. The entry's stamp is at least
    /// <paramref name="Stamp"/>.</summary>
    public sealed record Proposed(ReadOnlyMemory<byte> Command, WallTime Stamp) : VsrInput;

    public sealed record Received(NodeId From, VsrMessage Message) : VsrInput;

    /// <summary>The first <paramref name="Count"/> records of <see cref="VsrEffect.Persist"/> are on
    /// disk.</summary>
    public sealed record Persisted(long Count) : VsrInput;

    /// <summary>A node is taken for dead, or no longer is.</summary>
    public sealed record Suspected(NodeId Node, bool IsSuspect) : VsrInput;

    /// <summary>The primary lets the next replica lead.</summary>
    public sealed record Resigned : VsrInput;

    /// <summary>A node recently reported the view in which it follows this one, and its last committed
    /// op.</summary>
    public sealed record Followed(NodeId Node, FollowedView Told) : VsrInput;

    /// <summary>The group's state at the position of the effect.</summary>
    public sealed record StateCaptured(VsrEffect.CaptureState Asked, ReadOnlyMemory<byte> State) : VsrInput;

    public sealed record Tick : VsrInput;
}

/// <summary>What a replica asks of its node, in order.</summary>
public abstract record VsrEffect
{
    private VsrEffect() { }

    public sealed record Persist(VsrRecord Record) : VsrEffect;

    /// <param name="AfterPersist">Whether it must wait until everything persisted before it is on
    /// disk.</param>
    public sealed record Send(NodeId To, VsrMessage Message, bool AfterPersist) : VsrEffect;

    /// <summary>Applies a committed entry to the ledger.</summary>
    public sealed record Apply(VsrEntry Entry) : VsrEffect;

    /// <summary>Replaces the group's state in the ledger; empty for no state.</summary>
    public sealed record Restore(ReadOnlyMemory<byte> State) : VsrEffect;

    /// <summary>Asks for <see cref="VsrInput.StateCaptured"/>. The node must capture the state before it
    /// carries out any later effect, so that it matches <paramref name="Position"/>.</summary>
    public sealed record CaptureState(NodeId For, LogPosition Position, WallTime Stamp) : VsrEffect;

    /// <summary>The replica works normally in this view, as primary or backup.</summary>
    public sealed record ViewStarted(long View, bool IsPrimary) : VsrEffect;

    /// <summary>The replica no longer works normally. Its proposals may be lost.</summary>
    public sealed record ViewLeft(long View) : VsrEffect;
}

public enum VsrVerdict : byte
{
    Accepted,

    /// <summary>Already known; answered again if it needs an answer.</summary>
    Duplicate,

    /// <summary>From an older view. The sender is told the newer one.</summary>
    StaleView,

    /// <summary>From an earlier incarnation of the sender.</summary>
    StaleIncarnation,

    /// <summary>The entries start after the end of this log.</summary>
    Gap,

    /// <summary>Only the primary of the view may do this.</summary>
    NotPrimary,

    /// <summary>Not possible in the replica's current state.</summary>
    NotNormal,

    /// <summary>Too many entries are not committed.</summary>
    Overloaded,

    /// <summary>The sender does not belong to the group.</summary>
    NotMember,

    /// <summary>Answers nothing that was asked.</summary>
    Unexpected,
}

public enum VsrStatus : byte
{
    Normal,
    ViewChange,

    /// <summary>It lacks the log of its view.</summary>
    CatchingUp,

    /// <summary>Its disk lost data. It does not take part until it has caught up.</summary>
    LostDisk,
}

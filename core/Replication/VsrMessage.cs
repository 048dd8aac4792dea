using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Replication;

/// <summary>Messages between the replicas of a group, with the names of "Viewstamped Replication
/// Revisited".</summary>
/// <param name="View">The sender's view, or the view the message is about.</param>
/// <param name="Incarnation">The sender's incarnation. It rises when its disk lost data.</param>
public abstract record VsrMessage(long View, long Incarnation)
{
    /// <summary>The incarnations of other replicas that the sender knows. Votes and answers to a recovery
    /// carry them.</summary>
    public IReadOnlyList<(int Replica, long Life)> Lives { get; init; } = [];

    /// <summary>The primary's entries after <paramref name="Previous"/>, and its last committed op.</summary>
    public sealed record Prepare(
        long View, long Incarnation, LogPosition Previous, long CommitOp, IReadOnlyList<VsrEntry> Entries)
        : VsrMessage(View, Incarnation);

    /// <summary>The sender has everything up to <paramref name="End"/> on disk, and has committed up to
    /// <paramref name="Committed"/>.</summary>
    public sealed record PrepareOk(long View, long Incarnation, LogPosition End, long Committed)
        : VsrMessage(View, Incarnation);

    /// <summary>The primary has committed up to this op. Sent if no other message says so.</summary>
    public sealed record Commit(long View, long Incarnation, long Op) : VsrMessage(View, Incarnation);

    /// <summary>The sender wants to leave this view.</summary>
    public sealed record ExitView(long View, long Incarnation) : VsrMessage(View, Incarnation);

    /// <summary>The sender joined the view. Its log after <paramref name="TailFrom"/>, which it has
    /// committed, is <paramref name="Tail"/>.</summary>
    public sealed record DoViewChange(
        long View, long Incarnation, long LastNormalView, LogPosition TailFrom, IReadOnlyList<VsrEntry> Tail)
        : VsrMessage(View, Incarnation)
    {
        public LogPosition End => Tail.Count == 0 ? TailFrom : new LogPosition(Tail[^1].Op, Tail[^1].Hash);
    }

    /// <summary>The view starts with this log. Everything up to <paramref name="TailFrom"/> is
    /// committed.</summary>
    public sealed record StartView(
        long View, long Incarnation, LogPosition TailFrom, IReadOnlyList<VsrEntry> Tail)
        : VsrMessage(View, Incarnation)
    {
        public LogPosition End => Tail.Count == 0 ? TailFrom : new LogPosition(Tail[^1].Op, Tail[^1].Hash);
    }

    /// <summary>Tells the receiver about a newer view.</summary>
    public sealed record NewerView(long View, long Incarnation) : VsrMessage(View, Incarnation);

    /// <summary>The receiver's message came from an earlier incarnation than <paramref name="Known"/>. It is
    /// ignored until it has a later one.</summary>
    public sealed record LaterLife(long View, long Incarnation, long Known) : VsrMessage(View, Incarnation);

    /// <summary>Asks for the log of this view after <paramref name="From"/>, in parts.</summary>
    /// <param name="Part">0, then one more than the last part received.</param>
    public sealed record GetState(long View, long Incarnation, LogPosition From, int Part)
        : VsrMessage(View, Incarnation);

    /// <summary>A part of a log: entries after <paramref name="Previous"/>. If the log no longer has them, a
    /// piece of the state at <paramref name="Previous"/> comes first.</summary>
    /// <param name="LastNormalView">The last view in which the sender's log was complete.</param>
    /// <param name="CommitOp">The sender's last committed op.</param>
    /// <param name="Piece">A piece of the state; null if entries are enough.</param>
    /// <param name="IsLast">Whether this part completes the log.</param>
    /// <param name="Asker">Incarnation of the receiver when it asked.</param>
    /// <param name="HasMorePieces">Whether the state goes on after this piece.</param>
    public sealed record NewState(
        long View,
        long Incarnation,
        int Part,
        long LastNormalView,
        long CommitOp,
        LogPosition Previous,
        WallTime PreviousStamp,
        ReadOnlyMemory<byte>? Piece,
        IReadOnlyList<VsrEntry> Entries,
        bool IsLast,
        long Asker = 0,
        bool HasMorePieces = false)
        : VsrMessage(View, Incarnation);

    /// <summary>The sender's disk lost data. It has a new incarnation now.</summary>
    public sealed record Recovery(long View, long Incarnation, ulong Nonce) : VsrMessage(View, Incarnation);

    /// <summary>Answers a recovery. The sender no longer counts the receiver's earlier
    /// incarnations.</summary>
    public sealed record RecoveryResponse(
        long View, long Incarnation, ulong Nonce, long Recovered, bool IsPrimary)
        : VsrMessage(View, Incarnation);
}

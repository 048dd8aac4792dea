using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>Messages between the replicas of a group, with the names of "Viewstamped Replication
/// Revisited".</summary>
/// <param name="View">The sender's view, or the view the message is about.</param>
/// <param name="Incarnation">The sender's incarnation. It rises when its disk lost data.</param>
[Encoded(typeof(VsrKind))]
public abstract partial record VsrMessage(
    [Field(2)] long View,
    [Field(3, Max = VsrFields.NumberMax)] long Incarnation)
{
    /// <summary>The incarnations of other replicas that the sender knows. Votes and answers to a recovery
    /// carry them.</summary>
    [Field(14, CountMax = VsrFields.LivesMax, Codec = typeof(VsrFields), After = 3)]
    public IReadOnlyList<(int Replica, long Life)> Lives { get; init; } = [];

    /// <summary>The primary's entries after <paramref name="Previous"/>, and its last committed op.</summary>
    public sealed record Prepare(
        long View,
        long Incarnation,
        [Field(4)] LogPosition Previous,
        [Field(5, Max = VsrFields.NumberMax)] long CommitOp,
        [Field(7, CountMax = VsrFields.EntriesMax, After = 4)] IReadOnlyList<VsrEntry> Entries)
        : VsrMessage(View, Incarnation);

    /// <summary>The sender has everything up to <paramref name="End"/> on disk, and has committed up to
    /// <paramref name="Committed"/>.</summary>
    public sealed record PrepareOk(
        long View,
        long Incarnation,
        [Field(4)] LogPosition End,
        [Field(5, Max = VsrFields.NumberMax)] long Committed) : VsrMessage(View, Incarnation);

    /// <summary>The primary has committed up to this op. Sent if no other message says so.</summary>
    public sealed record Commit(
        long View,
        long Incarnation,
        [Field(5, Max = VsrFields.NumberMax)] long Op) : VsrMessage(View, Incarnation);

    /// <summary>The sender wants to leave this view.</summary>
    public sealed record ExitView(long View, long Incarnation) : VsrMessage(View, Incarnation);

    /// <summary>The sender joined the view. Its log after <paramref name="TailFrom"/>, which it has
    /// committed, is <paramref name="Tail"/>.</summary>
    public sealed record DoViewChange(
        long View,
        long Incarnation,
        [Field(6)] long LastNormalView,
        [Field(4)] LogPosition TailFrom,
        [Field(7, CountMax = VsrFields.EntriesMax, After = 4)] IReadOnlyList<VsrEntry> Tail)
        : VsrMessage(View, Incarnation)
    {
        public LogPosition End => Tail.Count == 0 ? TailFrom : new LogPosition(Tail[^1].Op, Tail[^1].Hash);
    }

    /// <summary>The view starts with this log. Everything up to <paramref name="TailFrom"/> is
    /// committed.</summary>
    public sealed record StartView(
        long View,
        long Incarnation,
        [Field(4)] LogPosition TailFrom,
        [Field(7, CountMax = VsrFields.EntriesMax, After = 4)] IReadOnlyList<VsrEntry> Tail)
        : VsrMessage(View, Incarnation)
    {
        public LogPosition End => Tail.Count == 0 ? TailFrom : new LogPosition(Tail[^1].Op, Tail[^1].Hash);
    }

    /// <summary>Tells the receiver about a newer view.</summary>
    public sealed record NewerView(long View, long Incarnation) : VsrMessage(View, Incarnation);

    /// <summary>The receiver's message came from an earlier incarnation than <paramref name="Known"/>. It is
    /// ignored until it has a later one.</summary>
    public sealed record LaterLife(
        long View,
        long Incarnation,
        [Field(5, Max = VsrFields.NumberMax)] long Known) : VsrMessage(View, Incarnation);

    /// <summary>Asks for the log of this view after <paramref name="From"/>, in parts.</summary>
    /// <param name="Part">0, then one more than the last part received.</param>
    public sealed record GetState(
        long View,
        long Incarnation,
        [Field(4)] LogPosition From,
        [Field(10)] int Part) : VsrMessage(View, Incarnation);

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
        [Field(10)] int Part,
        [Field(6)] long LastNormalView,
        [Field(5, Max = VsrFields.NumberMax)] long CommitOp,
        [Field(4)] LogPosition Previous,
        [Field(9, Min = long.MinValue)] WallTime PreviousStamp,
        [Field(8, Max = VsrFields.PieceBytesMax, After = 13)] ReadOnlyMemory<byte>? Piece,
        [Field(7, CountMax = VsrFields.EntriesMax, After = 4)] IReadOnlyList<VsrEntry> Entries,
        [Field(11)] bool IsLast,
        [Field(13)] long Asker = 0,
        [Field(15, Presence.Optional)] bool HasMorePieces = false) : VsrMessage(View, Incarnation);

    /// <summary>The sender's disk lost data. It has a new incarnation now.</summary>
    public sealed record Recovery(
        long View,
        long Incarnation,
        [Field(12)] ulong Nonce) : VsrMessage(View, Incarnation);

    /// <summary>Answers a recovery. The sender no longer counts the receiver's earlier
    /// incarnations.</summary>
    public sealed record RecoveryResponse(
        long View,
        long Incarnation,
        [Field(12, After = 4)] ulong Nonce,
        [Field(5, Max = VsrFields.NumberMax)] long Recovered,
        [Field(11)] bool IsPrimary) : VsrMessage(View, Incarnation);
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>A group's state and its position in the log.</summary>
internal sealed record StateAt(
    LogPosition Position,
    [field: NotInFingerprint("follows from Position")] WallTime Stamp,
    [field: NotInFingerprint("follows from Position")] ReadOnlyMemory<byte> Bytes);

/// <summary>A log that is being received.</summary>
internal sealed class Transfer(int source, LogPosition from)
{
    private readonly List<VsrEntry> _entries = [];
    [NotInFingerprint("follows from End and Part")]
    private readonly List<byte> _bytes = [];
    [NotInFingerprint("follows from End and Part")]
    private (LogPosition Position, WallTime Stamp)? _stateAt;
    [NotInFingerprint("follows from End and Part")]
    private bool _lacksPieces;

    public int Source { get; } = source;

    public LogPosition From { get; private set; } = from;

    public int Part { get; private set; }

    public IReadOnlyList<VsrEntry> Entries => _entries;

    public LogPosition End =>
        _entries.Count == 0 ? From : new LogPosition(_entries[^1].Op, _entries[^1].Hash);

    public StateAt? State =>
        _stateAt is { } at ? new StateAt(at.Position, at.Stamp, _bytes.ToArray()) : null;

    /// <summary>Takes the next part; false if it does not continue the earlier ones.</summary>
    public bool TryTake(VsrMessage.NewState state)
    {
        if (state.Piece is { } piece) return TryTakePiece(state, piece);
        // A source that has restarted no longer knows that it was sending a state.
        if (_lacksPieces || state.Previous != End || !End.IsFollowedBy(state.Entries)) return false;
        _entries.AddRange(state.Entries);
        Part++;
        return true;
    }

    private bool TryTakePiece(VsrMessage.NewState state, ReadOnlyMemory<byte> piece)
    {
        if (_entries.Count > 0 || state.Previous.Op < From.Op) return false;
        if (state.Entries.Count > 0) return false;
        if (Part == 0) _stateAt = (state.Previous, state.PreviousStamp);
        if (_stateAt is not { } at || at.Position != state.Previous) return false;
        _bytes.AddRange(piece.Span);
        (From, _lacksPieces) = (state.Previous, state.HasMorePieces);
        Part++;
        return true;
    }
}

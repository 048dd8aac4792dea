using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>An entry of a group's replicated log.</summary>
/// <param name="Op">Rises by one, from 1.</param>
/// <param name="View">The view of the primary that made the entry.</param>
/// <param name="Stamp">That primary's wall time; never falls within a log.</param>
/// <param name="Command">Empty in the first entry of a view.</param>
/// <param name="Hash">Hash over this entry and all before it. If it is equal in two logs, they are equal up
/// to this op.</param>
[Encoded]
public sealed partial record VsrEntry(
    [Field(1, Min = 1)] long Op,
    [Field(2)] long View,
    [Field(3, Min = long.MinValue)] WallTime Stamp,
    [Field(4, Max = VsrFields.CommandBytesMax)] ReadOnlyMemory<byte> Command,
    [Field(5)] ulong Hash)
{
    public bool IsNoop => Command.IsEmpty;

    /// <summary>Creates the entry after <paramref name="previous"/>.</summary>
    public static VsrEntry After(
        LogPosition previous, long view, WallTime stamp, ReadOnlyMemory<byte> command) =>
        new(previous.Op + 1, view, stamp, command, HashOf(previous, view, stamp, command));

    /// <summary>Whether the hash is correct and the entry follows <paramref name="previous"/>.</summary>
    public bool Follows(LogPosition previous) =>
        Op == previous.Op + 1 && Hash == HashOf(previous, View, Stamp, Command);

    private static ulong HashOf(
        LogPosition previous, long view, WallTime stamp, ReadOnlyMemory<byte> command)
    {
        var fingerprint = default(Fingerprint);
        fingerprint.Add(previous.Hash);
        fingerprint.Add(previous.Op + 1);
        fingerprint.Add(view);
        fingerprint.Add(stamp.UnixMilliseconds);
        fingerprint.Add(command.Span);
        return fingerprint.Value;
    }
}

/// <summary>A position in a log: an op and the hash up to it.</summary>
[Encoded]
public readonly partial record struct LogPosition([Field(1)] long Op, [Field(2)] ulong Hash)
{
    /// <summary>Before the first entry.</summary>
    public static readonly LogPosition Start = new(0, 0);

    /// <summary>Whether the entries continue a log from here, without a gap.</summary>
    internal bool IsFollowedBy(IReadOnlyList<VsrEntry> entries)
    {
        var last = this;
        foreach (var entry in entries)
        {
            if (!entry.Follows(last)) return false;
            last = new LogPosition(entry.Op, entry.Hash);
        }

        return true;
    }
}

/// <summary>A group's log in memory: the entries after <see cref="Base"/>. The state covers the earlier
/// ones.</summary>
public sealed class VsrLog
{
    private readonly List<VsrEntry> _entries = [];

    public VsrLog(LogPosition start, WallTime stamp)
    {
        Base = start;
        BaseStamp = stamp;
    }

    public LogPosition Base { get; private set; }

    /// <summary>Stamp of the entry at <see cref="Base"/>.</summary>
    [field: NotInFingerprint("the hash of Base covers it")]
    public WallTime BaseStamp { get; private set; }

    public long Op => Base.Op + _entries.Count;

    public LogPosition End => At(Op);

    public WallTime LastStamp => _entries.Count == 0 ? BaseStamp : _entries[^1].Stamp;

    /// <summary>View of the newest entry; 0 if there is none after the base.</summary>
    public long LastView => _entries.Count == 0 ? 0 : _entries[^1].View;

    public VsrEntry this[long op] => _entries[(int)(op - Base.Op - 1)];

    public LogPosition At(long op)
    {
        Invariant.Holds(op >= Base.Op && op <= Op);
        return op == Base.Op ? Base : new LogPosition(op, this[op].Hash);
    }

    /// <summary>Whether this log contains the position.</summary>
    public bool Holds(LogPosition position) =>
        position.Op >= Base.Op && position.Op <= Op && At(position.Op) == position;

    /// <summary>Appends a checked entry. The check is not repeated, because it costs more than everything
    /// else.</summary>
    public void Append(VsrEntry entry)
    {
        Invariant.Holds(entry.Op == Op + 1);
        Invariant.Holds(entry.Stamp >= LastStamp);
        _entries.Add(entry);
    }

    public void TruncateAfter(long op)
    {
        Invariant.Holds(op >= Base.Op && op <= Op);
        _entries.RemoveRange((int)(op - Base.Op), (int)(Op - op));
    }

    /// <summary>Drops the entries up to <paramref name="op"/>, which the state covers.</summary>
    public void TrimTo(long op)
    {
        Invariant.Holds(op >= Base.Op && op <= Op);
        if (op == Base.Op) return;
        var (position, stamp) = (At(op), this[op].Stamp);
        _entries.RemoveRange(0, (int)(op - Base.Op));
        Base = position;
        BaseStamp = stamp;
    }

    /// <summary>The entries after <paramref name="op"/> within both limits, but at least one.</summary>
    public IReadOnlyList<VsrEntry> After(long op, int countMax, int bytesMax)
    {
        var result = new List<VsrEntry>();
        var bytes = 0L;
        for (var next = op + 1; next <= Op && result.Count < countMax; next++)
        {
            bytes += this[next].Command.Length;
            if (result.Count > 0 && bytes > bytesMax) break;
            result.Add(this[next]);
        }

        return result;
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(Base.Op);
        fingerprint.Add(Base.Hash);
        fingerprint.Add(Op);
        fingerprint.Add(End.Hash);
    }
}

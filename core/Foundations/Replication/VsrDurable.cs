using System.Collections.Immutable;
using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>A change of a replica's stored data. All changes are replayed at a start.</summary>
[Encoded(typeof(VsrRecordKind))]
public abstract partial record VsrRecord
{
    private VsrRecord() { }

    public sealed record Appended(
        [Field(7, CountMax = VsrRecordFields.TailMax)] IReadOnlyList<VsrEntry> Entries) : VsrRecord;

    /// <summary>Joined a view. The log is still that of the last normal view.</summary>
    public sealed record ViewJoined([Field(2)] long View) : VsrRecord;

    /// <summary>Took the log of a view at once: replaced everything after <paramref name="From"/>. With
    /// <paramref name="State"/>, also replaced everything up to <paramref name="From"/>.</summary>
    public sealed record LogInstalled(
        [Field(2)] long View,
        [Field(4)] LogPosition From,
        [Field(5, Presence.Written, Min = long.MinValue)] WallTime FromStamp,
        [Field(6, Max = VsrRecordFields.StateBytesMax)] ReadOnlyMemory<byte>? State,
        [Field(7, CountMax = VsrRecordFields.TailMax)] IReadOnlyList<VsrEntry> Tail,
        [Field(3)] long Commit) : VsrRecord;

    /// <summary>Committed up to this op. It is only a hint; a lower value is safe.</summary>
    public sealed record Committed([Field(3)] long Op) : VsrRecord;

    /// <summary>A peer has this incarnation. Messages of earlier ones are ignored.</summary>
    public sealed record PeerIncarnation(
        [Field(8)] int Replica, [Field(3, After = 8)] long Incarnation) : VsrRecord;

    /// <summary>What the node knows of its cluster's identity. Only its first group has such records.
    /// </summary>
    public sealed record HistoryKnown([Field(12)] ClusterHistory History) : VsrRecord;

    /// <summary>This replica started anew after its disk lost data.</summary>
    /// <param name="Incarnation">The replica's incarnation, above every known one.</param>
    /// <param name="DiskLife">The incarnation of the disk.</param>
    public sealed partial record DiskLost(
        [Field(3)] long Incarnation, [Field(11, Presence.Written)] long DiskLife) : VsrRecord;
}

/// <summary>What a replica has on disk: the sum of its records.</summary>
public sealed class VsrDurable
{
    public long View { get; private set; }

    public long LastNormalView { get; private set; }

    public long Commit { get; private set; }

    public long Incarnation { get; private set; }

    /// <summary>The disk's incarnation for this replica; 0 in the first one.</summary>
    public long DiskLife { get; private set; }

    /// <summary>Whether the disk lost data that was not restored yet.</summary>
    public bool IsDiskLost { get; private set; }

    /// <summary>The group's state at the start of the log; empty before the first snapshot.</summary>
    public ReadOnlyMemory<byte> State { get; private set; }

    public VsrLog Log { get; private set; } = new(LogPosition.Start, new WallTime(0));

    public SortedMap<int, long> PeerIncarnations { get; } = [];

    /// <summary>Null unless this is the node's first group.</summary>
    public ClusterHistory? History { get; internal set; }

    public VsrDurable()
    {
    }

    /// <summary>From a snapshot: a state and the log after it.</summary>
    public VsrDurable(
        long view,
        long lastNormalView,
        long incarnation,
        long diskLife,
        bool isDiskLost,
        ReadOnlyMemory<byte> state,
        VsrLog log,
        ImmutableSortedDictionary<int, long> peerIncarnations)
    {
        View = view;
        LastNormalView = lastNormalView;
        Commit = log.Base.Op;
        Incarnation = incarnation;
        DiskLife = diskLife;
        IsDiskLost = isDiskLost;
        State = state;
        Log = log;
        foreach (var (replica, known) in peerIncarnations) PeerIncarnations[replica] = known;
    }

    /// <summary>Replays a record; false if it does not match the earlier ones.</summary>
    public bool TryReplay(VsrRecord record)
    {
        switch (record)
        {
            case VsrRecord.Appended appended:
                return TryAppend(appended.Entries);
            case VsrRecord.ViewJoined joined:
                if (joined.View < View) return false;
                View = joined.View;
                return true;
            case VsrRecord.LogInstalled installed:
                return TryInstall(installed);
            case VsrRecord.Committed committed:
                if (committed.Op < Commit || committed.Op > Log.Op) return false;
                Commit = committed.Op;
                return true;
            case VsrRecord.PeerIncarnation peer:
                PeerIncarnations[peer.Replica] = peer.Incarnation;
                return true;
            case VsrRecord.HistoryKnown known:
                History = known.History;
                return true;
            case VsrRecord.DiskLost lost:
                if (lost.Incarnation <= Incarnation) return false;
                Incarnation = lost.Incarnation;
                DiskLife = lost.DiskLife;
                IsDiskLost = true;
                return true;
            default:
                throw new UnreachableException($"unhandled {record}");
        }
    }

    private bool TryAppend(IReadOnlyList<VsrEntry> entries)
    {
        foreach (var entry in entries)
        {
            if (!entry.Follows(Log.End) || entry.Stamp < Log.LastStamp) return false;
            if (entry.View < Log.LastView) return false;
            Log.Append(entry);
        }

        return true;
    }

    private bool TryInstall(VsrRecord.LogInstalled installed)
    {
        if (installed.View < View || installed.View < LastNormalView) return false;
        if (installed.State is { } state)
        {
            if (installed.From.Op < Commit) return false;
            State = state;
            Log = new VsrLog(installed.From, installed.FromStamp);
        }
        else
        {
            if (!Log.Holds(installed.From)) return false;
            Log.TruncateAfter(installed.From.Op);
        }

        if (!TryAppend(installed.Tail)) return false;
        if (installed.Commit < Commit || installed.Commit > Log.Op) return false;
        View = installed.View;
        LastNormalView = installed.View;
        Commit = installed.Commit;
        IsDiskLost = false;
        return true;
    }
}

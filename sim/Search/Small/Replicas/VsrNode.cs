using System.Buffers.Binary;
using System.Collections.Immutable;
using Hyperscale.Det.Foundations.Replication;

namespace Hyperscale.Det.Sim.Search.Small.Replicas;

/// <summary>One machine, its disk and its ledger: the position it has applied up to. The small world and the
/// exhaustive search both run replicas on it.</summary>
internal sealed class VsrNode
{
    public VsrReplica? Replica { get; set; }

    /// <summary>The last snapshot; null without one.</summary>
    public VsrDurable? Base { get; set; }

    public List<VsrRecord> Disk { get; } = [];

    public List<VsrRecord> Unsynced { get; } = [];

    public List<(long After, VsrEffect.Send Send)> Held { get; } = [];

    /// <summary>The newest PrepareOk that left: view and op.</summary>
    public (long View, long Op) Promised { get; set; }

    /// <summary>The newest view for which a vote has left.</summary>
    public long VotedIn { get; set; }

    /// <summary>Whether it is on the other side of a partition.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>How many records of this process are on the disk.</summary>
    public long Synced { get; private set; }

    /// <summary>Of the disk; 0 in the first.</summary>
    public long Life { get; set; }

    public int Losses { get; set; }

    public LogPosition Applied { get; set; }

    public ReadOnlyMemory<byte> State()
    {
        var bytes = new byte[16];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, Applied.Op);
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(8), Applied.Hash);
        return bytes;
    }

    public void Restore(ReadOnlyMemory<byte> state) => Applied = state.IsEmpty
        ? LogPosition.Start
        : new LogPosition(
            BinaryPrimitives.ReadInt64LittleEndian(state.Span),
            BinaryPrimitives.ReadUInt64LittleEndian(state.Span[8..]));

    /// <summary>Ends the process. So many of its unsynced records have reached the disk.</summary>
    public void Crash(int kept)
    {
        Disk.AddRange(Unsynced.Take(kept));
        Unsynced.Clear();
        Held.Clear();
        (Replica, Synced) = (null, 0);
    }

    /// <summary>Keeps a message that must wait for the disk, and tells whether it must.</summary>
    public bool Hold(VsrEffect.Send send)
    {
        if (!send.AfterPersist || Unsynced.Count == 0) return false;
        Held.Add((Synced + Unsynced.Count, send));
        return true;
    }

    /// <summary>Writes the oldest unsynced records, and returns the messages that may leave now.</summary>
    public List<VsrEffect.Send> Sync(int count)
    {
        Disk.AddRange(Unsynced.Take(count));
        Unsynced.RemoveRange(0, count);
        Synced += count;
        List<VsrEffect.Send> free = [.. Held.TakeWhile(one => one.After <= Synced).Select(one => one.Send)];
        Held.RemoveRange(0, free.Count);
        return free;
    }

    /// <summary>Notes what a message that leaves promises.</summary>
    public void OnLeft(VsrMessage message)
    {
        if (message is VsrMessage.PrepareOk ok && (ok.View, ok.End.Op).CompareTo(Promised) > 0)
            Promised = (ok.View, ok.End.Op);
        if (message is VsrMessage.DoViewChange) VotedIn = Math.Max(VotedIn, message.View);
    }

    /// <summary>What a start reads. Null, with the record, if one does not fit those before it.</summary>
    public VsrDurable? Fold(out VsrRecord? misfit)
    {
        var durable = Base is null ? new VsrDurable() : CopyOf(Base);
        misfit = Disk.Find(record => !durable.TryReplay(record));
        return misfit is null ? durable : null;
    }

    // A fold must not touch what the next start reads.
    private static VsrDurable CopyOf(VsrDurable one)
    {
        var log = new VsrLog(one.Log.Base, one.Log.BaseStamp);
        foreach (var entry in one.Log.After(one.Log.Base.Op, int.MaxValue, int.MaxValue)) log.Append(entry);
        return new VsrDurable(
            one.View, one.LastNormalView, one.Incarnation, one.DiskLife, one.IsDiskLost, one.State, log,
            one.PeerIncarnations.ToImmutableSortedDictionary());
    }
}

using System.Buffers.Binary;
using System.Collections.Immutable;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Small.Replicas;

/// <summary>One machine, its disk and its ledger: the position it has applied up to.</summary>
internal sealed class VsrNode
{
    public VsrReplica? Replica { get; set; }

    public VsrDurable Base { get; set; } = new();

    public List<VsrRecord> Disk { get; } = [];

    public List<VsrRecord> Unsynced { get; } = [];

    public List<(long After, int To, VsrMessage Message)> Held { get; } = [];

    /// <summary>The newest PrepareOk that left: view and op.</summary>
    public (long View, long Op) Promised { get; set; }

    /// <summary>The newest view for which a vote has left.</summary>
    public long VotedIn { get; set; }

    /// <summary>Whether it is on the other side of a partition.</summary>
    public bool IsCutOff { get; set; }

    public long Issued { get; set; }

    public long Synced { get; set; }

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

    /// <summary>What a start reads; the fold must not touch what the next start reads.</summary>
    public VsrDurable Fold()
    {
        var log = new VsrLog(Base.Log.Base, Base.Log.BaseStamp);
        var tail = Base.Log.After(Base.Log.Base.Op, int.MaxValue, int.MaxValue);
        foreach (var entry in tail) log.Append(entry);
        var durable = new VsrDurable(
            Base.View, Base.LastNormalView, Base.Incarnation, Base.DiskLife, Base.IsDiskLost, Base.State,
            log,
            Base.PeerIncarnations.ToImmutableSortedDictionary());
        foreach (var record in Disk)
            if (!durable.TryReplay(record))
                throw new CheckFailedException(VsrTruth.KeepsPromises, $"{record} does not fit its disk");
        return durable;
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Replication;

/// <summary>Makes the log of a restored node from copies of the logs of a whole cluster.</summary>
/// <remarks>Of each group it takes the log that a view change among the copies would take. That log has every
/// entry that any copy has as committed. Each restored node must use the same copies. Nodes with newer data
/// must not take part, because the restored ones do not remember what they acknowledged later.</remarks>
public sealed class LedgerCopies
{
    private readonly SortedMap<int, VsrDurable> _newest = [];
    private readonly SortedKeys<int> _lost = [];

    /// <summary>The groups that have any data.</summary>
    public IReadOnlyCollection<int> Groups => _newest.Keys;

    public bool HasLostGroup => _lost.Any(IsLost);

    /// <summary>Whether the copies have the group only from nodes that had lost it.</summary>
    public bool IsLost(int group) => _lost.Contains(group) && !_newest.ContainsKey(group);

    /// <summary>Adds the copy of a node's log. False if it cannot be read.</summary>
    public bool TryAdd(ReadOnlyMemory<byte> snapshot, IEnumerable<ReadOnlyMemory<byte>> records)
    {
        if (Read(snapshot, records) is not { } replicas) return false;
        Add(replicas);
        return true;
    }

    /// <summary>Adds the replicas of a node's log.</summary>
    internal void Add(SortedMap<int, VsrDurable> replicas)
    {
        foreach (var (group, replica) in replicas)
        {
            // It has not learned again what its lost disk held.
            if (replica.IsDiskLost)
            {
                _lost.Add(group);
                continue;
            }

            if (!_newest.TryGetValue(group, out var best) || IsNewer(replica, best)) _newest[group] = replica;
        }
    }

    /// <summary>What a restored group will have: a state, and the entries after it.</summary>
    internal (ReadOnlyMemory<byte> State, IReadOnlyList<VsrEntry> Entries) GetLog(int group)
    {
        var replica = _newest[group];
        var log = replica.Log;
        var state = log.Base == LogPosition.Start ? default : replica.State;
        return (state, log.After(log.Base.Op, int.MaxValue, int.MaxValue));
    }

    /// <summary>Adds a command to the log of a group. The entry follows from the copies alone, so every
    /// restored node gets the same one.</summary>
    public void Append(int group, ReadOnlyMemory<byte> command)
    {
        var replica = _newest[group];
        replica.Log.Append(VsrEntry.After(replica.Log.End, replica.View, replica.Log.LastStamp, command));
    }

    /// <summary>The records of a manager's new log. It begins a new history, so that managers with newer data
    /// stay apart. Its views lie above any that gates and workers have seen.</summary>
    /// <param name="own">The manager's own mark.</param>
    public IEnumerable<ReadOnlyMemory<byte>> RecordsOfManager(ClusterHistory own)
    {
        const int viewsAhead = 4096;
        var history = own with { Gates = _newest[0].History?.Gates ?? [] };
        var writer = new FieldWriter();
        GroupRecord.Write(writer, new GroupRecord(0, new VsrRecord.HistoryKnown(history)));
        return RecordsOf([0], viewsAhead).Append(writer.ToArray());
    }

    /// <summary>The records of a new log that begins with these groups.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> RecordsOf(IEnumerable<int> groups, int viewsAhead = 1)
    {
        var writer = new FieldWriter();
        foreach (var group in groups)
        {
            if (!_newest.TryGetValue(group, out var replica)) continue;
            var log = replica.Log;
            writer.Clear();
            GroupRecord.Write(writer, new GroupRecord(group, new VsrRecord.LogInstalled(
                replica.View + viewsAhead,
                log.Base,
                log.BaseStamp,
                log.Base == LogPosition.Start ? null : replica.State,
                log.After(log.Base.Op, int.MaxValue, int.MaxValue),
                replica.Commit)));
            foreach (var piece in RecordPiece.Split(writer.ToArray())) yield return piece;
        }
    }

    /// <summary>The replicas of a node's log; null if a record does not match the earlier ones.</summary>
    internal static SortedMap<int, VsrDurable>? Read(
        ReadOnlyMemory<byte> snapshot, IEnumerable<ReadOnlyMemory<byte>> records)
    {
        if (ReplicaSnapshot.Decode(snapshot.Span) is not { } replicas) return null;
        var reader = new RecordReader();
        foreach (var bytes in records)
        {
            if (!reader.TryTake(bytes.Span, out var record)) return null;
            if (record is null) continue;
            if (!replicas.TryGetValue(record.Group, out var replica))
                replicas.Add(record.Group, replica = new VsrDurable());
            if (!replica.TryReplay(record.Record)) return null;
        }

        return replicas;
    }

    private static bool IsNewer(VsrDurable one, VsrDurable other) =>
        (one.LastNormalView, one.Log.Op).CompareTo((other.LastNormalView, other.Log.Op)) > 0;
}

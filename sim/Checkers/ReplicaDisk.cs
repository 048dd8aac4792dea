using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>What a node's disk surely has of each replica: the sum of its synced records.</summary>
internal sealed class ReplicaDisk
{
    private readonly SortedMap<int, VsrDurable> _groups;
    private readonly Queue<(long Lsn, GroupRecord Record)> _unsynced = new();
    private readonly RecordReader _reader = new();
    private readonly long _life;
    private readonly IReadOnlyDictionary<int, long>? _outdatedLives;
    private long _appended;

    /// <param name="outdatedLives">The lives of each group before an older disk came back.</param>
    public ReplicaDisk(RecoveredLog recovered, IReadOnlyDictionary<int, long>? outdatedLives = null)
    {
        _outdatedLives = outdatedLives;
        _groups = ReplicaSnapshot.Decode(recovered.Snapshot.Span) ?? [];
        _life = recovered.NewLife ?? 0;
        _appended = recovered.LastLsn;
        foreach (var record in recovered.Records)
            if (Read(record) is { } decoded) Fold(decoded);
    }

    public void Append(WalRecord record)
    {
        _appended++;
        if (Read(record) is { } decoded) _unsynced.Enqueue((_appended, decoded));
    }

    /// <summary>All records up to this LSN are on disk. Returns the groups whose log was replaced.</summary>
    public IReadOnlyCollection<int> Sync(long lsn)
    {
        var replaced = new SortedKeys<int>();
        while (_unsynced.TryPeek(out var next) && next.Lsn <= lsn)
        {
            Fold(_unsynced.Dequeue().Record);
            if (next.Record.Record is VsrRecord.LogInstalled) replaced.Add(next.Record.Group);
        }

        return replaced;
    }

    /// <summary>Whether the disk has everything that is committed up to a position.</summary>
    public bool Holds(int group, LogPosition position) =>
        _groups.TryGetValue(group, out var durable)
        && (durable.Log.Base.Op > position.Op || durable.Log.Holds(position));

    /// <summary>The replica as a start would find it; null while records wait for the disk.</summary>
    public VsrDurable? Settled(int group) => _unsynced.Count == 0 ? _groups.GetValueOrDefault(group) : null;

    /// <summary>Whether the disk has an entry at this op, with any content.</summary>
    public bool HasOp(int group, long op) =>
        _groups.TryGetValue(group, out var durable) && durable.Log.Op >= op;

    /// <summary>Whether the disk lost data of the group and has not restored it.</summary>
    public bool IsLost(int group) => !_groups.TryGetValue(group, out var durable)
        ? _life > 0 || _outdatedLives is not null
        : durable.IsDiskLost || durable.DiskLife != _life
            || durable.Incarnation <= _outdatedLives?.GetValueOrDefault(group);

    private GroupRecord? Read(WalRecord record) =>
        _reader.TryTake(record.Payload.Span, out var whole) ? whole : null;

    private void Fold(GroupRecord record)
    {
        if (!_groups.TryGetValue(record.Group, out var durable))
            _groups.Add(record.Group, durable = new VsrDurable());
        // Another checker handles invalid records.
        durable.TryReplay(record.Record);
    }
}

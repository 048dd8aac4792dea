using Hyperscale.Det.Durability;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Checkers;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>The log and the snapshot of a node. What is written outlives the process.</summary>
internal sealed class NodeDisk
{
    private readonly List<NodeEffect> _unsynced = [];
    private RecoveredLog _log = RecoveredLog.Nothing;

    public bool HasUnsynced => _unsynced.Count > 0;

    public int UnsyncedCount => _unsynced.Count;

    public long LastLsn => _log.LastLsn;

    /// <summary>What it surely has of the node's replica.</summary>
    public ReplicaDisk Replicas { get; private set; } = new(RecoveredLog.Nothing);

    /// <summary>What a start finds. Everything that was not synced is gone.</summary>
    public RecoveredLog Open()
    {
        _unsynced.Clear();
        Replicas = new ReplicaDisk(_log);
        return _log;
    }

    /// <param name="write">An append or a snapshot.</param>
    public void Write(NodeEffect write)
    {
        _unsynced.Add(write);
        if (write is NodeEffect.Append append) Replicas.Append(append.Record);
    }

    /// <summary>Makes the first writes durable. Returns the LSN of a snapshot among them, or null.</summary>
    public long? Sync(int count)
    {
        var before = _log.SnapshotLsn;
        foreach (var write in _unsynced.Take(count))
        {
            _log = write is NodeEffect.Snapshot snapshot
                ? _log with
                {
                    SnapshotLsn = snapshot.Lsn,
                    Snapshot = snapshot.State,
                    Records = [.. _log.Records.Skip((int)(snapshot.Lsn - _log.SnapshotLsn))],
                }
                : _log with { Records = [.. _log.Records, ((NodeEffect.Append)write).Record] };
        }

        _unsynced.RemoveRange(0, count);
        Replicas.Sync(LastLsn);
        return _log.SnapshotLsn > before ? _log.SnapshotLsn : null;
    }

    /// <summary>An empty disk takes its place, and the node knows that.</summary>
    public void Lose()
    {
        _unsynced.Clear();
        _log = RecoveredLog.Nothing with { Incarnation = _log.Incarnation + 1 };
    }
}

using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;

namespace Hyperscale.Det.Sim.Checkers.Specs;

/// <summary>Tells the replicas of one node when their records reach the disk.</summary>
/// <param name="replicas">By group; null if the node is no member.</param>
internal sealed class NodeSteps(ReplicaSteps?[] replicas)
{
    private readonly Queue<(long Lsn, GroupRecord Record)> _unwritten = new();
    private readonly Queue<(long Lsn, int Group)> _untold = new();
    private RecordReader _reader = new();
    private long _appended;
    private long _written;
    private long? _life;

    public ReplicaSteps? this[int group] => group < replicas.Length ? replicas[group] : null;

    public void OnStarted(RecoveredLog recovered)
    {
        var isChanged = recovered.LastLsn < _written || recovered.LastLsn > _appended
            || recovered.NewLife != _life;
        // A record may survive a crash although its write was never confirmed.
        if (!isChanged) OnWritten(recovered.LastLsn);
        _unwritten.Clear();
        _untold.Clear();
        _reader = new RecordReader();
        (_appended, _written, _life) = (recovered.LastLsn, recovered.LastLsn, recovered.NewLife);
        foreach (var replica in replicas) replica?.OnStarted(isChanged);
    }

    public void OnAppended(WalRecord appended)
    {
        _appended++;
        if (!_reader.TryTake(appended.Payload.Span, out var record) || record is null) return;
        _unwritten.Enqueue((_appended, record));
        this[record.Group]?.OnAppended(record.Record);
    }

    public void OnWritten(long lsn)
    {
        _written = lsn;
        while (_unwritten.TryPeek(out var next) && next.Lsn <= lsn)
        {
            var (group, record) = _unwritten.Dequeue().Record;
            this[group]?.OnWritten(record);
            _untold.Enqueue((next.Lsn, group));
        }
    }

    /// <summary>The node has learned that these records are written.</summary>
    public void OnTold(long lsn)
    {
        while (_untold.TryPeek(out var next) && next.Lsn <= lsn) this[_untold.Dequeue().Group]?.OnStepped();
    }
}

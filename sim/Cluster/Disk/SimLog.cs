using System.Numerics;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster.Disk;

/// <summary>A node's log on its simulated directory, with group commit as in the shell. Every sync takes
/// time.</summary>
/// <remarks>Records that were appended during a sync form the next batch. Commands take effect in order, a
/// sync at its end. A crash before that finds the bytes written but not safe.</remarks>
public sealed class SimLog(
    Scheduler scheduler,
    int node,
    int life,
    SimDirectory directory,
    DiskOptions options,
    ulong latencySeed,
    ISimLogOwner owner)
{
    private readonly Outbox<DiskCommand> _plan = new();
    private readonly List<WalRecord> _batch = [];
    private readonly Queue<Entry> _queue = new();
    private WriteAheadLog? _log;
    private IReadOnlyList<DiskCommand> _steps = [];
    private int _at;
    private long _syncs;
    private long _idleSince;
    private bool _isBusy;
    private bool _isFlushed;
    private bool _failsNext;
    private bool _isDead;

    /// <summary>Whether a sync is under way.</summary>
    public bool IsSyncing => _isBusy && !_isDead;

    public int Pending => _queue.Count;

    /// <summary>Since when it waits for free space; null if it does not.</summary>
    public Instant? ShortSince { get; private set; }

    /// <summary>Since when its disk has room; never while it is full.</summary>
    public Instant RoomSince { get; private set; } = Instant.Zero;

    /// <summary>Added to the time of every sync.</summary>
    public Duration Stall { get; set; } = Duration.Zero;

    /// <summary>While this says so, no sync returns.</summary>
    public Func<bool> Hangs { get; init; } = () => false;

    /// <summary>Whether the next write stores half of its bytes and fails.</summary>
    public bool FailsWrite { get; set; }

    /// <summary>Whether the sync under way makes a rename durable.</summary>
    public bool IsSyncingRename => IsSyncing && _at > 0 && _steps[_at - 1] is DiskCommand.Rename;

    /// <summary>Opens the directory. <see cref="ISimLogOwner.OnOpened"/> follows when the start's plan is
    /// complete. Returns the fault if the directory is refused.</summary>
    public WalFault? Open(DiskStart start)
    {
        var walOptions = WalOptions.Default with
        {
            SegmentBytes = options.SegmentBytes,
            BatchRecordsMax = options.BatchRecordsMax,
            SealAfter = options.SealAfter,
        };
        var opening = WriteAheadLog.Open(walOptions, start, directory.Read());
        if (opening.Fault is { } fault) return fault;
        _log = opening.Log;
        _steps = opening.Plan;
        _at = 0;
        _isBusy = true;
        Advance(() => owner.OnOpened(opening));
        return null;
    }

    public void Append(WalRecord record) => _queue.Enqueue(new Entry(record, 0, default));

    public void Snapshot(long lsn, ReadOnlyMemory<byte> state) => _queue.Enqueue(new Entry(null, lsn, state));

    /// <summary>Ends a batch of the host, so that appended records are written.</summary>
    public void Flush()
    {
        if (_queue.Count == 0) return;
        _isFlushed = true;
        if (!_isBusy) TakeWork();
    }

    /// <summary>The next sync fails.</summary>
    public void FailNext(bool fails) => _failsNext = fails;

    /// <summary>The process has ended: nothing more is written.</summary>
    public void Kill() => _isDead = true;

    internal void OnSynced(Action? then)
    {
        if (_isDead) return;
        if (Hangs())
        {
            scheduler.After(Duration.FromSeconds(1), new SyncDone(this, node, life, then));
            return;
        }

        var command = _steps[_at];
        if (_failsNext)
        {
            _isDead = true;
            if (command is DiskCommand.SyncFile file) directory.FailSync(file.Name);
            owner.OnDiskFailed(FaultFamily.DiskError);
            return;
        }

        directory.Execute(command);
        _at++;
        Advance(then);
    }

    internal void OnRoomDue()
    {
        if (!_isDead) Advance(null);
    }

    internal void OnSealDue(long since)
    {
        if (_isDead || _isBusy || since != _idleSince || !_log!.NeedsSeal) return;
        _plan.Clear();
        _log.Seal(_plan);
        Begin();
    }

    private void TakeWork()
    {
        _batch.Clear();
        while (_queue.TryPeek(out var head) && head.Record is not null)
        {
            _batch.Add(head.Record);
            _queue.Dequeue();
        }

        _plan.Clear();
        if (_batch.Count > 0)
        {
            _log!.Append(_batch, _plan);
        }
        else
        {
            var snapshot = _queue.Dequeue();
            _log!.Snapshot(snapshot.Lsn, snapshot.State, _plan);
        }

        // The part that the snapshot interrupted was flushed, too.
        _isFlushed = _queue.Count > 0;
        Begin();
    }

    private void Begin()
    {
        _steps = _plan.Effects;
        _at = 0;
        _isBusy = true;
        Advance(null);
    }

    /// <summary>Carries out commands up to the next sync.</summary>
    private void Advance(Action? then)
    {
        for (; _at < _steps.Count; _at++)
        {
            var command = _steps[_at];
            switch (command)
            {
                case DiskCommand.CreateFile create when directory.FreeBytes < create.Length:
                case DiskCommand.GrowFile grow when directory.FreeBytes < grow.Length:
                    WaitForRoom(then);
                    return;
                case DiskCommand.Write write when FailsWrite:
                    FailHalfWay(write);
                    return;
                case DiskCommand.SyncFile or DiskCommand.SyncDirectory:
                    var length = SyncTime();
                    scheduler.After(length, new SyncDone(this, node, life, then));
                    owner.OnSyncBegins(length);
                    return;
                case DiskCommand.AnnounceDurable durable when then is null:
                    owner.OnDurable(durable.Lsn);
                    break;
                case DiskCommand.AnnounceSnapshot snapshot:
                    owner.OnSnapshotDurable(snapshot.Lsn);
                    break;
                case DiskCommand.CreateFile or DiskCommand.GrowFile when ShortSince is not null:
                    directory.Execute(command);
                    (ShortSince, RoomSince) = (null, scheduler.Now);
                    owner.OnSpaceChanged(isFull: false);
                    break;
                default:
                    directory.Execute(command);
                    break;
            }

            if (_isDead) return;
        }

        _isBusy = false;
        if (then is not null) then();
        else GoOn();
    }

    private void GoOn()
    {
        if (_isFlushed && _queue.Count > 0) TakeWork();
        else if (_log!.HasOpenSnapshot) ContinueSnapshot();
        else ScheduleSeal();
    }

    private void ContinueSnapshot()
    {
        _plan.Clear();
        _log!.ContinueSnapshot(_plan);
        Begin();
    }

    /// <summary>The log stays busy until its owner learns of the error.</summary>
    private void FailHalfWay(DiskCommand.Write write)
    {
        // Most of a small frame is padding.
        var half = write.Bytes.Span.TrimEnd((byte)0).Length / 2;
        directory.Execute(write with { Bytes = write.Bytes[..half] });
        scheduler.After(options.SyncMin, new PlainEvent(node, (ulong)life, "a write fails", () =>
        {
            if (!_isDead) owner.OnDiskFailed(FaultFamily.WriteError);
        }));
    }

    /// <summary>Tries again every second. A start without room ends instead.</summary>
    private void WaitForRoom(Action? then)
    {
        if (then is not null)
        {
            _isDead = true;
            owner.OnNoRoomToStart();
            return;
        }

        scheduler.After(Duration.FromSeconds(1), new RoomDue(this, node, life));
        if (ShortSince is not null) return;
        (ShortSince, RoomSince) = (scheduler.Now, Instant.Never);
        owner.OnSpaceChanged(isFull: true);
    }

    private void ScheduleSeal()
    {
        _idleSince++;
        if (options.SealAfter > Duration.Zero && _log!.NeedsSeal)
            scheduler.After(options.SealAfter, new SealDue(this, node, life, _idleSince));
    }

    private Duration SyncTime()
    {
        var draw = Rng.Mix(latencySeed ^ (ulong)_syncs++);
        var doublings = Math.Min(BitOperations.TrailingZeroCount(draw), options.TailDoublings);
        var least = options.SyncMin.Nanoseconds;
        return new Duration(least + ((least * (long)(draw >> 48) >> 16) << doublings)) + Stall;
    }

    /// <summary>Either a record or a snapshot.</summary>
    private readonly record struct Entry(WalRecord? Record, long Lsn, ReadOnlyMemory<byte> State);

    internal sealed class SyncDone(SimLog log, int node, int life, Action? then) : SimEvent(node)
    {
        public override ulong Identity => (7UL << 60) | ((ulong)Lane << 32) | (uint)life;

        public override void Fire() => log.OnSynced(then);

        public override string ToString() => "a sync ends";
    }

    private sealed class RoomDue(SimLog log, int node, int life) : SimEvent(node)
    {
        public override ulong Identity => (7UL << 60) | ((ulong)Lane << 32) | (uint)life;

        public override void Fire() => log.OnRoomDue();

        public override string ToString() => "a full log looks for room";
    }

    private sealed class SealDue(SimLog log, int node, int life, long since) : SimEvent(node)
    {
        public override ulong Identity => (8UL << 60) | ((ulong)Lane << 32) | (uint)life;

        public override void Fire() => log.OnSealDue(since);

        public override string ToString() => "the log is idle";
    }
}

/// <summary>What a log reports to its process.</summary>
public interface ISimLogOwner
{
    CoverageBoard Coverage { get; }

    /// <summary>The start's plan is complete, so the node may answer.</summary>
    void OnOpened(WalOpening opening);

    void OnDurable(long lsn);

    void OnSnapshotDurable(long lsn);

    void OnSyncBegins(Duration length);

    /// <summary>The disk became full, or has room again.</summary>
    void OnSpaceChanged(bool isFull);

    /// <summary>The disk became full during the start.</summary>
    void OnNoRoomToStart();

    /// <summary>The disk failed, so the node must stop.</summary>
    void OnDiskFailed(FaultFamily family);
}

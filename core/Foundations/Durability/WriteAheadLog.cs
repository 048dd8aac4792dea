using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>An open log. Turns batches and snapshots into disk commands.</summary>
/// <remarks>Each call writes a plan into the outbox. Carry it out completely before the plan of the next
/// call. After a failed command, the process must end.</remarks>
[Fingerprinted]
public sealed partial class WriteAheadLog
{
    /// <summary>How many snapshots are kept, in case the newest is damaged.</summary>
    public const int SnapshotsKept = 2;

    [NotInFingerprint("a setting")]
    private readonly WalIdentity _identity;
    [NotInFingerprint("a setting")]
    private readonly WalOptions _options;
    private readonly DiskLife _life;
    private readonly List<SegmentExtent> _segments = [];
    private readonly List<long> _snapshots = [];
    private long _position;
    private long _sequence = 1;
    private uint _previousCrc;
    private bool _hasSpare;
    private bool _hasReserve;
    private bool _needsSeal;
    private OpenSnapshot? _open;

    internal WriteAheadLog(WalIdentity identity, WalOptions options, DiskLife life, long lastLsn)
    {
        options.CheckInvariants();
        _identity = identity;
        _options = options;
        _life = life;
        LastLsn = lastLsn;
    }

    /// <summary>LSN of the last planned record.</summary>
    public long LastLsn { get; private set; }

    /// <summary>Bytes of all segment files, without the spare one.</summary>
    public long SegmentBytes => _segments.Sum(segment => segment.Length);

    /// <summary>Whether damage to the last batch would look like a torn tail.</summary>
    public bool NeedsSeal => _needsSeal && _position + WalFrame.BlockBytes <= Active.Length;

    /// <summary>Whether a snapshot has pieces left. Call <see cref="ContinueSnapshot"/> while no records
    /// wait.</summary>
    public bool HasOpenSnapshot => _open is not null;

    private SegmentExtent Active => _segments[^1];

    /// <summary>Opens a data directory. The plan prepares it for appends.</summary>
    public static WalOpening Open(WalOptions options, DiskStart start, IReadOnlyList<DiskFile> files) =>
        WalRecovery.Open(options, start, files);

    /// <summary>Appends records in one or more frames. Each is durable before the next is written.</summary>
    public void Append(IReadOnlyList<WalRecord> records, Outbox<DiskCommand> outbox)
    {
        Invariant.Holds(records.Count > 0);
        var batch = records.ToArray();
        for (var start = 0; start < batch.Length;)
        {
            var count = BatchAt(batch, start);
            var frame = batch.AsSpan(start, count);
            if (_position + FrameBytes(frame) > Active.Length) Roll(FrameBytes(frame), outbox);
            WriteFrame(Active.Name, frame, outbox);
            outbox.Emit(new DiskCommand.SyncFile(Active.Name));
            outbox.Emit(new DiskCommand.AnnounceDurable(LastLsn));
            _needsSeal = true;
            start += count;
        }

        // A log that is never idle must complete its snapshot, too.
        if (HasOpenSnapshot) ContinueSnapshot(outbox);
    }

    /// <summary>Writes an empty frame after the last batch if there is room, so that later damage to the
    /// batch can be detected. Use it in idle moments, because it costs a block and a sync.</summary>
    public void Seal(Outbox<DiskCommand> outbox)
    {
        if (!NeedsSeal) return;
        WriteFrame(Active.Name, [], outbox);
        outbox.Emit(new DiskCommand.SyncFile(Active.Name));
        _needsSeal = false;
    }

    /// <summary>Begins to store the state that covers all records up to <paramref name="lsn"/>. A large one
    /// takes turns with the batches, so that they do not wait for all of it.</summary>
    public void Snapshot(long lsn, ReadOnlyMemory<byte> state, Outbox<DiskCommand> outbox)
    {
        while (HasOpenSnapshot) ContinueSnapshot(outbox);
        Invariant.Holds(lsn > 0);
        Invariant.Holds(lsn <= LastLsn);
        Invariant.Holds(_snapshots.Count == 0 || lsn >= _snapshots[^1]);
        if (_snapshots.Contains(lsn))
        {
            EndSnapshot(lsn, outbox);
            return;
        }

        var header = SnapshotFile.EncodeHeader(_identity, lsn, state.Span);
        outbox.Emit(new DiskCommand.CreateFile(WalFiles.SnapshotTemporary, header.Length));
        outbox.Emit(new DiskCommand.Write(WalFiles.SnapshotTemporary, 0, header));
        _open = new OpenSnapshot(lsn, header.Length, state);
        ContinueSnapshot(outbox);
    }

    /// <summary>Stores the next piece of the open snapshot. After the last one, it drops segments and
    /// snapshots that are no longer needed.</summary>
    public void ContinueSnapshot(Outbox<DiskCommand> outbox)
    {
        Invariant.Holds(_open is not null);
        var (lsn, offset, rest) = _open.Value;
        var bytes = Math.Min(rest.Length, _options.SnapshotPieceBytes);
        outbox.Emit(new DiskCommand.GrowFile(WalFiles.SnapshotTemporary, offset, bytes));
        outbox.Emit(new DiskCommand.Write(WalFiles.SnapshotTemporary, offset, rest[..bytes]));
        outbox.Emit(new DiskCommand.SyncFile(WalFiles.SnapshotTemporary));
        _open = bytes < rest.Length ? new OpenSnapshot(lsn, offset + bytes, rest[bytes..]) : null;
        if (HasOpenSnapshot) return;
        outbox.Emit(new DiskCommand.Rename(WalFiles.SnapshotTemporary, WalFiles.Snapshot(lsn)));
        outbox.Emit(new DiskCommand.SyncDirectory());
        _snapshots.Add(lsn);
        EndSnapshot(lsn, outbox);
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_segments.Count > 0);
        Invariant.Holds(_position <= Active.Length);
        Invariant.Holds(_position % WalFrame.BlockBytes == 0);
        Invariant.Holds(_snapshots.Count <= SnapshotsKept);
        Invariant.Holds(_snapshots.Count == 0 || _snapshots[^1] <= LastLsn);
        for (var i = 1; i < _segments.Count; i++)
        {
            Invariant.Holds(_segments[i].Id == _segments[i - 1].Id + 1);
            Invariant.Holds(_segments[i].FirstLsn >= _segments[i - 1].FirstLsn);
        }
    }

    /// <summary>Starts a new chain: one segment with a copy of every record after the snapshot, synced before
    /// it gets its name.</summary>
    internal void StartChain(
        long id,
        IReadOnlyList<WalRecord> records,
        long? snapshotLsn,
        StartRoom room,
        Outbox<DiskCommand> outbox)
    {
        (_hasSpare, _hasReserve) = (room.HasSpare, room.HasReserve);
        if (snapshotLsn is { } lsn) _snapshots.Add(lsn);
        var all = records.ToArray();
        LastLsn -= all.Length;
        var bytes = CopyBytes(all);
        var file = BeginSegment(id, room.IsShort ? bytes : Math.Max(bytes, _options.SegmentBytes), outbox);
        for (var start = 0; start < all.Length;)
        {
            var count = BatchAt(all, start);
            WriteFrame(file, all.AsSpan(start, count), outbox);
            start += count;
        }

        // The copy is complete, so damage to its last frame must not look like a torn tail.
        if (all.Length > 0) WriteFrame(file, [], outbox);
        NameSegment(file, outbox);
    }

    /// <summary>Bytes of a segment with these records and a seal.</summary>
    internal long CopyBytes(WalRecord[] records)
    {
        var total = (long)WalSegment.HeaderBytes + (records.Length > 0 ? WalFrame.BlockBytes : 0);
        for (var start = 0; start < records.Length;)
        {
            var count = BatchAt(records, start);
            total += FrameBytes(records.AsSpan(start, count));
            start += count;
        }

        return total;
    }

    /// <summary>Drops a segment of an earlier boot. One with the usual length stays as the spare.</summary>
    internal void DropSegment(string name, long length, Outbox<DiskCommand> outbox)
    {
        var asSpare = !_hasSpare && length == _options.SegmentBytes;
        outbox.Emit(asSpare ? new DiskCommand.Rename(name, WalFiles.Spare) : new DiskCommand.Delete(name));
        _hasSpare |= asSpare;
    }

    /// <summary>Creates the reserve file for a start on a full disk.</summary>
    internal void MakeReserve(Outbox<DiskCommand> outbox)
    {
        outbox.Emit(new DiskCommand.CreateFile(WalFiles.Reserve, _options.ReserveBytes));
        outbox.Emit(new DiskCommand.SyncFile(WalFiles.Reserve));
        _hasReserve = true;
    }

    private void EndSnapshot(long lsn, Outbox<DiskCommand> outbox)
    {
        outbox.Emit(new DiskCommand.AnnounceSnapshot(lsn));
        DropCovered(outbox);
        // A start on a full disk used it.
        if (!_hasReserve) MakeReserve(outbox);
    }

    private void Roll(long frameBytes, Outbox<DiskCommand> outbox)
    {
        var bytes = Math.Max(WalSegment.HeaderBytes + frameBytes, _options.SegmentBytes);
        var file = BeginSegment(Active.Id + 1, bytes, outbox);
        NameSegment(file, outbox);
    }

    /// <summary>Prepares a segment with a name that recovery ignores.</summary>
    private string BeginSegment(long id, long length, Outbox<DiskCommand> outbox)
    {
        var reuse = _hasSpare && length == _options.SegmentBytes;
        var file = reuse ? WalFiles.Spare : WalFiles.SegmentTemporary;
        if (!reuse) outbox.Emit(new DiskCommand.CreateFile(file, length));
        if (reuse) _hasSpare = false;
        var header = new WalSegment(
            _identity, _life.Boot, id, _sequence, FirstLsn: LastLsn + 1, _previousCrc, _life.Incarnation);
        outbox.Emit(new DiskCommand.Write(file, 0, header.Encode()));
        _segments.Add(new SegmentExtent(id, header.FirstLsn, length));
        _position = WalSegment.HeaderBytes;
        _needsSeal = false;
        return file;
    }

    private void NameSegment(string file, Outbox<DiskCommand> outbox)
    {
        outbox.Emit(new DiskCommand.SyncFile(file));
        outbox.Emit(new DiskCommand.Rename(file, Active.Name));
        outbox.Emit(new DiskCommand.SyncDirectory());
    }

    private void WriteFrame(string file, ReadOnlySpan<WalRecord> records, Outbox<DiskCommand> outbox)
    {
        var place = new WalFrame(
            _identity.ClusterHash, _identity.NodeHash, _life.Boot, _sequence, Active.Id, _position,
            _previousCrc, Count: 0, FirstLsn: LastLsn + 1, BodyLength: 0, BodyCrc: 0);
        var (bytes, crc) = WalFrame.Encode(place, records);
        Invariant.Holds(_position + bytes.Length <= Active.Length);
        outbox.Emit(new DiskCommand.Write(file, _position, bytes));
        _previousCrc = crc;
        _sequence++;
        _position += bytes.Length;
        LastLsn += records.Length;
    }

    /// <summary>Needs no sync: if these files are back after a crash, the next start ignores them and drops
    /// them again.</summary>
    private void DropCovered(Outbox<DiskCommand> outbox)
    {
        while (_snapshots.Count > SnapshotsKept)
        {
            outbox.Emit(new DiskCommand.Delete(WalFiles.Snapshot(_snapshots[0])));
            _snapshots.RemoveAt(0);
        }

        // The older snapshot is only useful while the log continues from it.
        var covered = _snapshots.Count == SnapshotsKept ? _snapshots[0] : 0;
        while (_segments.Count > 1 && _segments[1].FirstLsn <= covered + 1)
        {
            DropSegment(_segments[0].Name, _segments[0].Length, outbox);
            _segments.RemoveAt(0);
        }
    }

    /// <summary>How many records from <paramref name="start"/> on fit the next frame; at least one.</summary>
    private int BatchAt(WalRecord[] records, int start)
    {
        var bytes = 0L;
        var count = 0;
        while (start + count < records.Length && count < _options.BatchRecordsMax)
        {
            var record = records[start + count];
            Invariant.Holds(record.Payload.Length <= WalOptions.RecordBytesMax);
            bytes += WalFrame.EncodedBytes(record);
            if (count > 0 && bytes > _options.BatchBytesMax) break;
            count++;
        }

        return count;
    }

    private static long FrameBytes(ReadOnlySpan<WalRecord> records)
    {
        var body = 0L;
        foreach (var record in records) body += WalFrame.EncodedBytes(record);
        return WalFrame.Padded(body);
    }

    /// <param name="Rest">What is not written yet; it belongs at <paramref name="Offset"/>.</param>
    private readonly record struct OpenSnapshot(long Lsn, long Offset, ReadOnlyMemory<byte> Rest);

    private readonly record struct SegmentExtent(long Id, long FirstLsn, long Length)
    {
        public string Name => WalFiles.Segment(Id);
    }
}

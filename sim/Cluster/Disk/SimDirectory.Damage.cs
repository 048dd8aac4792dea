using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster.Disk;

/// <summary>Damages one chosen part of a directory.</summary>
/// <remarks>A log is read only at a start. So a write that went wrong long ago is the same as damage right
/// before that start.</remarks>
public sealed partial class SimDirectory
{
    private const int SectorBytes = 512;

    /// <summary>False if there is no such part. The last frame is left out, because damage there looks like a
    /// torn tail.</summary>
    public bool Damage(DiskLossKind kind, Rng rng)
    {
        var frames = Frames();
        var places = (kind switch
        {
            DiskLossKind.Snapshot => _names.Where(entry => WalFiles.TryParseSnapshot(entry.Key, out _))
                .Select(entry => (entry.Key, 0L, entry.Value.Bytes.LongLength)).TakeLast(1),
            DiskLossKind.ViewRecord => frames.SkipLast(1).Where(RecordsView).TakeLast(1),
            _ => frames.SkipLast(1),
        }).ToList();
        if (places.Count == 0) return false;
        var (name, offset, length) = rng.Pick(places);
        var file = _names[name];
        var bytes = file.Bytes.AsSpan((int)offset, (int)length);
        if (kind == DiskLossKind.Sector) bytes[..SectorBytes].Clear();
        else if (kind == DiskLossKind.PhantomWrite) bytes.Clear();
        else if (kind == DiskLossKind.MisdirectedWrite) OtherBlock().CopyTo(bytes);
        else if (kind == DiskLossKind.MisdirectedRead) file.MisreadOnce(offset, OtherBlock());
        else file.Flip(offset + rng.Below(length), (byte)(1 << (int)rng.Below(8)));
        return true;

        byte[] OtherBlock()
        {
            var other = rng.Pick(frames.FindAll(frame => frame != (name, offset, length)));
            return _names[other.Name].Bytes.AsSpan((int)other.Offset, WalFrame.BlockBytes).ToArray();
        }
    }

    private List<(string Name, long Offset, long Length)> Frames() =>
    [
        .. _names.Where(entry => WalFiles.TryParseSegment(entry.Key, out _))
            .SelectMany(entry => FramesOf(entry.Key, entry.Value)),
    ];

    private bool RecordsView((string Name, long Offset, long Length) place)
    {
        var bytes = _names[place.Name].Bytes.AsMemory((int)place.Offset);
        var records = new List<WalRecord>();
        return WalFrame.TryReadHeader(bytes.Span, out var frame, out _, out _)
            && frame.TryReadRecords(bytes[WalFrame.HeaderBytes..], records)
            && records.Any(record => GroupRecord.Decode(record.Payload.Span)?.Record
                is VsrRecord.ViewJoined or VsrRecord.LogInstalled);
    }
}

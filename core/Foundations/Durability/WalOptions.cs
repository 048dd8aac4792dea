using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>Settings of a write-ahead log.</summary>
/// <param name="SegmentBytes">Length of a segment file: a multiple of 4096, from 16 KiB to 1 GiB. A larger
/// batch gets a longer segment.</param>
/// <param name="BatchRecordsMax">Limit for the records of a frame, 1 to 65536.</param>
/// <param name="BatchBytesMax">Limit for the bytes of a frame, 4096 to 64 MiB. A larger record gets its own
/// frame.</param>
/// <param name="SealAfter">The last frame is sealed after this idle time; with zero, only at a stop.</param>
public sealed record WalOptions(long SegmentBytes, int BatchRecordsMax, int BatchBytesMax, Duration SealAfter)
{
    /// <summary>16 MiB for the payload of a record.</summary>
    public const int RecordBytesMax = 16 * 1024 * 1024;

    /// <summary>1 GiB.</summary>
    public const int SnapshotBytesMax = 1024 * 1024 * 1024;

    private const long ReserveBytesMin = 32 * 1024;

    public static readonly WalOptions Default = new(
        SegmentBytes: 64L * 1024 * 1024,
        BatchRecordsMax: 4096,
        BatchBytesMax: 1024 * 1024,
        SealAfter: Duration.FromMilliseconds(20));

    /// <summary>Limit for the copy at a start, at most 2,000,000,000, because it is read as one
    /// file.</summary>
    public long CopyBytesMax { get; init; } = 2_000_000_000;

    /// <summary>Length of the reserve file: 8 MiB for segments of 64 MiB.</summary>
    public long ReserveBytes => Math.Max(SegmentBytes / 8, ReserveBytesMin);

    /// <summary>How much of a snapshot is written between two batches: at most 512 KiB.</summary>
    public int SnapshotPieceBytes => (int)Math.Min(SegmentBytes / 4, 512 * 1024);

    public void CheckInvariants()
    {
        Invariant.Holds(CopyBytesMax is >= 16 * 1024 and <= 2_000_000_000);
        Invariant.Holds(SegmentBytes is >= 16 * 1024 and <= 1024 * 1024 * 1024);
        Invariant.Holds(SegmentBytes % WalFrame.BlockBytes == 0);
        Invariant.Holds(BatchRecordsMax is >= 1 and <= 65_536);
        Invariant.Holds(BatchBytesMax is >= 4096 and <= 64 * 1024 * 1024);
        Invariant.Holds(SealAfter >= Duration.Zero);
    }
}

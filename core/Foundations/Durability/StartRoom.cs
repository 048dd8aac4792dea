using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>Finds the disk space for a start.</summary>
/// <param name="HasSpare">Whether the spare segment can be reused.</param>
/// <param name="HasReserve">Whether the reserve file exists with its full length.</param>
/// <param name="IsShort">Whether the disk is full. Then the first segment is only as long as the copied
/// data.</param>
internal sealed record StartRoom(bool HasSpare, bool HasReserve, bool IsShort)
{
    // For the new identity file beside the old one, and for directory entries.
    private const long IdentityBytes = 2 * WalFrame.BlockBytes;
    private const long FreeBytesMax = 1L << 60;

    /// <summary>Whether the reserve file can be created at the end of the start.</summary>
    public bool MayMakeReserve { get; private init; }

    /// <summary>Plans space for a copy of <paramref name="copyBytes"/>. On a full disk, it uses the reserve,
    /// the spare segment and the files in <paramref name="covered"/>. Null, with a fault, if that is not
    /// enough.</summary>
    public static StartRoom? Find(
        WalOptions options,
        long freeBytes,
        long copyBytes,
        IReadOnlyList<DiskFile> files,
        IEnumerable<DiskFile> covered,
        Outbox<DiskCommand> plan,
        out WalFault? fault)
    {
        fault = null;
        var halfMade = files.Where(file => WalFiles.IsTemporary(file.Name)).Sum(file => file.Length);
        var free = Math.Min(freeBytes, FreeBytesMax) + halfMade;
        var kept = files.Where(file => file.Name is WalFiles.Spare or WalFiles.Reserve).ToList();
        var hasSpare = kept.Any(file => file.Name == WalFiles.Spare && file.Length == options.SegmentBytes);
        var hasReserve =
            kept.Any(file => file.Name == WalFiles.Reserve && file.Length == options.ReserveBytes);
        var usesSpare = hasSpare && copyBytes <= options.SegmentBytes;
        var needed = IdentityBytes + (usesSpare ? 0 : Math.Max(copyBytes, options.SegmentBytes));
        if (free >= needed)
        {
            return new StartRoom(hasSpare, hasReserve, IsShort: false)
            {
                MayMakeReserve = !hasReserve && free - needed >= options.ReserveBytes,
            };
        }

        kept.AddRange(covered.OrderBy(file => file.Name, StringComparer.Ordinal));
        free += kept.Sum(file => file.Length);
        needed = IdentityBytes + copyBytes;
        if (free < needed)
        {
            fault = new WalFault(
                WalVerdict.NoSpace,
                $"its disk is full: the node needs {new DiskSize(needed)} to start, and only "
                + $"{new DiskSize(free)} are free. Free some space and start it again; no data is lost");
            return null;
        }

        foreach (var file in kept) plan.Emit(new DiskCommand.Delete(file.Name));
        if (kept.Count > 0) plan.Emit(new DiskCommand.SyncDirectory());
        return new StartRoom(HasSpare: false, HasReserve: false, IsShort: true);
    }
}

using System.Buffers.Binary;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>The state of a data directory.</summary>
/// <param name="Boot">The last boot that opened it.</param>
/// <param name="Incarnation">The disk's incarnation, from 1. It rises when a disk that lost data is used
/// again.</param>
/// <param name="HasLog">Whether this incarnation has a log. It gets one at the end of its first start, and
/// promises nothing before that.</param>
public sealed record DiskLife(BootId Boot, long Incarnation, bool HasLog)
{
    /// <summary>Whether <c>restore</c> has written the directory, and no node has started with it.</summary>
    [field: NotInFingerprint("a start clears it")]
    public bool IsJustRestored { get; init; }
}

/// <summary>The file <c>identity</c>: the directory's owner, its incarnation and its last boot.</summary>
/// <remarks>A boot number has 31 random bits of the directory and a count of its starts. The count is on disk
/// before the node answers anyone, so boot numbers are unique. Two directories of a node differ as well,
/// except for one chance in two billion. Little endian: magic u32, version u16, flags u16, boot u64,
/// incarnation u64, both names of the identity, CRC32C u32 at the end of the file.</remarks>
public static class IdentityFile
{
    /// <summary>The format of all stored data. It must rise if an older build would misread new data.
    /// core/how-to.md has the steps.</summary>
    public const int DataFormat = 21;

    // Data format 1 is version 2 of the file.
    private const ushort Version = DataFormat + 1;
    private const ushort VersionOldest = 2;
    private const uint Magic = 0x4449_5348; // "HSID"
    private const ushort LogFlag = 1;

    // Set by every release that records the layout. Older ones ignore it, and clear it at their start.
    private const ushort LayoutsFlag = 2;
    private const ushort RestoredFlag = 4;
    private const int FileBytes = 512;
    private const int CrcAt = FileBytes - 4;
    private const int IdentityAt = 24;

    public static byte[] Encode(WalIdentity identity, DiskLife life)
    {
        Invariant.Holds(life.Incarnation >= 1);
        var bytes = new byte[FileBytes];
        var target = bytes.AsSpan();
        BinaryPrimitives.WriteUInt32LittleEndian(target, Magic);
        BinaryPrimitives.WriteUInt16LittleEndian(target[4..], Version);
        var flags = LayoutsFlag | (life.HasLog ? LogFlag : 0) | (life.IsJustRestored ? RestoredFlag : 0);
        BinaryPrimitives.WriteUInt16LittleEndian(target[6..], (ushort)flags);
        BinaryPrimitives.WriteUInt64LittleEndian(target[8..], life.Boot.Value);
        BinaryPrimitives.WriteInt64LittleEndian(target[16..], life.Incarnation);
        identity.Encode(target[IdentityAt..]);
        BinaryPrimitives.WriteUInt32LittleEndian(target[CrcAt..], Crc32C.Of(target[..CrcAt]));
        return bytes;
    }

    /// <summary>Reads the file; null, with a fault, if it is invalid.</summary>
    public static DiskLife? Decode(DiskFile file, WalIdentity identity, out WalFault? fault)
    {
        var bytes = file.Bytes.Span;
        fault = new WalFault(
            WalVerdict.Corrupt,
            $"{file.Name} is damaged: {FileBytes} bytes with a valid checksum are expected");
        if (!IsWhole(bytes)) return null;
        var version = BinaryPrimitives.ReadUInt16LittleEndian(bytes[4..]);
        if (version is < VersionOldest or > Version)
        {
            fault = new WalFault(
                WalVerdict.WrongVersion,
                $"the data has format {version - 1}, and this release reads formats 1 to {DataFormat}. "
                + "Start a newer release");
            return null;
        }

        var found = WalIdentity.Decode(bytes[IdentityAt..CrcAt]);
        var incarnation = BinaryPrimitives.ReadInt64LittleEndian(bytes[16..]);
        if (found is null || incarnation < 1) return null;
        fault = identity.Refuse(found, file.Name);
        if (fault is not null) return null;
        var boot = new BootId(BinaryPrimitives.ReadUInt64LittleEndian(bytes[8..]));
        var flags = BinaryPrimitives.ReadUInt16LittleEndian(bytes[6..]);
        return new DiskLife(boot, incarnation, HasLog: (flags & LogFlag) != 0)
        {
            IsJustRestored = (flags & RestoredFlag) != 0,
        };
    }

    /// <summary>The data format that an intact file names.</summary>
    public static int FormatOf(DiskFile file) =>
        BinaryPrimitives.ReadUInt16LittleEndian(file.Bytes.Span[4..]) - 1;

    /// <summary>The node that the file names; null if it is damaged.</summary>
    public static WalIdentity? OwnerOf(DiskFile file) =>
        IsWhole(file.Bytes.Span) ? WalIdentity.Decode(file.Bytes.Span[IdentityAt..CrcAt]) : null;

    /// <summary>Whether the file is the identity, and a release wrote it that records no layout.</summary>
    public static bool IsOlderThanLayouts(DiskFile file) =>
        file.Name == WalFiles.Identity && IsWhole(file.Bytes.Span)
        && (BinaryPrimitives.ReadUInt16LittleEndian(file.Bytes.Span[6..]) & LayoutsFlag) == 0;

    private static bool IsWhole(ReadOnlySpan<byte> bytes) =>
        bytes.Length == FileBytes
        && BinaryPrimitives.ReadUInt32LittleEndian(bytes) == Magic
        && BinaryPrimitives.ReadUInt32LittleEndian(bytes[CrcAt..]) == Crc32C.Of(bytes[..CrcAt]);

    /// <summary>Replaces the file atomically.</summary>
    internal static void Replace(WalIdentity identity, DiskLife life, Outbox<DiskCommand> outbox)
    {
        outbox.Emit(new DiskCommand.CreateFile(WalFiles.IdentityTemporary, FileBytes));
        outbox.Emit(new DiskCommand.Write(WalFiles.IdentityTemporary, 0, Encode(identity, life)));
        outbox.Emit(new DiskCommand.SyncFile(WalFiles.IdentityTemporary));
        outbox.Emit(new DiskCommand.Rename(WalFiles.IdentityTemporary, WalFiles.Identity));
        outbox.Emit(new DiskCommand.SyncDirectory());
    }

    /// <summary>The boot after <paramref name="last"/>, or the first one of a directory.</summary>
    internal static BootId Next(BootId? last, ulong directoryNonce) =>
        last is { } boot
            ? new BootId(boot.Value + 1)
            : new BootId(((directoryNonce & 0x7FFF_FFFF) << 32) + 1);
}

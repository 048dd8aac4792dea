using System.Globalization;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>Names of the files in a data directory.</summary>
public static class WalFiles
{
    public const string Identity = "identity";

    /// <summary>The members and groups that the directory was made for.</summary>
    public const string Layout = "layout";

    /// <summary>An old segment that is kept to reuse its blocks.</summary>
    public const string Spare = "wal.spare";

    /// <summary>Reserved space for a start on a full disk.</summary>
    public const string Reserve = "wal.reserve";

    /// <summary>The process that uses the directory holds this file's lock.</summary>
    public const string Lock = "lock";

    /// <summary>The folder with the files of jobs.</summary>
    public const string JobFiles = "files";

    /// <summary>The checksums of a backup.</summary>
    public const string Manifest = "manifest.sha256";

    /// <summary>Marks a directory whose new contents are complete, and wait for those of others.</summary>
    public const string RepairReady = "repair.ready";

    /// <summary>Marks a directory whose new contents replace the old ones.</summary>
    public const string RepairDecided = "repair.decided";

    /// <summary>The folder in which a repair makes the new contents.</summary>
    internal const string RepairNew = "repair-new";

    /// <summary>The folder for old contents that nobody needs.</summary>
    internal const string RepairOld = "repair-old";

    internal const string BeforeResizePrefix = "before-resize-";

    private const string DamagedPrefix = "damaged-";

    internal const string RepairTemporary = "repair.tmp";
    internal const string IdentityTemporary = "identity.tmp";
    internal const string LayoutTemporary = "layout.tmp";
    internal const string SegmentTemporary = "wal.tmp";
    internal const string SnapshotTemporary = "snap.tmp";

    public static string Segment(long id) => $"wal-{id:x16}.seg";

    public static string Snapshot(long lsn) => $"snap-{lsn:x16}.snp";

    public static bool TryParseSegment(string name, out long id) => TryParse(name, "wal-", ".seg", out id);

    public static bool TryParseSnapshot(string name, out long lsn) =>
        TryParse(name, "snap-", ".snp", out lsn);

    /// <summary>Whether it has a part of the node's state.</summary>
    public static bool IsState(string name) =>
        name is Identity or Layout || TryParseSegment(name, out _) || TryParseSnapshot(name, out _);

    /// <summary>Whether the file's content is needed; otherwise its name is enough.</summary>
    public static bool IsRead(string name) =>
        IsState(name) || name is Manifest or RepairReady or RepairDecided;

    /// <summary>Whether the names in this folder are needed.</summary>
    public static bool IsListed(string folder) => folder is RepairNew or RepairOld
        || DamagedNumber(folder) > 0 || folder.StartsWith(BeforeResizePrefix, StringComparison.Ordinal);

    /// <summary>Whether a node makes files or directories of this name.</summary>
    public static bool IsOwn(string name) =>
        IsState(name) || IsTemporary(name) || name is Spare or Reserve || DamagedNumber(name) > 0;

    /// <summary>A new folder for files that are set aside.</summary>
    internal static string NextDamaged(IReadOnlyList<DiskFile> files)
    {
        var last = files.Select(file => DamagedNumber(file.Name)).DefaultIfEmpty(0).Max();
        return string.Create(CultureInfo.InvariantCulture, $"{DamagedPrefix}{last + 1}");
    }

    /// <summary>The number of such a directory, also from a path into it; 0 for any other name.</summary>
    internal static int DamagedNumber(string name)
    {
        if (!name.StartsWith(DamagedPrefix, StringComparison.Ordinal)) return 0;
        var digits = name.AsSpan(DamagedPrefix.Length);
        var end = digits.IndexOf('/');
        if (end >= 0) digits = digits[..end];
        return int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;
    }

    internal static bool IsTemporary(string name) =>
        name is IdentityTemporary or LayoutTemporary or SegmentTemporary or SnapshotTemporary
            or RepairTemporary;

    private static bool TryParse(string name, string prefix, string suffix, out long number)
    {
        number = 0;
        if (name.Length != prefix.Length + 16 + suffix.Length) return false;
        if (!name.StartsWith(prefix, StringComparison.Ordinal)) return false;
        if (!name.EndsWith(suffix, StringComparison.Ordinal)) return false;
        var digits = name.AsSpan(prefix.Length, 16);
        foreach (var c in digits)
            if (!char.IsAsciiHexDigitLower(c) && !char.IsAsciiDigit(c)) return false;
        return long.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out number)
            && number >= 0;
    }
}

using System.Globalization;
using System.Security.Cryptography;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Files;

/// <summary>The content of a file.</summary>
/// <param name="Sha256">In lower-case hexadecimal digits.</param>
[Encoded]
public readonly partial record struct FileId(
    [Field(1, Max = 64)] string Sha256,
    [Field(2, Max = FileLimits.BytesMax)] long Bytes) : IComparable<FileId>
{
    /// <summary>The ledger group of an archive file.</summary>
    [Field(3, Max = JobId.GroupMax)]
    public int Group { get; init; }

    /// <summary>The group's applied op when the archive file was made; 0 for a file of a job.</summary>
    [Field(4, Min = 1)]
    public long SealedOp { get; init; }

    /// <summary>Whether it holds ended jobs.</summary>
    public bool IsArchive => SealedOp > 0;

    /// <summary>Its name on disk.</summary>
    public string Name => IsArchive
        ? string.Create(CultureInfo.InvariantCulture, $"ended-{Group:D3}-{SealedOp:D10}-{Bytes}-{Sha256}")
        : Sha256;

    public static bool IsSha256(string text) => text.Length == 64 && text.All(char.IsAsciiHexDigitLower);

    public static FileId OfArchive(int group, long sealedOp, ReadOnlySpan<byte> content) =>
        new(HashOf(content), content.Length) { Group = group, SealedOp = sealedOp };

    /// <summary>The archive file with this <see cref="Name"/>; null for any other text.</summary>
    public static FileId? OfArchive(string name)
    {
        if (name.Split('-') is not [_, var group, var op, var bytes, var sha256] || !IsSha256(sha256))
            return null;
        var file = new FileId(sha256, NumberOf(bytes, FileLimits.BytesMax))
        {
            Group = (int)NumberOf(group, JobId.GroupMax),
            SealedOp = NumberOf(op, long.MaxValue),
        };
        return file.Name == name ? file : null;
    }

    public static string HashOf(ReadOnlySpan<byte> content) =>
        Convert.ToHexStringLower(SHA256.HashData(content));

    public bool Matches(ReadOnlySpan<byte> content) => HashOf(content) == Sha256;

    public int CompareTo(FileId other)
    {
        var order = (Group, SealedOp).CompareTo((other.Group, other.SealedOp));
        if (order == 0) order = string.CompareOrdinal(Sha256, other.Sha256);
        return order != 0 ? order : Bytes.CompareTo(other.Bytes);
    }

    public static bool operator <(FileId a, FileId b) => a.CompareTo(b) < 0;

    public static bool operator >(FileId a, FileId b) => a.CompareTo(b) > 0;

    public static bool operator <=(FileId a, FileId b) => a.CompareTo(b) <= 0;

    public static bool operator >=(FileId a, FileId b) => a.CompareTo(b) >= 0;

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(Sha256);
        fingerprint.Add(Bytes);
        if (!IsArchive) return;
        fingerprint.Add((long)Group);
        fingerprint.Add(SealedOp);
    }

    // An archive file has both numbers, also in group 0.
    public static void Write(FieldWriter writer, FileId file)
    {
        writer.Text(1, file.Sha256);
        writer.Number(2, file.Bytes);
        if (!file.IsArchive) return;
        writer.Number(3, file.Group);
        writer.Number(4, file.SealedOp);
    }

    internal static void CheckSha256(ref FieldReader reader, string text)
    {
        if (!IsSha256(text)) reader.Fail("sha256 is not 64 hexadecimal digits");
    }

    private void AfterRead(ref FieldReader reader)
    {
        CheckSha256(ref reader, Sha256);
        reader.Require(Group == 0 || SealedOp > 0, "sealedOp");
    }

    private static long NumberOf(string text, long max) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= max
            ? number
            : 0;
}

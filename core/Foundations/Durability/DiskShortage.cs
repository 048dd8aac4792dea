using System.Globalization;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>A disk without room for the node's next file.</summary>
/// <param name="Directory">The node's data directory.</param>
public sealed record DiskShortage(string Directory, long FreeBytes, long NeededBytes)
{
    public override string ToString() => $"the disk of {Directory} is full: {new DiskSize(FreeBytes)} free, "
        + (FreeBytes > NeededBytes ? "so check inodes and quota" : $"{new DiskSize(NeededBytes)} needed");
}

/// <summary>A number of bytes as text.</summary>
internal readonly record struct DiskSize(long Bytes)
{
    private const long Mebibyte = 1024 * 1024;

    public override string ToString() => Bytes >= Mebibyte
        ? string.Create(CultureInfo.InvariantCulture, $"{Bytes / (double)Mebibyte:0.#} MiB")
        : string.Create(CultureInfo.InvariantCulture, $"{Bytes / 1024.0:0.#} KiB");
}

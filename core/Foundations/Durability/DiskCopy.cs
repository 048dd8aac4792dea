using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>Copies of data directories.</summary>
/// <remarks>A running node goes on writing while its files are read. If they are read newest first, they are
/// mostly those of a node that crashed at that moment, which is what a copy has to be. Otherwise the copy is
/// taken again.</remarks>
public static class DiskCopy
{
    /// <summary>In which order to read the files of a running node.</summary>
    public static IEnumerable<string> Order(IEnumerable<string> names) =>
        names.Where(WalFiles.IsRead).OrderDescending(StringComparer.Ordinal);

    /// <summary>The log in a copy, and whose it is; null, with a fault, if it is damaged.</summary>
    public static (WalIdentity Owner, RecoveredLog Log)? Open(
        IReadOnlyList<DiskFile> files, out WalFault? fault)
    {
        fault = RepairMark.FindFault(files);
        if (fault is not null) return null;
        fault = new WalFault(WalVerdict.NoIdentity, $"it has no valid file '{WalFiles.Identity}'");
        var identity = files.FirstOrDefault(file => file.Name == WalFiles.Identity);
        if (identity is null || IdentityFile.OwnerOf(identity) is not { } owner) return null;
        // Without replicas, damage is a fault and never begins a new life.
        var start = new DiskStart(owner, Nonce: 1, new WallTime(0), Replicas: 0, EmptyDisk.Unknown);
        var opening = WriteAheadLog.Open(WalOptions.Default, start, files);
        fault = opening.Fault;
        return fault is null ? (owner, opening.Recovered) : null;
    }
}

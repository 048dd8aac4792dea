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

    /// <summary>The plan that writes the files into an empty directory. Its fault says why they are not a
    /// copy.</summary>
    public static DiskPlan Write(IReadOnlyList<DiskFile> files)
    {
        if (Open(files, out var fault) is null) return new DiskPlan(fault, 0, null, []);
        var plan = new Outbox<DiskCommand>();
        foreach (var file in files)
        {
            plan.Emit(new DiskCommand.CreateFile(file.Name, file.Length));
            plan.Emit(new DiskCommand.Write(file.Name, 0, file.Bytes));
            plan.Emit(new DiskCommand.SyncFile(file.Name));
        }

        plan.Emit(new DiskCommand.SyncDirectory());
        return new DiskPlan(null, 0, null, [.. plan.Effects]);
    }

    /// <summary>The log in a copy, and whose it is; null, with a fault, if it is damaged.</summary>
    public static (WalIdentity Owner, RecoveredLog Log)? Open(
        IReadOnlyList<DiskFile> files, out WalFault? fault)
    {
        fault = new WalFault(WalVerdict.NoIdentity, $"it has no valid file '{WalFiles.Identity}'");
        var identity = files.FirstOrDefault(file => file.Name == WalFiles.Identity);
        if (identity is null || IdentityFile.OwnerOf(identity) is not { } owner) return null;
        // With a single replica, damage is a fault and never begins a new life.
        var start = new DiskStart(owner, Nonce: 1, new WallTime(0), Replicas: 1, EmptyDisk.Unknown);
        var opening = WriteAheadLog.Open(WalOptions.Default, start, files);
        fault = opening.Fault;
        return fault is null ? (owner, opening.Recovered) : null;
    }
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>A plan that fills an empty folder with the state of a node.</summary>
/// <param name="Fault">Why nothing can be done; null if the plan can be carried out.</param>
/// <param name="Incarnation">The new incarnation.</param>
public sealed record DiskPlan(WalFault? Fault, long Incarnation, IReadOnlyList<DiskCommand> Commands)
{
    internal static DiskPlan Refused(WalVerdict verdict, string message) =>
        new(new WalFault(verdict, message), 0, []);
}

/// <summary>Makes the state of a stopped node: for a new node, after data was lost, or from copies.</summary>
public static class DiskIdentity
{
    /// <summary>Prepares an empty directory for a new node.</summary>
    public static DiskPlan Init(DiskStart start, IReadOnlyList<DiskFile> files)
    {
        var contents = DiskContents.Read(start.Identity, files);
        var found = contents.Findings;
        if (contents.IsUntouchable) return new DiskPlan(found.Damage, 0, []);
        if (found.Life is { } old)
        {
            return DiskPlan.Refused(
                WalVerdict.HasIdentity,
                $"it already belongs to {start.Identity}, incarnation {old.Incarnation}; start the node");
        }

        if (!found.IsEmpty)
        {
            return DiskPlan.Refused(
                WalVerdict.Corrupt,
                $"{found.Damage!.Message}. It belonged to a node before; use 'hyperscale recover'");
        }

        var plan = new Outbox<DiskCommand>();
        var life = new DiskLife(IdentityFile.Next(null, start.Nonce), 1, HasLog: false);
        IdentityFile.Replace(start.Identity, life, plan);
        return new DiskPlan(null, life.Incarnation, [.. plan.Effects]);
    }

    /// <summary>Makes a new node whose log has these records.</summary>
    public static DiskPlan Rebuild(
        DiskStart start, IEnumerable<ReadOnlyMemory<byte>> payloads, bool isRestore)
    {
        WalRecord[] records = [.. payloads.Select(payload => new WalRecord(WalRecordKind.LogEntry, payload))];
        var boot = IdentityFile.Next(null, start.Nonce);
        var life = new DiskLife(boot, 1, HasLog: true) { IsJustRestored = isRestore };
        var options = WalOptions.Default;
        var log = new WriteAheadLog(start.Identity, options, life, records.Length);
        if (log.CopyBytes(records) > options.CopyBytesMax)
        {
            return DiskPlan.Refused(
                WalVerdict.TooLarge,
                $"the log of {start.Identity.Node} would have more than {options.CopyBytesMax} bytes");
        }

        // The first start copies the records into a segment of the usual length.
        var room = new StartRoom(HasSpare: false, HasReserve: false, IsShort: true);
        var plan = new Outbox<DiskCommand>();
        log.StartChain(id: 1, records, snapshotLsn: null, room, plan);
        IdentityFile.Replace(start.Identity, life, plan);
        return new DiskPlan(null, life.Incarnation, [.. plan.Effects]);
    }

    /// <inheritdoc cref="DiskLife.IsJustRestored"/>
    public static bool IsJustRestored(IReadOnlyList<DiskFile> files) =>
        FindLife(files) is { IsJustRestored: true };

    /// <summary>Whether the directory is as <see cref="Init"/> left it: its node has never started.</summary>
    public static bool IsUnused(IReadOnlyList<DiskFile> files) =>
        FindLife(files) is { Incarnation: 1, HasLog: false };

    /// <summary>Whether the directory is as <see cref="Recover"/> left it: it has none of its data.</summary>
    public static bool IsEmptied(IReadOnlyList<DiskFile> files) =>
        FindLife(files) is { Incarnation: > 1, HasLog: false };

    /// <summary>Starts a new incarnation, which has no log yet.</summary>
    /// <param name="asked">The incarnation to start, if the operator knows a better number than the disk and
    /// the clock.</param>
    public static DiskPlan Recover(DiskStart start, long? asked, IReadOnlyList<DiskFile> files)
    {
        var contents = DiskContents.Read(start.Identity, files);
        var found = contents.Findings;
        if (found.Damage is { Verdict: WalVerdict.ForeignCluster or WalVerdict.ForeignNode } foreign)
            return new DiskPlan(foreign, 0, []);
        if (!start.CanLearn) return DiskPlan.Refused(WalVerdict.NoReplica, start.WhyLost);
        var newest = found.NewestLife;
        var incarnation = asked ?? StartDecision.NextLife(newest, start);
        if (incarnation <= Math.Max(newest, 1))
        {
            return DiskPlan.Refused(
                WalVerdict.HasIdentity,
                $"incarnation {incarnation} is too low; use one above {Math.Max(newest, 1)}");
        }

        if (incarnation > StartDecision.LifeMax)
        {
            return DiskPlan.Refused(
                WalVerdict.HasIdentity,
                $"incarnation {incarnation} is too high; use at most {StartDecision.LifeMax}");
        }

        var plan = new Outbox<DiskCommand>();
        var life = new DiskLife(IdentityFile.Next(found.Life?.Boot, start.Nonce), incarnation, HasLog: false);
        IdentityFile.Replace(start.Identity, life, plan);
        return new DiskPlan(null, incarnation, [.. plan.Effects]);
    }

    /// <summary>Replaces the identity file. Sets a damaged one aside first.</summary>
    /// <returns>Whether a file was set aside.</returns>
    internal static bool Replace(
        DiskContents contents, WalIdentity identity, DiskLife life, Outbox<DiskCommand> plan)
    {
        var damaged = contents.DamagedIdentity;
        if (damaged is not null)
        {
            plan.Emit(new DiskCommand.SetAside(damaged, contents.NextDamaged));
            plan.Emit(new DiskCommand.SyncDirectory());
        }

        IdentityFile.Replace(identity, life, plan);
        return damaged is not null;
    }

    private static DiskLife? FindLife(IReadOnlyList<DiskFile> files) =>
        files.FirstOrDefault(file => file.Name == WalFiles.Identity) is { } file
        && IdentityFile.OwnerOf(file) is { } owner
            ? IdentityFile.Decode(file, owner, out _)
            : null;
}

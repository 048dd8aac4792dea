using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Durability;

/// <summary>A plan for changing a data directory.</summary>
/// <param name="Fault">Why nothing can be done; null if the plan can be carried out.</param>
/// <param name="Incarnation">The new incarnation.</param>
/// <param name="SetAside">The directory for earlier files; null if there are none.</param>
public sealed record DiskPlan(
    WalFault? Fault, long Incarnation, string? SetAside, IReadOnlyList<DiskCommand> Commands)
{
    internal static DiskPlan Refused(WalVerdict verdict, string message) =>
        new(new WalFault(verdict, message), 0, null, []);
}

/// <summary>Prepares the disk of a stopped node: for a new node, or after data was lost.</summary>
public static class DiskIdentity
{
    /// <summary>Prepares an empty directory for a new node.</summary>
    public static DiskPlan Init(DiskStart start, IReadOnlyList<DiskFile> files)
    {
        var contents = DiskContents.Read(start.Identity, files);
        var found = contents.Findings;
        if (contents.IsUntouchable) return new DiskPlan(found.Damage, 0, null, []);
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
        contents.DropHalfMade(plan);
        var life = new DiskLife(IdentityFile.Next(null, start.Nonce), 1, HasLog: false);
        IdentityFile.Replace(start.Identity, life, plan);
        return new DiskPlan(null, life.Incarnation, null, [.. plan.Effects]);
    }

    /// <summary>Whether the directory is as <see cref="Init"/> left it: its node has never started.</summary>
    public static bool IsUnused(IReadOnlyList<DiskFile> files) =>
        FindLife(files) is { Incarnation: 1, HasLog: false };

    /// <summary>Whether the directory is as <see cref="Recover"/> left it: it has none of its data.</summary>
    public static bool IsEmptied(IReadOnlyList<DiskFile> files) =>
        FindLife(files) is { Incarnation: > 1, HasLog: false };

    /// <summary>Starts a new incarnation and sets all existing files aside.</summary>
    /// <param name="asked">The incarnation to start, if the operator knows a better number than the disk and
    /// the clock.</param>
    public static DiskPlan Recover(DiskStart start, long? asked, IReadOnlyList<DiskFile> files)
    {
        var contents = DiskContents.Read(start.Identity, files);
        var found = contents.Findings;
        if (found.Damage is { Verdict: WalVerdict.ForeignCluster or WalVerdict.ForeignNode } foreign)
            return new DiskPlan(foreign, 0, null, []);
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
        contents.DropHalfMade(plan);
        var life = new DiskLife(IdentityFile.Next(found.Life?.Boot, start.Nonce), incarnation, HasLog: false);
        var setsAside = Replace(contents, start.Identity, life, plan);
        foreach (var file in files.OrderBy(file => file.Name, StringComparer.Ordinal))
        {
            if (file.Name is WalFiles.Identity or WalFiles.Layout || !WalFiles.IsRead(file.Name)) continue;
            plan.Emit(new DiskCommand.SetAside(file.Name, contents.NextDamaged));
            setsAside = true;
        }

        if (setsAside) plan.Emit(new DiskCommand.SyncDirectory());
        return new DiskPlan(
            null, incarnation, setsAside ? contents.NextDamaged : null, [.. plan.Effects]);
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

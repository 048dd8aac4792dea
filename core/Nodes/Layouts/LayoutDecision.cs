using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Layouts;

/// <summary>Decides whether a node file fits the node's data directory.</summary>
/// <remarks>With another layout, nodes without the data could form a quorum. They would deny that finished
/// jobs exist, and use their ids again.</remarks>
/// <param name="Refusal">What differs, and what to do; null if the node may use the directory.</param>
/// <param name="Commands">Record the layout, if the directory has no record. They must follow the commands
/// that write the identity.</param>
public sealed record LayoutDecision(
    string? Refusal, LayoutOrigin Origin, IReadOnlyList<DiskCommand> Commands)
{
    private const string ChangeGates =
        "To change the gates and keep all jobs: stop all nodes, and run 'hyperscale resize' with the new "
        + "files of all gates and managers. More ledgerGroups need 'hyperscale backup' and 'hyperscale "
        + "restore' instead";

    private const string ChangeManagers =
        "To change the managers of a datacenter: stop them, run 'hyperscale resize' with their new files, "
        + "and restart the gates with the new topology. A datacenter with a new name needs 'hyperscale init' "
        + "on new directories instead";

    /// <summary>A note for the operator; null if there is none.</summary>
    public string? Note { get; private init; }

    /// <param name="wanted">What the node file says.</param>
    /// <param name="files">The directory of this node, before a start or command changes it.</param>
    public static LayoutDecision Of(NodeId node, DataLayout wanted, IReadOnlyList<DiskFile> files)
    {
        if (LayoutFile.In(files) is { } recorded)
            return new LayoutDecision(RefuseChange(recorded, wanted), recorded.Origin, []);
        var traces = LayoutTraces.In(files);
        if (traces?.Contradiction(node, wanted) is { } shown)
        {
            var change = wanted.Managers.Count == 0 ? ChangeGates : ChangeManagers;
            return new LayoutDecision(
                $"its data was written with another topology: {shown}. Put the earlier gates, managers, "
                + $"ledgerGroups and replicasPerGroup back into the node files. Managers and earlier gates "
                + "that started with the changed files have recorded the wrong topology: delete the file "
                + $"'{WalFiles.Layout}' in their data directories. {change}",
                LayoutOrigin.Inherited, []);
        }

        var origin = OriginWithoutRecord(files, traces);
        return new LayoutDecision(null, origin, new LayoutFile(wanted, origin).Write())
        {
            Note = files.Any(file => file.Name == WalFiles.Layout)
                ? $"the file '{WalFiles.Layout}' was damaged; it was written again from the node file"
                : null,
        };
    }

    /// <summary>How a directory or its copy came to its layout.</summary>
    public static LayoutOrigin OriginOf(IReadOnlyList<DiskFile> files) =>
        LayoutFile.In(files)?.Origin ?? OriginWithoutRecord(files, LayoutTraces.In(files));

    private static LayoutOrigin OriginWithoutRecord(IReadOnlyList<DiskFile> files, LayoutTraces? traces)
    {
        if (DiskIdentity.IsUnused(files)) return LayoutOrigin.New;
        return traces is { HasEntries: true } && files.Any(IdentityFile.IsOlderThanLayouts)
            ? LayoutOrigin.Inherited
            : LayoutOrigin.Unknown;
    }

    private static string? RefuseChange(LayoutFile recorded, DataLayout wanted)
    {
        var was = recorded.Layout;
        var changes = was.ChangesTo(wanted);
        if (changes.Count == 0) return null;
        var told = changes.Select(one => $"{one.Field} was {one.Was}, but is {one.Is} in the node file");
        var isOfManagers = changes.All(one => one.Field is "datacenter" or "managers");
        var change = isOfManagers ? ChangeManagers
            : wanted.LedgerGroups < was.LedgerGroups
                ? "ledgerGroups can never be lowered, because the id of each job names its group"
                : ChangeGates;
        if (recorded.Origin == LayoutOrigin.New)
            return $"it was made for another topology: {string.Join("; ", told)}. Undo this change, because "
                + $"it can lose jobs. {change}";
        return "either the node file is wrong now, or it was wrong when the directory took its topology from "
            + $"it, usually at the upgrade: {string.Join("; ", told)}. If the node file has the topology "
            + $"that the cluster has always had, delete the file '{WalFiles.Layout}' in the directory and "
            + $"start again. Otherwise undo the change, because it can lose jobs. {change}";
    }
}

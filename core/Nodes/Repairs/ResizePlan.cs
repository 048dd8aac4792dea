using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>Gives a stopped cluster other gates or managers, and keeps its ledgers.</summary>
/// <param name="targets">Gates and managers, as their new files describe them.</param>
/// <param name="removed">The data directories of nodes that leave.</param>
public sealed class ResizePlan(IReadOnlyList<RepairTarget> targets, IReadOnlyList<string> removed)
    : IRepairPlan
{
    public string Command => "resize";

    public IReadOnlyList<string> Places => [.. targets.Select(target => target.Place), .. removed];

    public IReadOnlyList<NodeId> Nodes => [.. targets.Select(target => target.Node)];

    /// <summary>Empty if the directories fit the files already.</summary>
    public IReadOnlyList<LedgerMove> Moves { get; private set; } = [];

    /// <summary>The folder in each changed directory that keeps its earlier data.</summary>
    public string Aside { get; } = $"{WalFiles.BeforeResizePrefix}{unchecked((uint)targets[0].Nonce):x8}";

    public RepairDecision Decide(IReadOnlyList<FoundDirectory> found)
    {
        var stopped = found.Select(one => StoppedNode.Of(one.Place, one.Files))
            .OfType<StoppedNode>().ToList();
        foreach (var target in targets)
        {
            var owner = stopped.Find(node => node.Place == target.Place)?.Owner.Node;
            if (owner is not null && owner != target.Node)
                return Refuse($"{target.Place} is of {owner}; give {target.Node} another directory");
        }

        var decision = ResizeDecision.Of(targets[0].Topology, Nodes, stopped);
        if (decision.Refusal is { } refusal) return Refuse(refusal);

        var contents = new List<NewContents>();
        foreach (var move in decision.Moves)
            if (AddMembers(move, found, contents) is { } fault) return Refuse(fault);

        // Removed nodes come last, so that a later run can finish without them.
        var emptied = decision.Moves.SelectMany(move => move.Sources).Select(source => source.Place)
            .Except(contents.Select(one => one.Directory.Place)).ToList();
        foreach (var directory in found.Where(directory => emptied.Contains(directory.Place)))
            contents.Add(new NewContents(directory, []) { Aside = Aside });
        Moves = decision.Moves;
        return new RepairDecision(null, contents);
    }

    private static RepairDecision Refuse(string reason) => RepairDecision.Refuse($"did not resize: {reason}");

    /// <summary>Returns why the members cannot get their data; null if they can.</summary>
    private string? AddMembers(
        LedgerMove move, IReadOnlyList<FoundDirectory> found, List<NewContents> contents)
    {
        var jobs = move.To.Managers.Count > 0
            ? CopiedJobs.ReadManagers(move.Copies)
            : CopiedJobs.ReadGates(move.Copies, move.To.LedgerGroups);
        if (jobs is null) return "this release cannot read the jobs";
        if (JobFileCopies.ListMissing(jobs.Files, found).FindAll(file => file.IsArchive) is [var missing, ..])
            return $"no directory has an intact {JobFileCopies.PathOf(missing)}, which holds ended jobs. Add "
                + "the directories of the other gates, or copy the file from a backup";

        foreach (var (target, directory) in targets.Zip(found))
        {
            if (!move.Members.Contains(target.Node)) continue;
            var records = move.Copies.RecordsOf(target.Groups);
            var state = DiskIdentity.Rebuild(target.Start, records, isRestore: false);
            if (state.Fault is { } fault) return fault.Message;
            var files = JobFileCopies.Plan(jobs.ListFiles(target.Groups), found);
            var log = target.WithLayout(state, LayoutOrigin.New);
            contents.Add(new NewContents(directory, [.. files, .. log]) { Aside = Aside });
        }

        return null;
    }
}

using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>Makes the directories of a new cluster's nodes. It never replaces data.</summary>
/// <param name="keepsUsed">Whether a directory with which its node has already run is no fault.</param>
public sealed class InitPlan(IReadOnlyList<RepairTarget> targets, bool keepsUsed) : IRepairPlan
{
    private readonly List<NodeId> _created = [];

    public string Command => "init";

    public IReadOnlyList<string> Places => [.. targets.Select(target => target.Place)];

    public IReadOnlyList<NodeId> Nodes => [.. targets.Select(target => target.Node)];

    /// <summary>The nodes that had no directory.</summary>
    public IReadOnlyList<NodeId> Created => _created;

    public RepairDecision Decide(IReadOnlyList<FoundDirectory> found)
    {
        var contents = new List<NewContents>();
        foreach (var (target, directory) in targets.Zip(found))
        {
            var state = DiskIdentity.Init(target.Start, directory.Files);
            var refusal = state.Fault?.Message;
            if (state.Fault?.Verdict == WalVerdict.HasIdentity)
            {
                var misfit = LayoutDecision.Of(target.Node, target.Layout, directory.Files).Refusal;
                if (misfit is null && (keepsUsed || DiskIdentity.IsUnused(directory.Files))) continue;
                refusal = misfit ?? refusal;
            }

            if (refusal is not null)
                return RepairDecision.Refuse($"did not change the data directory {target.Place}: {refusal}");
            var commands = target.WithLayout(state, LayoutOrigin.New);
            contents.Add(new NewContents(directory, commands) { OldNames = [] });
            _created.Add(target.Node);
        }

        return new RepairDecision(null, contents);
    }
}

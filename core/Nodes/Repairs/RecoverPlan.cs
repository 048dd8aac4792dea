using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>Begins a new life of a node whose data is lost. Its files of jobs stay, because their names prove
/// their content.</summary>
/// <param name="asked">The life's number; null for one above all that are known.</param>
public sealed class RecoverPlan(RepairTarget target, long? asked) : IRepairPlan
{
    public string Command => "recover";

    public IReadOnlyList<string> Places => [target.Place];

    public IReadOnlyList<NodeId> Nodes => [target.Node];

    public long Incarnation { get; private set; }

    /// <summary>The folder with what was left of its state; null if nothing was.</summary>
    public string? Aside { get; private set; }

    public RepairDecision Decide(IReadOnlyList<FoundDirectory> found)
    {
        var directory = found[0];
        var state = DiskIdentity.Recover(target.Start, asked, directory.Files);
        var refusal = state.Fault?.Message
            ?? LayoutDecision.Of(target.Node, target.Layout, directory.Files).Refusal;
        if (refusal is not null)
            return RepairDecision.Refuse($"did not change the data directory {target.Place}: {refusal}");

        List<string> oldNames = [.. directory.Names.Where(WalFiles.IsState)];
        Incarnation = state.Incarnation;
        Aside = oldNames.Count > 0 ? WalFiles.NextDamaged(directory.Files) : null;
        var contents = new NewContents(directory, target.WithLayout(state, LayoutOrigin.Unknown))
        {
            OldNames = oldNames,
            Aside = Aside,
        };
        return new RepairDecision(null, [contents]);
    }
}

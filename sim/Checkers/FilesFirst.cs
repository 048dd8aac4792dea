using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>No workload starts before all of its files are on its worker's disk, undamaged.</summary>
public sealed class FilesFirst() : Checker("files-first", CheckerViews.Effects)
{
    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is not NodeEffect.StartWorkload start) return;
        foreach (var file in start.Workflow.Files)
            Require(
                host.Files.IsWhole(file.Id),
                $"{host.Id} starts {start.Attempt} without its file {file.Name}");
    }
}

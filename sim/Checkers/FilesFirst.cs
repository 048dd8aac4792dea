using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>No workload starts before all of its files are on its worker's disk, undamaged. A gate
/// calls a file kept only if most gates have it.</summary>
public sealed class FilesFirst() : Checker("files-first", CheckerViews.Effects)
{
    // An answer can wait for the disk. Meanwhile, a read can find the file damaged.
    private readonly Dictionary<(NodeId Node, FileId File), Instant> _deletedAt = [];

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.UseFile { Order: FileEffect.Delete delete }
            && host.Files.Kept.Contains(delete.File))
            _deletedAt[(host.Id, delete.File)] = World.Now;
        if (effect is not NodeEffect.StartWorkload start) return;
        foreach (var file in start.Workflow.Files)
            Require(
                host.Files.IsWhole(file.Id),
                $"{host.Id} starts {start.Attempt} without its file {file.Name}");
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is not ClientRequest.KeepFile { File: var file }) return;
        if (response is not ClientResponse.FileHeld { IsKept: true }) return;
        var gates = World.Hosts.Where(one => one.Place.Role == NodeRole.Gate).ToList();
        var copies = gates.Count(gate => gate.Files.Kept.Contains(file) || gate.DiskLosses > 0
            || (_deletedAt.TryGetValue((gate.Id, file), out var at) && at > askedAt));
        Require(
            2 * copies > gates.Count, $"{file} is called kept, and {copies} of {gates.Count} gates have it");
    }
}

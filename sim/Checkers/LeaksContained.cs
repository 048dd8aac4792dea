using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Workloads never fill the memory of a small worker. The worker evicts the leak and spares its
/// neighbours, and the outcome names the worker's memory.</summary>
public sealed class LeaksContained() : Checker("leaks-contained", CheckerViews.Effects | CheckerViews.Sent)
{
    // A workload that has not grown for so long is no leak.
    private static readonly Duration Settled = Duration.FromSeconds(3);

    // The worker had stopped them for a reason of its own, which their outcome then names.
    private readonly SortedKeys<AttemptKey> _stopped = [];

    private long TotalBytes => ResourceTable.MemoryOf(World.Plan);

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.StopWorkload stop) _stopped.Add(stop.Attempt);
        if (effect is not NodeEffect.StartWorkload { MemoryLimit: { } limit } start) return;
        // A higher threshold allows more on purpose.
        if (World.Plan.Options.Worker is not { MemoryBytes: > 0, Resources.KillThreshold: <= 1 }) return;
        Require(limit < TotalBytes, $"{start.Attempt} may use {limit} bytes; {host.Id} has {TotalBytes}");
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (World.Processes.SmallMachineOf(process.Host.Place.Index) is not { } machine) return;
        Require(machine.PeakBytes < TotalBytes,
            $"the kernel kills {process.Host.Id}: it needs {machine.PeakBytes} of {TotalBytes} bytes");
        if (machine.Evictions.Find(scene => scene.Evicted.Process == process) is { } scene) Judge(scene);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.AttemptFinished { Attempt: var attempt, Outcome: var outcome }) return;
        if (World.Processes.Of(attempt) is not [.., { Eviction: not null } process]) return;
        if (process.Host != host || process.Life != host.Life || _stopped.Contains(attempt)) return;
        Require(
            outcome.State == AttemptState.KilledByGuard
                && outcome.Reason.Contains($"{TotalBytes >> 20}.0 MiB of memory", StringComparison.Ordinal),
            $"{attempt} was evicted, and its outcome is {outcome.State}: {outcome.Reason}");
    }

    private void Judge(EvictionScene scene)
    {
        var (evicted, attempt) = (scene.Evicted, scene.Evicted.Process.Attempt);
        Require(scene.FreeBytes < TotalBytes / 4, $"{attempt} is evicted with {scene.FreeBytes} bytes free");
        Require(!scene.IsRecovering, $"{attempt} is evicted while another eviction still frees memory");
        if (evicted.Process.Shape.Shape != RunawayShape.None) return;
        foreach (var other in scene.Others)
        {
            var isLeaking = other.Process.Shape.Shape == RunawayShape.Leak && other.GrewAt == World.Now;
            var blamedFrom = World.Now - evicted.GrewAt > Settled ? evicted.Bytes / 4 : evicted.Bytes;
            Require(!isLeaking || other.Bytes <= blamedFrom,
                $"{attempt} is evicted with {evicted.Bytes} bytes, while {other.Process.Attempt} leaks and "
                + $"has {other.Bytes}");
        }
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Studies.Crowds;

/// <summary>Compares the waits that nodes expect with the real ones. It judges nothing, because any single
/// wait can change for a good reason: another job comes, moves or ends early.</summary>
/// <remarks>It counts the jobs with one datacenter that start where they first waited.</remarks>
public sealed class ToldWaits() : Checker("told-waits", CheckerViews.Sent | CheckerViews.Effects)
{
    // The round trips of a start would decide the ratio of a shorter one.
    private static readonly Duration WaitMin = Duration.FromSeconds(2);

    private readonly Dictionary<JobId, Told> _byGates = [];
    private readonly Dictionary<SlotKey, Told> _byManagers = [];
    private readonly HashSet<JobId> _alone = [];

    public override bool IsRule => false;

    /// <summary>Each real wait, divided by the one that the gate expected when it chose the datacenter.
    /// </summary>
    public List<double> OfGates { get; } = [];

    /// <summary>The same for the first wait that the job's user was told.</summary>
    public List<double> OfManagers { get; } = [];

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is not NodeEffect.Emit(TelemetryEvent.JobAccepted accepted)) return;
        var decision = (host.Node as GateNode)?.RoutingOf(accepted.Job);
        if (decision?.Primaries.ToList() is not [var chosen]) return;
        _alone.Add(accepted.Job);
        var estimate = decision.View.Datacenters.First(place => place.Name.Text == chosen).Capacity.Estimate;
        if (estimate is { IsAtLeast: false, Start: var wait }) _byGates[accepted.Job] = new(World.Now, wait);
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.SlotReserved reserved)
            _byManagers.TryAdd(reserved.Slot, new Told(World.Now, reserved.Wait));
    }

    public override void OnProcessStarted(SimProcess process)
    {
        var slot = process.Attempt.Slot;
        if (!_alone.Remove(slot.Job) || slot.Epoch > 1) return;
        Compare(_byGates.GetValueOrDefault(slot.Job), OfGates);
        Compare(_byManagers.GetValueOrDefault(slot), OfManagers);
    }

    private void Compare(Told? told, List<double> ratios)
    {
        if (told?.Wait >= WaitMin)
            ratios.Add((double)(World.Now - told.At).Nanoseconds / told.Wait.Nanoseconds);
    }

    private sealed record Told(Instant At, Duration Wait);
}

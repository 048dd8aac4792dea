using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A worker refuses work while its machine is really overloaded, and only then.</summary>
public sealed class TrueStrain() : Checker("true-strain", CheckerViews.Sent | CheckerViews.Steps)
{
    // A worker counts its grace period in the samples that it gets in their order.
    private readonly SortedMap<NodeId, int> _highSamples = [];

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is not NodeInput.ResourcesSampled || host.Place.Role != NodeRole.Worker) return;
        if (verdict == NodeVerdict.Stale) return;
        var isHigh = World.Processes.GetStrain(host).IsBeyondLimit;
        _highSamples[host.Id] = isHigh ? _highSamples.GetValueOrDefault(host.Id) + 1 : 0;
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.WorkerHeartbeat { Resources: { } report }) return;
        if (ExcusesNodes(IsHit(Harm.Failures, World.Now, Scope.Node(host)))) return;

        var strain = World.Processes.GetStrain(host);
        Require(report.OverBudget is null || strain.WasNearLimit(World.Now),
            $"{host.Id} takes no work, and its machine is far from its limits: {report.OverBudget}");
        var config = World.Plan.Options.Worker.Resources;
        var seen = config.SampleInterval * (_highSamples.GetValueOrDefault(host.Id) - 2);
        Require(report.OverBudget is not null || !strain.StaysBeyondLimit || seen < config.GracePeriod,
            $"{host.Id} takes work, and its machine has long been beyond its limits");
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A worker refuses work while its machine is really overloaded, and only then.</summary>
public sealed class TrueStrain() : Checker("true-strain", CheckerViews.Sent)
{
    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.WorkerHeartbeat { Resources: { } report }) return;
        if (ExcusesNodes(IsHit(Harm.Failures, World.Now, Scope.Node(host)))) return;

        var strain = World.Processes.GetStrain(host);
        Require(report.OverBudget is null || strain.WasNearLimit(World.Now),
            $"{host.Id} takes no work, and its machine is far from its limits: {report.OverBudget}");
        Require(report.OverBudget is not null || !strain.StaysBeyondLimit,
            $"{host.Id} takes work, and its machine has long been beyond its limits");
    }
}

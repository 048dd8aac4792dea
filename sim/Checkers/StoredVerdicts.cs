using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A stored verdict counts all results of its job, also late ones. Gates store none while one of
/// them runs the previous release, which could not read it.</summary>
public sealed class StoredVerdicts() : Checker("stored-verdicts", CheckerViews.Steps)
{
    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (World.Plan.Build is null || host.Node is not GateNode gate) return;

        var upgradedGroups = gate.LedGroups.Where(group => gate.Ledger.VersionOf(group) > 0);
        foreach (var group in upgradedGroups)
        {
            var members = World.Topology.ReplicasOfGroup(group).Select(member => World.HostOf(member.Name));
            var older = members.FirstOrDefault(member => member.IsOtherBuild);
            Require(older is null, $"{host.Id} has ended the upgrade of group {group} before {older?.Id}");
        }
    }

    public override void OnEnd()
    {
        foreach (var host in World.Hosts)
        {
            if (host.Node is not GateNode gate) continue;
            foreach (var job in gate.Ledger.All)
            {
                if (job.Verdict is not { Ending.Requests: var judged }) continue;
                var results = job.Slots.SelectMany(slot => slot.Outcome?.Workflows ?? []);
                var reported = results.Sum(result => result.Stats.Requests);
                Require(judged >= reported,
                    $"{host.Id} has {reported} requests of {job.Id}, and its verdict counts {judged}");
            }
        }
    }
}

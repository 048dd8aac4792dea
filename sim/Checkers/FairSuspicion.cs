using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>With one fault, members soon know who is gone and who is back. They never suspect a member that
/// another one reaches for them, and take none for dead without time to contradict.</summary>
public sealed class FairSuspicion() : Checker("fair-suspicion", CheckerViews.Sent)
{
    // Two rounds of probes in a group of five, and the longest suspicion of a healthy node.
    private static readonly Duration SuspectedWithin = Duration.FromSeconds(12);
    private static readonly Duration DeadWithin = Duration.FromSeconds(30);
    private static readonly Duration SuspectedMin = Duration.FromSeconds(2);

    // A new process speaks to one member at once, and then the news spreads.
    private static readonly Duration AliveWithin = Duration.FromSeconds(8);

    // Members that take each other for dead speak only that often.
    private static readonly Duration ExchangeEvery = Duration.FromSeconds(30);
    private static readonly Duration LookEvery = Duration.FromMilliseconds(250);

    private readonly SortedMap<NodeId, Instant> _changedAt = [];
    private Instant _lookedAt = Instant.Zero;

    public override void OnStarted(SimHost host, RecoveredLog recovered) => _changedAt[host.Id] = World.Now;

    public override void OnEnded(SimHost host, CrashExtent extent) => _changedAt[host.Id] = World.Now;

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (World.Now < _lookedAt + LookEvery) return;

        _lookedAt = World.Now;

        foreach (var one in World.Hosts)
        {
            var swim = (one.Node as GateNode)?.Membership ?? (one.Node as ManagerNode)?.Membership;
            if (swim is null || IsStormy(Harm.Outages | Harm.Noise, Scope.Around(one), out var fault))
                continue;

            foreach (var (member, state) in swim.Others)
                Judge(one, World.HostOf(member.Name), state, fault);
        }
    }

    // A node that is cut off suspects everybody, and tells that when it is back.
    private bool WasCutOff(SimHost host) =>
        World.Faults.Hits.Between(Harm.Outages, World.Now - ExchangeEvery, World.Now, Scope.Around(host))
            .Any(hit => hit.Until < World.Now || hit.Fault is PlannedFault.Partition { To.Count: > 1 }
                || World.Topology.CopiesOf(host.Id) < 3);

    private void Judge(SimHost host, SimHost member, MemberState state, PlannedFault? fault)
    {
        if (!_changedAt.TryGetValue(member.Id, out var changed)) return;
        var since = World.Now - Instant.Later(changed, _changedAt[host.Id]);
        var isRight = (member.IsRunning, state) switch
        {
            (true, MemberState.Alive) => true,
            (true, _) when WasCutOff(host) => true,
            (true, _) => since <= AliveWithin
                && (changed >= Instant.Zero + fault?.At || state == MemberState.Unconfirmed),
            (false, MemberState.Alive) => since <= SuspectedWithin,
            (false, MemberState.Suspect) => since <= DeadWithin,
            (false, _) => since >= SuspectedMin,
        };
        Require(isRight,
            $"{host.Id} takes {member.Id} for {state}, which has been {(member.IsRunning ? "up" : "down")} "
            + $"since {changed}");
    }
}

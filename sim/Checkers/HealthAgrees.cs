using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>In a healed world, every running member has recent health records of all others, and none is
/// under pressure.</summary>
/// <param name="healthOf">A node's members and their health as it knows them; null for a node without
/// membership.</param>
public sealed class HealthAgrees(Func<SimHost, (Swim Members, HealthPiggyback Health)?> healthOf)
    : HealedAgreement("health-agrees", CheckerViews.None, Bound)
{
    /// <summary>Members must first be heard, as in <see cref="MembersAgree"/>, and then send their
    /// health.</summary>
    private static readonly Duration Bound = Duration.FromMinutes(6) + HealthPiggyback.Staleness;

    public HealthAgrees()
        : this(host => host.Node switch
        {
            GateNode gate => (gate.Membership, gate.MemberHealth),
            ManagerNode manager => (manager.Membership, manager.MemberHealth),
            _ => null,
        })
    {
    }

    protected override string? Disagreement()
    {
        // Without measurements, nobody sends health records.
        if (World.Plan.Options.Host.LookInterval is null) return null;
        foreach (var host in World.Hosts)
        {
            if (!host.IsRunning || healthOf(host) is not { } known) continue;
            foreach (var (member, _) in known.Members.Others)
            {
                if (!World.HostOf(member.Name).IsRunning) continue;
                if (known.Health.Of(member, host.LocalNow) is not { } health)
                    return $"{host.Id} does not know how {member} is";
                if (Math.Max(health.CpuPermille, health.MemoryPermille) >= Pressure.High * 1000)
                    return $"{host.Id} takes {member} for pressed: {health}";
            }
        }

        return null;
    }
}

using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers.Beliefs;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Search.Coyote.Bounded;
using Hyperscale.Det.Sim.Search.Coyote.Decisions;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Monitors;
using static Hyperscale.Det.Sim.Search.Coyote.Nodes.Fault;

namespace Hyperscale.Det.Sim.Search.Coyote.Suites;

/// <summary>News of members, resources and free cores is late, lost, or overtaken by newer news.</summary>
internal static class GossipDelays
{
    public static readonly GossipProgram Restart =
        new("gossip of a manager that restarts", LateNews.Gossip, Rounds: 2);

    public static readonly GossipProgram Heartbeats = new("late heartbeats", LateNews.Heartbeats, Rounds: 2);

    public static readonly ClusterProgram Managers =
        new("gossip of managers", Gates: 1, Managers: [3], [CutOff, Pause, SenderCrashes, .. OfMessages])
        {
            Orders = Ordered.AlsoGossip,
            Work = Duration.FromSeconds(2),
            FailPerThousand = 300,
        };

    public static readonly ClusterProgram Gates =
        new("gates share free cores", Gates: 3, Managers: [1, 1], [CutOff, SenderCrashes, .. OfMessages])
        {
            Orders = Ordered.AlsoGossip,
            LedgerGroups = 3,
            Workers = [1],
            Jobs = 3,
            IsRouted = true,
            Victims = [NodeRole.Gate, NodeRole.Manager],
        };

    public static readonly GossipProgram Copies =
        new("gossip comes twice", LateNews.Gossip, Rounds: 1) { RepeatsMessages = true };

    public static readonly BoundedProgram Resources = new(
        new("news of resources", Gates: 1, Managers: [3], []) { Work = Duration.FromSeconds(1) },
        new("the job's arrival", _ => true), Departure.OfGossip)
    {
        IsAboutGossip = true,
        Lasts = GossipRounds.Interval,
        Workloads = 1,
    };

    public static readonly BoundedProgram Cores = Resources with
    {
        Name = "news of free cores",
        Cluster = Resources.Cluster with { Gates = 3, Managers = [1] },
    };

    public static readonly PlantedBug OldNews = PlantedBug.InEffects(
        "a-second-life-tells-nothing", nameof(GossipConverges), Restart, effect =>
            effect is GossipEffect.Gossip gossip
                ? gossip with { Views = [.. gossip.Views.Where(view => view.Version.Life == 1)] }
                : effect);

    public static readonly PlantedBug LateCores = PlantedBug.InMessages(
        "the-last-heartbeat-to-arrive-wins", RightBeliefs.Rule, Cores, new((to, sent) =>
            sent is Message.ManagerHeartbeat beat
                ? beat with { Version = beat.Version + to.Host.LocalNow.Nanoseconds }
                : sent));

    public static readonly Suite Suite = new(
        "gossip-delays", [Restart, Heartbeats, Copies], [Managers, Gates], [OldNews, LateCores],
        [Probe.MemberSuspected, Probe.SuspicionContradicted, Probe.DebitOfOtherGateCounted])
    {
        Searches = [Resources, Cores],
        SchedulesInCi = 200,
    };
}

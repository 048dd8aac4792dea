using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers.Beliefs;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Search.Coyote.Bounded;
using Hyperscale.Det.Sim.Search.Coyote.Decisions;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Monitors;

namespace Hyperscale.Det.Sim.Search.Coyote.Suites;

/// <summary>News of members, resources and free cores is late, lost, or overtaken by newer news.</summary>
internal static class GossipDelays
{
    public static readonly GossipProgram Restart =
        new("gossip of a manager that restarts", LateNews.Gossip, Rounds: 2);

    public static readonly GossipProgram Heartbeats = new("late heartbeats", LateNews.Heartbeats, Rounds: 2);

    public static readonly DrawnProgram Clusters = new("clusters with late gossip")
    {
        Gates = [1, 3, 3],
        Managers = [[3], [1, 1], [1, 1], [3, 1]],
        LedgerGroups = [3],
        Jobs = [3, 4],
        GapMilliseconds = [0, 30, 100, 300, 600, 2500],
        FailPerThousand = [0, 0, 300],
        RoutedShare = 90,
        Requests = [],
        IsAboutGossip = true,
    };

    public static readonly GossipProgram Copies =
        new("gossip comes twice", LateNews.Gossip, Rounds: 1) { RepeatsMessages = true };

    public static readonly BoundedProgram Resources = new(
        "news of resources", new(Gates: 1, Managers: [3]), new("the job's arrival", _ => true),
        Departure.OfGossip)
    {
        Work = Duration.FromSeconds(1),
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
        "gossip-delays", [Restart, Heartbeats, Copies], Clusters, [OldNews, LateCores],
        [Probe.MemberSuspected, Probe.MemberReturned, Probe.WorkflowQueuedForCores])
    {
        Searches = [Resources, Cores],
        SchedulesInCi = 60,
    };
}

using static Hyperscale.Det.Sim.Search.Coyote.Suites.GossipDelays;

namespace Hyperscale.Det.Tests.Exploration.Suites;

/// <summary>Late news never replaces newer news, and all nodes agree in the end.</summary>
[Slow]
public sealed class GossipDelaysTests(ITestOutputHelper output) : SuiteTests(output)
{
    [Fact]
    public void Managers_agree_after_a_restart_in_every_order() => EveryScheduleHolds(Restart);

    [Fact]
    public void A_gate_learns_the_newest_use_in_every_order_of_heartbeats() => EveryScheduleHolds(Heartbeats);

    [Fact]
    public void Real_nodes_agree_on_members_and_resources() =>
        SampleHolds(Clusters, Pct(schedules: 10));

    [Fact]
    public void A_manager_that_is_silent_after_its_restart_is_found() => MonitorFinds(OldNews);

    [Fact]
    public void A_gate_that_believes_a_late_heartbeat_is_found() => MonitorFinds(LateCores);

    [Fact]
    public void A_copy_of_gossip_changes_nothing() =>
        EveryScheduleHolds(Copies);

    [Fact]
    public void Real_managers_take_the_newest_resources() =>
        UsualOrderHolds(Resources);

    [Fact]
    public void Real_gates_know_the_free_cores() =>
        UsualOrderHolds(Cores);
}

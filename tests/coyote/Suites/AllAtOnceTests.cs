using static Hyperscale.Det.Sim.Search.Coyote.Suites.AllAtOnce;

namespace Hyperscale.Det.Tests.Exploration.Suites;

/// <summary>Duplicate submissions, view changes, failures and late gossip together.</summary>
[Slow]
public sealed class AllAtOnceTests(ITestOutputHelper output) : SuiteTests(output)
{
    [Fact]
    public void A_key_keeps_its_answer_in_every_order() => EveryScheduleHolds(Key);

    [Fact]
    public void A_real_cluster_keeps_every_promise() =>
        SampleHolds(Clusters, Pct(schedules: 10));

    // It needs many schedules of the largest cluster.
    [Fact(Explicit = true)]
    public void A_manager_that_ignores_the_budget_after_a_suspicion_is_found() => MonitorFinds(LonelyManager);
}

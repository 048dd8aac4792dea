using static Hyperscale.Det.Sim.Search.Coyote.Suites.Failures;

namespace Hyperscale.Det.Tests.Exploration.Suites;

/// <summary>Budgets, guards and deadlines hold, whatever fails.</summary>
public sealed class FailuresTests(ITestOutputHelper output) : SuiteTests(output)
{
    [Fact]
    public void Only_one_datacenter_gets_the_last_retry_in_every_order() => EveryScheduleHolds(LastRetry);

    [Fact]
    [Slow]
    public void Repeated_news_of_one_retry_is_not_taken_for_the_next() => EveryScheduleHolds(SecondRetry);

    [Fact]
    [Slow]
    public void Two_datacenters_share_the_limit_of_a_workflow_in_every_order() =>
        EveryScheduleHolds(SharedCap);

    [Fact]
    [Slow]
    public void A_guard_kills_only_a_lasting_excess_in_every_order() => EveryScheduleHolds(Guard);

    [Fact]
    public void Real_nodes_keep_the_retry_budget_when_anything_fails() =>
        SampleHolds(Clusters, Pct(schedules: 10));

    [Fact]
    public void A_datacenter_that_takes_the_whole_budget_is_found() => MonitorFinds(GreedyManager);

    [Fact]
    public void A_grant_that_never_leaves_the_gate_is_found() => MonitorFinds(MuteGate);

    [Fact]
    public void A_client_that_sees_another_end_is_found() => MonitorFinds(HopefulClient);

    [Fact]
    public void A_guard_that_kills_below_the_budget_is_found() => MonitorFinds(HarshGuard);

    [Fact]
    public void A_guard_that_sends_no_sigkill_is_found() => MonitorFinds(MildGuard);

    [Fact]
    public void A_lost_question_or_answer_costs_no_retry() => EveryScheduleHolds(LostNews);

    [Fact]
    public void A_repeated_question_or_answer_gives_no_retry() => EveryScheduleHolds(RepeatedNews);
}

using static Hyperscale.Det.Sim.Search.Coyote.Suites.DuplicateSubmissions;

namespace Hyperscale.Det.Tests.Exploration.Suites;

/// <summary>A key makes one job and has one answer, however its submissions race.</summary>
public sealed class DuplicateSubmissionsTests(ITestOutputHelper output) : SuiteTests(output)
{
    [Fact]
    public void Three_submissions_make_one_job_in_every_order() => EveryScheduleHolds(ThreeSubmissions);

    [Fact]
    public void A_repeat_is_answered_whenever_the_timers_fire() => EveryScheduleHolds(ImpatientRepeat);

    [Fact]
    public void Real_gates_give_each_key_one_answer() =>
        SampleHolds(Clusters, Pct(schedules: 10));

    [Fact]
    public void A_gate_that_takes_a_pending_key_for_free_is_found() => MonitorFinds(HastyGate);

    [Fact]
    public void A_repeated_message_makes_no_second_job() => EveryScheduleHolds(Copy);

    [Fact]
    public void A_leader_without_its_lease_promises_nothing() => EveryScheduleHolds(LostLease);

    [Fact]
    public void A_key_outlives_a_real_view_change() =>
        UsualOrderHolds(TwiceInViewChange);
}

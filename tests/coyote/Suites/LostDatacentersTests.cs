using static Hyperscale.Det.Sim.Search.Coyote.Suites.LostDatacenters;

namespace Hyperscale.Det.Tests.Exploration.Suites;

/// <summary>A job ends, and keeps its total, when a datacenter is lost.</summary>
[Slow]
public sealed class LostDatacentersTests(ITestOutputHelper output) : SuiteTests(output)
{
    [Fact]
    public void A_late_result_and_the_deadline_end_a_job_once_in_every_order() =>
        EveryScheduleHolds(LateResult);

    [Fact]
    public void A_job_ends_without_a_silent_datacenter_in_every_order() => EveryScheduleHolds(Silence);

    [Fact]
    public void A_move_and_a_retry_share_the_budget_in_every_order() => EveryScheduleHolds(Move);

    [Fact]
    public void A_real_job_ends_and_keeps_its_total() =>
        SampleHolds(Clusters, Pct(schedules: 10));

    [Fact]
    public void A_deadline_that_is_never_proposed_is_found() => MonitorFinds(PatientGate);

    // Each schedule has a minute of load.
    [Fact(Explicit = true)]
    public void A_cut_off_datacenter_that_goes_on_is_found() => MonitorFinds(StubbornDatacenter);
}

using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Search.Coyote.Bounded;
using static Hyperscale.Det.Sim.Search.Coyote.Suites.ViewChanges;

namespace Hyperscale.Det.Tests.Exploration.Suites;

/// <summary>A new leader keeps what the last one has promised.</summary>
[Slow]
public sealed class ViewChangesTests(ITestOutputHelper output) : SuiteTests(output)
{
    [Fact]
    public void A_key_outlives_its_leader_in_every_order() => EveryScheduleHolds(Key);

    [Fact]
    public void A_retry_outlives_its_manager_in_every_order() => EveryScheduleHolds(Retry);

    [Fact]
    public void Real_leaders_keep_what_the_last_ones_promised() =>
        SampleHolds(Clusters, Pct(schedules: 10));

    [Fact]
    public void One_datacenter_gets_the_last_retry_of_three_gates() =>
        UsualOrderHolds(LastRetryAtGates);

    [Fact]
    public void One_datacenter_of_three_managers_gets_the_last_retry() =>
        UsualOrderHolds(LastRetryAtManagers);

    [Fact]
    public void A_job_completes_when_its_worker_dies_with_its_primary() => UsualOrderHolds(WorkerWithPrimary);

    [Fact]
    public void A_job_completes_without_a_silent_datacenter() =>
        UsualOrderHolds(EnoughResults);

    // The search found this: the next leader came after the deadline, and failed the job at once.
    [Fact]
    public void A_timely_result_outlives_a_leader_that_is_cut_off() => UsualOrderHolds(Deadline with
    {
        UsualFault = Departure.OfPrimary(NodeRole.Gate).Single(one => one.Name.Contains("cut off")),
    });

    [Fact]
    public void A_new_leader_that_forgets_keys_is_found() => MonitorFinds(ForgetfulLeader);

    [Fact]
    public void An_old_leader_that_leaves_its_clients_waiting_is_found() => MonitorFinds(SilentLeader);
}

using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>Worlds with a total load that are too rare for the seeds of CI.</summary>
public sealed class TotalSeedsTests
{
    [Fact]
    public void A_long_job_does_not_pass_without_a_part_of_its_spike() => Passes(34);

    [Fact]
    public void A_job_with_much_load_does_not_pass_with_half_of_its_peak() => Passes(109);

    [Fact]
    public void Best_effort_does_not_end_a_part_that_has_moved() => Passes(173);

    [Fact]
    public void A_late_question_does_not_delay_a_part_that_has_stopped() => Passes(700_921);

    [Fact]
    public void A_moved_part_keeps_its_steps_if_its_first_worker_had_completed() => Passes(700_752);

    [Fact]
    public void A_cluster_without_retries_accepts_no_job_that_must_move() => Passes(700_830);

    [Fact]
    public void A_load_that_is_killed_before_its_first_report_is_unknown() => Passes(810_479);

    private static void Passes(ulong seed) =>
        Assert.Null(PlanRunner.Run(PlanGenerator.Generate(seed, Profile.Named("totals")!)).Failure);
}

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using static Hyperscale.Det.Tests.Core.Jobs.Scheduling.PlanBench;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Jobs.Scheduling;

public sealed class JobNeedsTests
{
    [Fact]
    public void Workflows_that_wait_for_each_other_share_their_cores() =>
        AssertShape(Chain((3, 10), (2, 5), (4, 5)), length: 20, cores: 4, peakAfter: 15);

    [Fact]
    public void Workflows_that_run_beside_each_other_need_theirs_at_once()
    {
        AssertShape(new([Step(1, 10), Step(2, 5), Step(3, 7)]), length: 10, cores: 6, peakAfter: 0);
        // The third begins when the second has ended, beside the first.
        AssertShape(new([Step(1, 10), Step(2, 5), Step(3, 5, 1)]), length: 10, cores: 4, peakAfter: 5);
    }

    [Fact]
    public void A_pause_takes_time_and_no_cores()
    {
        var later = Step(2, 5, 0) with { Pause = Seconds(30) };

        AssertShape(new([Step(3, 10), later]), length: 45, cores: 3, peakAfter: 0);
        AssertShape(new([Step(3, 10), later, Step(1, 40)]), length: 45, cores: 4, peakAfter: 0);
    }

    [Fact]
    public void The_peak_of_any_job_is_between_its_largest_workflow_and_all_of_them() =>
        JobGens.JobSpec.Sample(spec =>
        {
            var needs = new JobNeeds(spec.Workflows);
            Assert.InRange(
                needs.CoresAtPeak, spec.Workflows.Max(w => w.Cores), spec.Workflows.Sum(w => (long)w.Cores));
            Assert.True(needs.Length <= JobDeadline.CriticalPath(spec.Workflows));
        });

    private static void AssertShape(JobNeeds needs, int length, int cores, int peakAfter) => Assert.Equal(
        (Seconds(length), cores, Seconds(peakAfter)), (needs.Length, needs.CoresAtPeak, needs.PeakAfter));
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

public sealed class UnknownLoadTests
{
    private static readonly SlotStatus Silent = new(0, "east", SlotPhase.Running, "", null, []);

    [Theory]
    [InlineData(AttemptState.Lost, 0, 0, 0, true)]
    [InlineData(AttemptState.Lost, 0, 2, 5, true)]
    [InlineData(AttemptState.Lost, 0, 2, 0, true)]
    [InlineData(AttemptState.Lost, 7, 2, 5, false)]
    [InlineData(AttemptState.Cancelled, 0, 0, 5, true)]
    [InlineData(AttemptState.Failed, 0, 0, 0, false)]
    public void A_zero_is_unknown_if_the_attempt_may_have_sent_more_than_it_reported(
        AttemptState state, long requests, int ranSeconds, int unknownSeconds, bool isUnknown)
    {
        var stats = AttemptStats.None with { Requests = requests, Ran = Duration.FromSeconds(ranSeconds) };
        var attempt = new AttemptOutcome(state, "", null, stats, default)
        {
            Unknown = Duration.FromSeconds(unknownSeconds),
        };
        var outcome = new SlotOutcome(SlotState.Failed, "", [new WorkflowResult(0, 1, "worker", attempt)]);

        AssertUnknown(isUnknown, Silent with { Phase = SlotPhase.Reported, Outcome = outcome });
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(7, false)]
    public void A_zero_in_the_last_progress_of_a_silent_datacenter_is_unknown(long requests, bool isUnknown)
    {
        var stats = AttemptStats.None with { Requests = requests };
        var progress = new WorkflowProgress(0, WorkflowPhase.Running, "worker", stats);

        AssertUnknown(isUnknown, Silent with { Workflows = [progress] });
    }

    [Fact]
    public void Only_workflows_that_make_load_are_unknown_in_an_unheard_datacenter()
    {
        var slot = Silent with { IsUnheard = true };

        Assert.Equal([0], UnknownLoad.ListWorkflows(CreateJob(JobState.Running, slot), slot));
    }

    private static void AssertUnknown(bool isUnknown, SlotStatus slot)
    {
        var job = CreateJob(JobState.Failed, slot);

        Assert.Equal(isUnknown, UnknownLoad.ListWorkflows(job, slot).Contains(0));
        Assert.Equal(isUnknown, JobReport.Of(job).Totals.IsUnknown);
    }

    private static JobStatus CreateJob(JobState state, SlotStatus slot)
    {
        var spec = TestJob.ReadValid("""
            { "name": "j", "workflows": [
              { "name": "w", "kind": "http", "rate": 10, "duration": "9s", "http": { "url": "http://h" } },
              { "name": "x", "kind": "exec", "duration": "1s", "exec": { "command": ["true"] } } ] }
            """);
        return new JobStatus(default, spec, state, "", 0, default, null, [slot]);
    }
}

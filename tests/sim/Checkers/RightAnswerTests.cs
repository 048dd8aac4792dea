using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Sim.Checkers.Answers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Tests.Sim.Checkers;

/// <summary>Real nodes run one job, and the model then gets a false answer about it. Wrong reports of a true
/// status are the work of mutants.</summary>
public sealed class RightAnswerTests
{
    private readonly RightAnswer _rule = new();
    private readonly World _world;
    private readonly JobStatus _job;

    public RightAnswerTests()
    {
        _world = new World(CheckerPlans.OneSubmission, [_rule]);
        _world.Run();
        var gate = _world.HostOf(CheckerBench.Gate);
        _job = ((GateNode)gate.Node!).FindEndedStatus(_world.Clients.Accepted.Keys.Single(), gate.LocalNow)!;
    }

    private WorkflowResult Result => _job.Slots[0].Outcome!.Workflows[0];

    [Fact]
    public void The_true_answer_is_right()
    {
        Answer(_job with { Revision = _job.Revision + 1 });

        Assert.True(Result.Stats.Requests > 0);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(1)]
    public void One_request_too_many_or_too_few_is_wrong(int error) => AssertWrong(
        "which its process has not reported",
        With(Result.Stats with { Requests = Result.Stats.Requests + error }));

    [Fact]
    public void Other_latencies_are_wrong() => AssertWrong(
        "the total has",
        With(Result.Stats with { Succeeded = LatencyHistogram.From([(1, Result.Stats.Succeeded.Count)]) }));

    [Fact]
    public void An_attempt_that_nobody_has_started_is_wrong() =>
        AssertWrong("attempts 2; right is 1", With(Result with { Attempts = 2 }));

    [Theory]
    [InlineData(AttemptState.Failed)]
    [InlineData(AttemptState.Lost)]
    [InlineData(AttemptState.KilledByGuard)]
    public void An_attempt_cannot_have_ended_otherwise_than_its_process(AttemptState state) =>
        AssertWrong(
            "has the wrong state; right is Completed. Its process exited with 0",
            With(Result with { Outcome = Result.Outcome with { State = state } }));

    [Fact]
    public void A_doubt_about_complete_numbers_is_wrong() => AssertWrong(
        "unknown time",
        With(Result with { Outcome = Result.Outcome with { Unknown = Duration.FromSeconds(1) } }));

    [Theory]
    [InlineData(JobState.Failed, "right is 'Completed'")]
    [InlineData(JobState.Cancelled, "was cancelled by nobody")]
    public void Another_end_of_the_job_is_wrong(JobState state, string words) =>
        AssertWrong(words, _job with { State = state });

    [Fact]
    public void An_answer_must_not_change_without_a_new_entry()
    {
        var failure = Assert.Throws<CheckFailedException>(() => Answer(_job with { Reason = "another" }));

        Assert.Contains("changes report", failure.Message, StringComparison.Ordinal);
    }

    private JobStatus With(AttemptStats stats) =>
        With(Result with { Outcome = Result.Outcome with { Stats = stats } });

    private JobStatus With(WorkflowResult result)
    {
        var slot = _job.Slots[0];
        return _job with { Slots = [slot with { Outcome = slot.Outcome! with { Workflows = [result] } }] };
    }

    private void AssertWrong(string words, JobStatus told)
    {
        var failure =
            Assert.Throws<CheckFailedException>(() => Answer(told with { Revision = _job.Revision + 1 }));

        Assert.Contains(words, failure.Message, StringComparison.Ordinal);
    }

    private void Answer(JobStatus told) => _rule.OnAnswer(
        _world.HostOf(CheckerBench.Client), new ClientRequest.GetJob(told.Id),
        new ClientResponse.Status(told),
        _world.Now);
}

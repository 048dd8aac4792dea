using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Checkers;
using Barrier = Hyperscale.Det.Nodes.Barrier;

namespace Hyperscale.Det.Tests.Sim.Checkers;

/// <summary>The checkers of what clients are told notice what they are there for.</summary>
public sealed class AnswerCheckersTests
{
    [Fact]
    public void A_job_that_ends_twice_is_noticed()
    {
        var bench = new CheckerBench(new OneCompletion());
        bench.Answer(Status(CheckerBench.Status(JobState.Completed)));

        Assert.Contains("ended as Failed", bench.Breaks(() =>
            bench.Answer(Status(CheckerBench.Status(JobState.Failed)))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_result_that_changes_after_the_end_is_noticed()
    {
        var bench = new CheckerBench(new OneCompletion());
        var before = CheckerBench.Ended(CheckerBench.Completed(AttemptStats.None));
        var after = CheckerBench.Ended(CheckerBench.Completed(AttemptStats.None with { Requests = 1 }));
        bench.Answer(Status(CheckerBench.Status(JobState.Completed, "because", before)));

        Assert.Contains("other results", bench.Breaks(() => bench.Answer(
            Status(CheckerBench.Status(JobState.Completed, "because", after)))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_job_that_runs_again_after_its_end_is_noticed_unless_the_question_is_older()
    {
        var bench = new CheckerBench(new OneCompletion());
        var before = bench.World.Now;
        bench.Run();
        bench.Answer(Status(CheckerBench.Status(JobState.Completed)));
        bench.Answer(Status(CheckerBench.Status(JobState.Running)), askedAt: before);
        bench.Run();

        Assert.Contains("is Running", bench.Breaks(() =>
            bench.Answer(Status(CheckerBench.Status(JobState.Running)))), StringComparison.Ordinal);
    }

    [Fact]
    public void Two_jobs_of_one_submission_are_noticed()
    {
        var bench = new CheckerBench(new OneJobPerSubmission());
        var gate = bench.Host(CheckerBench.Gate);

        Start(new JobId(0, 1));
        var message = bench.Breaks(() => Start(new JobId(0, 2)));

        Assert.Contains("submission job started", message, StringComparison.Ordinal);

        void Start(JobId job)
        {
            var start = new Message.StartSlot(new SlotKey(job, 0, 1), Fence: 1);
            var manager = bench.Host(CheckerBench.Manager).Id;
            bench.Checker.OnEffect(gate, new NodeEffect.Emit(new TelemetryEvent.JobAccepted(job, "job")));
            bench.Checker.OnSent(gate, manager, start);
        }
    }

    [Fact]
    public void Progress_that_falls_is_noticed()
    {
        var bench = new CheckerBench(new ProgressRises());
        bench.Run(seconds: 10);
        bench.Answer(Status(CheckerBench.Status(JobState.Running, "", Running(requests: 5))));
        bench.Run();

        var fallen = Status(CheckerBench.Status(JobState.Running, "", Running(requests: 4)));
        Assert.Contains(
            "shows 4 requests", bench.Breaks(() => bench.Answer(fallen)), StringComparison.Ordinal);
    }

    [Fact]
    public void An_acknowledged_job_that_is_not_found_is_noticed()
    {
        var plan = CheckerPlans.OneSubmission;
        var bench = new CheckerBench(new AcknowledgedJobs(), plan);
        var accepted = new ClientResponse.Accepted(CheckerBench.Job);
        bench.Nodes.At(CheckerBench.Client).OnInput = (input, _, outbox) =>
        {
            if (input is NodeInput.ClientRequested { Request: ClientRequest.SubmitJob } submit)
                outbox.Emit(new NodeEffect.Reply(submit.RequestId, accepted, Barrier.None));
        };
        bench.Run();

        Assert.Contains("is not found", bench.Breaks(() =>
            bench.Answer(new ClientResponse.NotFound(CheckerBench.Job))), StringComparison.Ordinal);
    }

    [Fact]
    public void A_second_answer_to_one_request_is_noticed()
    {
        var bench = new CheckerBench(new OneAnswer(), CheckerPlans.OneSubmission);
        var answer = new NodeEffect.Reply(
            1, new ClientResponse.Unavailable("busy", Duration.Zero), Barrier.None);
        bench.Nodes.Answer<NodeInput.ClientRequested>(CheckerBench.Client, answer, answer);

        Assert.Contains(
            "answers request 1, which is not open", bench.BreaksWhenRun(), StringComparison.Ordinal);
    }

    private static SlotStatus Running(long requests) => new(
        0, "dc-a", SlotPhase.Running, "", null,
        [
            new WorkflowProgress(
                0, WorkflowPhase.Running, CheckerBench.Worker,
                AttemptStats.None with { Requests = requests }),
        ]);

    private static ClientResponse.Status Status(JobStatus job) => new(job);
}

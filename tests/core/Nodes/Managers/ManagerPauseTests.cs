using Hyperscale.Det.Jobs;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Managers;

/// <summary>A pause between a workflow and those that it depends on.</summary>
public sealed class ManagerPauseTests
{
    private static readonly JobSpec Paused = Job(
        Workflow("first"), Workflow("second", 1, 0) with { Pause = Seconds(30) });

    private readonly ManagerBench _bench = new();

    public ManagerPauseTests()
    {
        _bench.Join(Worker1);
        _bench.Run(Paused);
        _bench.Pass(Seconds(7), Worker1);
        _bench.Finish(Worker1, Attempt(1));
        _bench.Forget();
    }

    [Fact]
    public void A_workflow_starts_when_its_pause_is_over()
    {
        _bench.Pass(Seconds(29), Worker1);
        Assert.Empty(_bench.SentTo<Message.StartAttempt>(Worker1));

        _bench.Pass(Seconds(1), Worker1);

        Assert.Equal(Attempt(1, 1), Assert.Single(_bench.SentTo<Message.StartAttempt>(Worker1)).Attempt);
    }

    [Fact]
    public void Others_use_its_cores_during_the_pause()
    {
        _bench.Run(Job(), job: 2);

        Assert.Equal(Attempt(2), Assert.Single(_bench.SentTo<Message.StartAttempt>(Worker1)).Attempt);
    }

    [Fact]
    public void A_job_that_would_outlast_the_pause_waits()
    {
        _bench.Run(Job(Workflow() with { Duration = Seconds(31) }), job: 2);
        _bench.Pass(Seconds(30), Worker1);

        Assert.Equal(Attempt(1, 1), Assert.Single(_bench.SentTo<Message.StartAttempt>(Worker1)).Attempt);
    }

    [Theory]
    [InlineData(31, null)]
    [InlineData(50, "it waited 20s for its cores in east, after the job had started")]
    public void Its_result_tells_of_a_wait_for_a_job_that_ran_too_long(int seconds, string? note)
    {
        _bench.Run(Job(Workflow() with { Timeout = Seconds(60) }), job: 2);
        _bench.Accept(Worker1, Attempt(2));
        _bench.Pass(Seconds(seconds), Worker1);
        _bench.Finish(Worker1, Attempt(2));
        _bench.Finish(Worker1, Attempt(1, 1));

        var notes = _bench.Node.Ledger.Find(Slot())!.Outcome!.Workflows[1].Outcome.Stats.Notes;
        Assert.Equal(note, notes.SingleOrDefault()?.Text);
    }

    [Fact]
    public void The_gate_hears_of_the_pause_and_that_nothing_waits_for_cores()
    {
        _bench.Pass(Seconds(2), Worker1);

        var told = _bench.SentTo<Message.SlotProgressed>(Gate)[^1].Workflows[1];
        Assert.Equal((WorkflowPhase.Waiting, "pauses for 30s after 'first'"), (told.Phase, told.Reason));
        Assert.Equal(Seconds(30), told.Wait!.Until!.Value - told.Wait.Since);
    }

    [Fact]
    public void A_restarted_manager_goes_on_with_the_pause()
    {
        _bench.Pass(Seconds(20), Worker1);
        _bench.Restart();
        _bench.Join(Worker1, boot: 1);
        _bench.Pass(Seconds(9), Worker1);
        Assert.Empty(_bench.SentTo<Message.StartAttempt>(Worker1));

        _bench.Pass(Seconds(1), Worker1);

        Assert.Single(_bench.SentTo<Message.StartAttempt>(Worker1));
    }

    [Fact]
    public void A_cancelled_slot_forgets_the_pause()
    {
        _bench.Receive(Gate, new Message.CancelSlot(Slot(), 1, "enough"));
        _bench.Pass(Seconds(40), Worker1);

        Assert.Empty(_bench.SentTo<Message.StartAttempt>(Worker1));
        Assert.Equal(SlotState.Cancelled, _bench.Node.Ledger.Find(Slot())!.Outcome!.State);
    }
}

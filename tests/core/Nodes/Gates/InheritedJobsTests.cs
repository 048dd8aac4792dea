using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>A new leader with two running jobs, of which it resumes only the first at once.</summary>
public sealed class InheritedJobsTests
{
    private readonly GateBench _bench = new(
        GateBench.OneGate with { LedgerGroups = 1 }, GateConfig.Default with { ResumedAtOnce = 1 });

    private readonly SlotKey _second;

    public InheritedJobsTests()
    {
        _bench.Run(Specs.Job(only: ["east"]));
        _second = _bench.Run(Specs.Job(only: ["east"]));
        _bench.Restart();
    }

    [Fact]
    public void Progress_that_comes_before_the_resume_is_kept()
    {
        var progress =
            new WorkflowProgress(0, WorkflowPhase.Running, "w", AttemptStats.None with { Requests = 7 });

        _bench.Receive(GateBench.East, new Message.SlotProgressed(_second, new BootId(1), 1, [progress]));
        _bench.Pass(_bench.Config.ResumeInterval);

        Assert.Equal(7, Assert.Single(_bench.Status(_second.Job).Slots[0].Workflows).Stats.Requests);
    }

    [Fact]
    public void A_job_whose_start_is_confirmed_before_the_resume_has_its_deadline()
    {
        _bench.Receive(GateBench.East, new Message.SlotStarted(_second));

        _bench.Pass(Duration.FromMinutes(30));

        Assert.True(_bench.Job(_second.Job).IsEnded);
    }

    [Fact]
    public void A_cancellation_before_the_resume_is_sent_once()
    {
        _bench.Ask(new ClientRequest.CancelJob(_second.Job));
        _bench.Pass(_bench.Config.ResumeInterval);

        Assert.Single(_bench.Sent, sent => sent.Message is Message.CancelSlot);
    }

    [Fact]
    public void A_cancelled_job_does_not_wait_for_its_turn()
    {
        _bench.Ask(new ClientRequest.CancelJob(_second.Job));
        _bench.Forget();

        _bench.Restart();

        Assert.Single(_bench.Sent, sent => sent.Message is Message.CancelSlot);
    }
}

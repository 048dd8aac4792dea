using Hyperscale.Det.Jobs;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Workers;

public sealed class WorkerHandoverTests
{
    private static readonly WorkflowSpec Load = new(
        "load", WorkflowKind.Http, 1, Seconds(100), Seconds(5), Vus: 1, null, [],
        new HttpSpec("GET", "http://target.example/", [], null, [], Seconds(1)), null, null);

    private readonly WorkerBench _bench = new(hasLease: false);

    private AttemptOutcome Outcome => Assert.Single(_bench.Sent.OfType<Message.AttemptFinished>()).Outcome;

    [Theory]
    [InlineData(100, false, true)]
    [InlineData(3, false, false)]
    [InlineData(100, true, false)]
    public void Only_a_long_load_that_the_managers_resume_is_handed_over(
        int seconds, bool restarts, bool isHandedOver)
    {
        Answer();
        _bench.Start(Attempt(1), Load with { Duration = Seconds(seconds), RestartsOnRetry = restarts });

        _bench.When(new NodeInput.StopAsked(Seconds(5)));
        _bench.Exit(Attempt(1));

        Assert.Equal(isHandedOver, _bench.Workloads.OfType<NodeEffect.StopWorkload>().Any());
        Assert.Equal(isHandedOver, Outcome.IsHandedOver);
        Assert.Equal(isHandedOver, Outcome.Reason == "its worker stops and handed it over");
    }

    [Fact]
    public void A_start_that_comes_after_the_signal_is_handed_back_and_never_runs()
    {
        Answer();
        _bench.When(new NodeInput.StopAsked(Seconds(5)));

        _bench.Start(Attempt(1), Load);

        Assert.True(Outcome is { IsHandedOver: true, IsUntouched: true });
        Assert.Empty(_bench.Workloads);
    }

    [Fact]
    public void A_stop_by_the_host_is_final_and_keeps_new_work_away()
    {
        Answer();
        _bench.Start(Attempt(1), Load);

        _bench.When(new NodeInput.ClientRequested(1, LoadStop.RequestFor(Worker1)));
        _bench.Exit(Attempt(1), exitCode: 143);

        Assert.False(Outcome.MayBeRetried(Load));
        Assert.Equal(NodeVerdict.Refused, _bench.Start(Attempt(2), Load));
    }

    private void Answer() => _bench.Receive(
        new Message.HeartbeatAnswered(_bench.Sequence, Seconds(10), 1));
}

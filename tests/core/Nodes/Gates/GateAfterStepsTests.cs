using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Jobs;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>The steps around a load, when no worker takes them.</summary>
public sealed class GateAfterStepsTests
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    private readonly GateBench _bench = new(GateBench.OneManagerEach);

    [Theory]
    [InlineData(1, false)]
    [InlineData(3, true)]
    public void A_cancel_ends_after_steps_that_have_found_no_worker_for_two_seconds(int seconds, bool ends)
    {
        var job = EndLoad();
        var steps = job.Once!.Child!.Value;
        _bench.Pass(Second * seconds);

        _bench.Ask(new ClientRequest.CancelJob(job.Id));

        Assert.Equal(ends, _bench.Job(job.Id).IsEnded || _bench.Job(steps).IsCancelling);
    }

    [Fact]
    public void After_steps_wait_longer_than_their_job_may()
    {
        var job = EndLoad();

        _bench.Pass(Second * 60);

        Assert.False(_bench.Job(job.Id).IsEnded);
    }

    [Fact]
    public void Before_steps_wait_only_as_long_as_their_job_may()
    {
        var job = _bench.Submit(WithSteps("before"));

        _bench.Pass(Second * 60);

        Assert.True(_bench.Job(job).IsEnded);
    }

    [Fact]
    public void A_datacenter_that_reported_before_the_after_steps_is_not_late() =>
        Assert.False(_bench.Status(EndLoad().Id).Slots[0].IsLate);

    private LedgerJob EndLoad()
    {
        var slot = _bench.Run(WithSteps("after"));
        _bench.Receive(GateBench.East, new Message.SlotFinished(slot, Specs.Outcome()));
        _bench.Pass(Duration.Zero);
        return _bench.Job(slot.Job);
    }

    private static JobSpec WithSteps(string when) => TestJob.ReadValid($$"""
        { "name": "j", "maxWait": "20s", "{{when}}": [{ "url": "http://h/" }], "workflows": [
          { "name": "w", "kind": "http", "duration": "1s", "vus": 1, "http": { "url": "http://h/" } }] }
        """);
}

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Workers;

/// <summary>Many workers together do not send more than their manager can read.</summary>
public sealed class WorkerPaceTests
{
    private readonly WorkerBench _bench = new(WorkerConfig.Default(cores: 2));

    [Theory]
    [InlineData(50, 16)]
    [InlineData(100, 8)]
    [InlineData(256, 4)]
    public void A_part_of_a_wider_workflow_reports_less_often(int parts, int reports)
    {
        _bench.Start(Attempt(), Workflow() with { Part = new WorkflowPart(0, parts) });

        for (var i = 0; i < 79; i++)
        {
            _bench.When(new NodeInput.WorkloadReported(Attempt(), Stats));
            _bench.Pass(Duration.FromMilliseconds(100), isAnswered: true);
        }

        Assert.Equal(reports, _bench.SentTo<Message.AttemptProgressed>(Manager).Count);
    }

    [Fact]
    public void Reports_wait_until_a_slow_manager_has_caught_up()
    {
        _bench.Start(Attempt(1));
        _bench.Start(Attempt(2));
        _bench.Exit(Attempt(2));
        _bench.Pass(Seconds(3));
        _bench.Forget();

        _bench.When(new NodeInput.WorkloadReported(Attempt(1), Stats));
        _bench.Pass(Seconds(3));
        Assert.Empty(_bench.SentTo<Message.AttemptProgressed>(Manager));
        Assert.Empty(_bench.SentTo<Message.AttemptFinished>(Manager));
        Assert.Equal(3, _bench.SentTo<Message.WorkerHeartbeat>(Manager).Count);

        _bench.Answer();
        _bench.Pass(Duration.FromMilliseconds(500));
        Assert.Single(_bench.SentTo<Message.AttemptProgressed>(Manager));
        Assert.Single(_bench.SentTo<Message.AttemptFinished>(Manager));
    }
}

using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Workers;

/// <summary>A worker that takes no work any more (AD-41).</summary>
public sealed class WorkerOverBudgetTests
{
    [Fact]
    public void It_tells_its_manager_in_the_same_step_and_does_not_wait_for_its_next_heartbeat()
    {
        var bench = new WorkerBench();
        UseMemoryUntil(bench, 990, isOver: true);

        var told = Assert.Single(bench.SentTo<Message.WorkerHeartbeat>(Manager));
        Assert.Equal(bench.Node.OverBudget, told.Resources!.OverBudget);
    }

    [Fact]
    public void That_it_has_room_again_waits_for_its_next_heartbeat()
    {
        var bench = new WorkerBench();
        UseMemoryUntil(bench, 990, isOver: true);

        UseMemoryUntil(bench, 10, isOver: false);

        Assert.Empty(bench.SentTo<Message.WorkerHeartbeat>(Manager));
    }

    private static void UseMemoryUntil(WorkerBench bench, long bytes, bool isOver)
    {
        for (var i = 0; (bench.Node.OverBudget is null) == isOver; i++)
        {
            Assert.True(i < 20);
            bench.Pass(Seconds(1), isAnswered: true);
            bench.Forget();
            bench.When(new NodeInput.ResourcesSampled([], new NodeReading(bench.Now, 0, bytes, 1000)));
        }
    }
}

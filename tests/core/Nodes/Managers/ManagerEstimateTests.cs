using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Managers;

/// <summary>What a manager tells the gates about time: when cores are free, and what it has added.</summary>
public sealed class ManagerEstimateTests
{
    private readonly ManagerBench _bench = new();

    [Fact]
    public void Cores_are_expected_by_the_progress_of_iterations_and_not_by_their_limit()
    {
        _bench.Join(Worker1);
        _bench.Run(Job(Request() with { Vus = 1, Rate = null, Iterations = 100, Duration = Seconds(600) }));
        _bench.Accept(Worker1, Attempt());
        _bench.Pass(Seconds(4), Worker1);
        var stats = Stats with { Ran = Seconds(4), Iterations = new IterationStats(20, Running: 1) };
        _bench.Receive(Worker1, new Message.AttemptProgressed(Attempt(), 1, stats));
        _bench.Pass(Seconds(6), Worker1);

        var told = _bench.SentTo<Message.ManagerHeartbeat>(Gate)[^1].Capacity!;
        Assert.InRange(told.EstimatedCoresFreeAt.Milliseconds, 10_000, 16_000);
    }

    [Fact]
    public void The_time_of_its_own_commits_is_not_told_as_waiting_or_running()
    {
        _bench.Join(Worker1);
        _bench.SetDisk(isFast: false);
        _bench.Reserve(Job());
        Commit();
        _bench.Pass(Seconds(2), Worker1);
        _bench.Start();
        Commit();
        Commit();
        _bench.Accept(Worker1, Attempt());
        _bench.Pass(Seconds(3), Worker1);
        _bench.Finish(Worker1, Attempt());
        Commit();

        Assert.Equal(Seconds(5), _bench.SentTo<Message.SlotFinished>(Gate)[0].Held);
    }

    private void Commit()
    {
        _bench.Pass(Seconds(1), Worker1);
        _bench.PersistOne();
    }
}

using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Managers;

/// <summary>What a manager tells the gates about each worker.</summary>
public sealed class WorkerRosterTests
{
    private readonly ManagerBench _bench = new(ManagerConfig.Default with { Release = "1.2.3" });

    private IEnumerable<ManagerReport> Reports =>
        _bench.SentTo<Message.ManagerHeartbeat>(Gate).Select(heartbeat => heartbeat.Report!);

    private IReadOnlyList<NodeReport> Listed => Reports.Last(report => report.ListsWorkers).Workers;

    [Fact]
    public void A_worker_is_listed_with_its_cores_and_its_pressure()
    {
        _bench.Reports[Worker1] = new WorkerResourceReport(4, new ResourceUsage(360, 0, 250, 0), 1000, null);
        _bench.Join(Worker1, cores: 4);
        _bench.Run(Job(cores: 3));
        _bench.Accept(Worker1, Attempt());
        _bench.Pass(Seconds(8), Worker1);

        var worker = Assert.Single(Listed);
        Assert.Equal((NodeState.Pressed, 4, 3), (worker.State, worker.Cores, worker.CoresUsed));
        Assert.Equal((900, 250), (worker.CpuPermille, worker.MemoryPermille));
        Assert.Equal(("1.2.3", true), (Reports.Last().Self.Release, Reports.Last().Self.Leads));
    }

    [Fact]
    public void A_worker_is_unknown_from_the_end_of_its_connection_until_its_next_heartbeat()
    {
        _bench.Join(Worker1);

        _bench.When(new NodeInput.PeerLost(Worker1));
        _bench.Pass(Seconds(1));
        Assert.Equal(NodeState.Unknown, Assert.Single(Listed).State);

        _bench.Pass(Seconds(6), Worker1);
        Assert.Equal(NodeState.Up, Assert.Single(Listed).State);
    }

    [Fact]
    public void A_worker_tells_its_release()
    {
        _bench.Receive(Worker1, new Message.WorkerHeartbeat(new BootId(1), 1, 1, []) { Release = "2.0.0" });
        _bench.Pass(Seconds(1));

        Assert.Equal("2.0.0", Assert.Single(Listed).Release);
    }

    [Fact]
    public void A_lost_worker_comes_first_for_ten_minutes_and_one_that_drained_is_only_stopped()
    {
        _bench.Draining[Worker2] = "";
        foreach (var worker in new[] { Worker1, Worker2, Worker3 }) _bench.Join(worker);
        _bench.Pass(Seconds(60), Worker1);

        Assert.Equal(
            [(Worker3, NodeState.Silent), (Worker1, NodeState.Up), (Worker2, NodeState.Stopped)],
            Listed.Select(worker => (worker.Node, worker.State)));
        Assert.InRange(Listed[0].Age!.Value.Milliseconds, 52_000, 60_000);

        _bench.Pass(Duration.FromMinutes(10), Worker1);
        Assert.Equal(Worker1, Assert.Single(Listed).Node);
    }

    [Fact]
    public void Early_heartbeats_do_not_repeat_the_list()
    {
        _bench.Join(Worker1);
        _bench.Pass(Seconds(7), Worker1);
        _bench.Forget();
        for (var job = 1; job <= 4; job++)
        {
            _bench.Run(Job(cores: 1), job);
            _bench.Pass(Duration.FromMilliseconds(200), Worker1);
            _bench.Finish(Worker1, Attempt(job));
            _bench.Pass(Duration.FromMilliseconds(200), Worker1);
        }

        Assert.InRange(Reports.Count(), 4, 16);
        Assert.InRange(Reports.Count(report => report.ListsWorkers), 0, 1);
    }

    [Fact]
    public void A_worker_that_begins_to_drain_is_listed_with_the_next_heartbeat()
    {
        _bench.Join(Worker1);
        _bench.Pass(Seconds(7), Worker1);

        _bench.Draining[Worker1] = "1 workflow";
        _bench.Heartbeat(Worker1);
        _bench.Run(Job());
        _bench.Pass(Seconds(1));

        Assert.Equal(NodeState.Draining, Assert.Single(Listed).State);
    }

    [Theory]
    [InlineData(127, false, false)]
    [InlineData(134, true, false)]
    // A script that misses its own thresholds has run to its end.
    [InlineData(127, false, true)]
    public void A_worker_is_doubted_once_work_that_failed_there_has_completed_on_another(
        int exitCode, bool isHttp, bool isJudged)
    {
        var job = isHttp ? Job(Request()) : Job();
        _bench.Join(Worker1);
        _bench.Run(job);
        _bench.Join(Worker2);
        _bench.Finish(Worker1, Attempt(), Failed with { ExitCode = exitCode, Stats = AttemptStats.None });
        _bench.Run(job, job: 2);

        _bench.Finish(Worker2, Attempt(job: 2), isJudged ? Failed with { IsJudged = true } : Completed);
        _bench.Pass(Seconds(8), Worker1, Worker2);

        Assert.EndsWith("later ran on east/worker-2", Listed.Single(one => one.Node == Worker1).Note);
    }
}

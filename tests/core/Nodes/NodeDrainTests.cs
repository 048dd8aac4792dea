using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Nodes.Managers;
using Hyperscale.Det.Tests.Core.Nodes.Workers;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes;

/// <summary>Draining workers and managers: nothing new comes, what runs ends, then they may stop.</summary>
public sealed class NodeDrainTests
{
    private readonly WorkerBench _worker = new();
    private readonly ManagerBench _manager = new();

    private string? Told => _worker.SentTo<Message.WorkerHeartbeat>(Dispatch.Manager)[^1].Draining;

    [Fact]
    public void A_draining_worker_ends_its_workflows_and_then_may_stop()
    {
        var attempt = Attempt();
        _worker.Start(attempt);
        _worker.Receive(NodeMoves.Drain(Worker1, isDraining: true));
        Assert.Equal("1 workflow still runs", Told);

        _worker.Exit(attempt);
        Assert.Equal("1 workflow still runs", Told);
        _worker.Receive(new Message.AttemptResultCommitted(attempt));
        Assert.Equal("", Told);
        Assert.DoesNotContain(_worker.Workloads, effect => effect is NodeEffect.StopWorkload);
        Assert.DoesNotContain(_worker.History, effect => effect is NodeEffect.AllowStop);
    }

    [Fact]
    public void A_draining_worker_refuses_workflows_until_the_order_is_taken_back()
    {
        var attempt = Attempt();
        _worker.Receive(NodeMoves.Drain(Worker1, isDraining: true));
        Assert.Equal(NodeVerdict.Refused, _worker.Start(attempt));

        _worker.Receive(NodeMoves.Drain(Worker1, isDraining: false));
        Assert.Null(Told);
        Assert.Equal(NodeVerdict.Accepted, _worker.Start(Attempt(2)));
    }

    [Fact]
    public void A_worker_that_is_asked_to_stop_waits_for_its_work_until_its_time_is_over()
    {
        _worker.Start(Attempt());
        _worker.When(new NodeInput.StopAsked(Seconds(3)));
        _worker.Pass(Seconds(2), isAnswered: true);
        Assert.DoesNotContain(_worker.History, effect => effect is NodeEffect.AllowStop);

        _worker.Pass(Seconds(2), isAnswered: true);
        Assert.Single(_worker.History, effect => effect is NodeEffect.AllowStop);
    }

    [Fact]
    public void An_idle_worker_that_is_asked_to_stop_may_do_so_at_once_and_drains_for_good()
    {
        _worker.When(new NodeInput.StopAsked(Seconds(3)));
        Assert.Single(_worker.History, effect => effect is NodeEffect.AllowStop);
        _worker.Receive(NodeMoves.Drain(Worker1, isDraining: false));
        Assert.Equal("", Told);
    }

    [Fact]
    public void A_manager_gives_a_draining_worker_nothing_and_tells_the_gates()
    {
        _manager.Join(Worker1, cores: 8);
        _manager.Join(Worker2, cores: 2);
        _manager.Draining[Worker1] = "";
        _manager.Heartbeat(Worker1);

        _manager.Run(Job(Workflow("a"), Workflow("b"), Workflow("c")));
        _manager.Pass(Seconds(3), Worker1, Worker2);

        Assert.Empty(StartedOn(Worker1));
        Assert.Equal([0, 1], StartedOn(Worker2));
        Assert.Equal(
            [new DrainingNode(Worker1, "")], _manager.SentTo<Message.ManagerHeartbeat>(Gate)[^1].Draining);

        _manager.Draining.Remove(Worker1);
        _manager.Pass(Seconds(3), Worker1, Worker2);
        Assert.Equal([2], StartedOn(Worker1));
    }

    [Fact]
    public void A_manager_passes_an_order_on_to_its_worker()
    {
        _manager.Join(Worker1);
        var order = NodeMoves.Drain(Worker1, isDraining: true);
        Assert.Equal(NodeVerdict.Accepted, _manager.Receive(Gate, order));
        Assert.Equal([order], _manager.SentTo<Message.ClientCall>(Worker1));
    }

    [Theory]
    [InlineData(86_400, 0)]
    [InlineData(86_401, 1)]
    public void A_drain_may_take_a_day_at_most(int seconds, int count)
    {
        var faults = new List<string>();

        DrainConfig.Read([new("DRAIN_TIMEOUT_SECONDS", $"{seconds}")], faults);

        Assert.Equal(count, faults.Count);
    }

    private IEnumerable<int> StartedOn(NodeId worker) =>
        _manager.SentTo<Message.StartAttempt>(worker).Select(start => start.Attempt.Workflow).Distinct();
}

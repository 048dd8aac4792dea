using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Managers;

/// <summary>A slot is started when there are cores for what it begins with; until then it is
/// reserved.</summary>
public sealed class ManagerHoldTests
{
    private readonly ManagerBench _bench = new();

    [Fact]
    public void A_gate_hears_that_cores_are_held_once_they_are_free()
    {
        _bench.Join(Worker1);
        _bench.Run(Job(), job: 1);
        _bench.Reserve(Job(), job: 2);
        Assert.True(LastWait(2) > Duration.Zero);

        _bench.Finish(Worker1, Attempt(1));

        Assert.Equal(Duration.Zero, LastWait(2));
        Assert.Equal(0, LargestFree());
    }

    [Fact]
    public void Slots_queue_by_the_submission_of_their_jobs()
    {
        _bench.Join(Worker1);
        _bench.Run(Job(), job: 1);
        Reserve(job: 2, submitted: 2000);
        Reserve(job: 3, submitted: 1000);

        _bench.Finish(Worker1, Attempt(1));

        Assert.Equal(Duration.Zero, LastWait(3));
        Assert.True(LastWait(2) > Duration.Zero);
    }

    [Fact]
    public void Jobs_of_one_moment_queue_in_the_same_order_in_every_datacenter()
    {
        _bench.Join(Worker1);
        _bench.Run(Job(), job: 1);
        Reserve(job: 3, submitted: 1000);
        Reserve(job: 2, submitted: 1000);

        _bench.Finish(Worker1, Attempt(1));

        Assert.Equal(Duration.Zero, LastWait(2));
        Assert.True(LastWait(3) > Duration.Zero);
    }

    [Fact]
    public void Held_cores_go_to_the_slot_that_they_are_held_for()
    {
        _bench.Join(Worker1, cores: 2);
        _bench.Reserve(Job(Workflow("a"), Workflow("b")), job: 1);
        _bench.Run(Job(), job: 2);
        Assert.Empty(_bench.SentTo<Message.StartAttempt>(Worker1));

        _bench.Start(1);

        Assert.All(
            _bench.SentTo<Message.StartAttempt>(Worker1),
            start => Assert.Equal(Slot(1), start.Attempt.Slot));
        Assert.Equal(2, _bench.SentTo<Message.StartAttempt>(Worker1).Count);
    }

    [Fact]
    public void A_small_workflow_leaves_the_large_worker_to_a_large_one()
    {
        _bench.Join(Worker1, cores: 2);
        _bench.Join(Worker2, cores: 1);

        _bench.Reserve(Job(Workflow("small", cores: 1), Workflow("large", cores: 2)), job: 1);
        Assert.Equal(Duration.Zero, LastWait(1));
        _bench.Start(1);

        Assert.Equal(1, Assert.Single(_bench.SentTo<Message.StartAttempt>(Worker1)).Attempt.Workflow);
        Assert.Equal(0, Assert.Single(_bench.SentTo<Message.StartAttempt>(Worker2)).Attempt.Workflow);
    }

    [Fact]
    public void The_first_that_finds_some_of_its_cores_keeps_them()
    {
        _bench.Join(Worker1);
        _bench.Join(Worker2);
        _bench.Run(Job(), job: 1);
        _bench.Pass(Seconds(1), Worker1, Worker2);
        _bench.Reserve(Job(Workflow("a"), Workflow("b")), job: 2);
        _bench.Reserve(Job(), job: 3);
        Assert.True(LastWait(2) > Duration.Zero && LastWait(3) > Duration.Zero);

        _bench.Finish(_bench.Node.Ledger.Find(Attempt(1))!.Worker, Attempt(1));

        Assert.Equal(Duration.Zero, LastWait(2));
        Assert.True(LastWait(3) > Duration.Zero);
    }

    [Fact]
    public void A_slot_whose_workflows_never_fit_together_begins_with_the_first()
    {
        _bench.Join(Worker1);
        _bench.Reserve(Job(Workflow("a"), Workflow("b")));

        Assert.Equal(Duration.Zero, LastWait(1));
    }

    [Fact]
    public void A_reservation_is_kept_for_as_long_as_a_gate_wants_it()
    {
        _bench.Join(Worker1);
        _bench.Run(Job(), job: 1);
        _bench.Reserve(Job(), job: 2);

        _bench.Pass(ManagerConfig.Default.ReservationTerm * 5, Worker1);

        Assert.True(_bench.Node.Ledger.Find(Slot(2))!.IsReserved);
    }

    [Fact]
    public void Cores_of_a_worker_that_is_gone_are_held_for_nobody()
    {
        _bench.Join(Worker1);
        _bench.Reserve(Job());
        _bench.Pass(ManagerConfig.Default.DeadAfter);
        Assert.Empty(_bench.Node.Workers);
        _bench.Forget();

        _bench.Join(Worker2);

        Assert.Equal(Duration.Zero, LastWait(1));
    }

    [Fact]
    public void A_later_job_takes_no_cores_that_were_offered_to_jobs_with_several_datacenters()
    {
        _bench.Join(Worker1, cores: 2);
        _bench.Reserve(Spread(cores: 2), job: 1);
        _bench.Start(1);
        _bench.Reserve(Spread(cores: 2), job: 2);
        _bench.Reserve(Spread(cores: 1), job: 3);
        _bench.Finish(Worker1, Attempt(1));
        Assert.Equal(Duration.Zero, LastWait(2));

        _bench.Join(Worker2);
        Assert.Equal(Duration.Zero, LastWait(3));
        _bench.Pass(Duration.FromSeconds(1), Worker1);
        var told = _bench.SentTo<Message.ManagerHeartbeat>(Gate)[^1];
        Assert.Equal((0, 3), (told.CoresFree, told.Held!.Cores));

        _bench.Reserve(Job(), job: 4);

        Assert.True(LastWait(4) > Duration.Zero);
        Assert.Equal(Duration.Zero, LastWait(3));
        Assert.Equal(Duration.Zero, LastWait(2));
    }

    [Fact]
    public void A_job_that_is_stuck_elsewhere_keeps_no_cores()
    {
        _bench.Join(Worker1, cores: 2);
        _bench.Reserve(Spread(cores: 2), job: 1);
        Assert.Equal(Duration.Zero, LastWait(1));
        _bench.Reserve(Job(), job: 2);
        Assert.True(LastWait(2) > Duration.Zero);

        _bench.Stuck = Slot(1);
        _bench.Pass(Duration.FromSeconds(6), Worker1);

        Assert.Equal(Duration.Zero, LastWait(2));
    }

    [Theory]
    [InlineData(60, true)]
    [InlineData(9, false)]
    public void Cores_are_used_until_the_first_job_has_cores_elsewhere(int seconds, bool isUsed)
    {
        _bench.Join(Worker1, cores: 2);
        _bench.Reserve(Spread(cores: 2), job: 1);
        _bench.Reserve(Job(), job: 2);

        _bench.OthersIn = Duration.FromSeconds(seconds);
        _bench.Pass(Duration.FromMilliseconds(500), Worker1);

        Assert.Equal(isUsed, LastWait(2) == Duration.Zero);
    }

    [Fact]
    public void A_worker_is_offered_again_when_the_slot_that_waited_for_it_has_left()
    {
        _bench.Join(Worker1, cores: 3);
        _bench.Run(Job(), job: 1);
        _bench.Reserve(Job(cores: 3), job: 2);
        Assert.Equal(0, LargestFree());

        _bench.Receive(Gate, new Message.CancelSlot(Slot(2), 1, "it waits elsewhere"));

        Assert.Equal(2, LargestFree());
    }

    [Fact]
    public void A_later_job_does_not_delay_the_second_job_with_several_datacenters()
    {
        _bench.Join(Worker1, cores: 3);
        _bench.Reserve(Spread(cores: 1), job: 1);
        _bench.Reserve(Spread(cores: 3), job: 2);

        Assert.Equal(0, LargestFree());
        _bench.Reserve(Job(Workflow(cores: 2) with { Duration = Duration.FromMinutes(1) }), job: 3);
        Assert.True(LastWait(3) > Duration.Zero);
    }

    [Fact]
    public void Gates_hear_soon_of_cores_that_became_free()
    {
        _bench.Join(Worker1, cores: 3);
        _bench.Run(Job(), job: 1);
        _bench.Pass(Duration.FromSeconds(2), Worker1);
        _bench.Finish(Worker1, Attempt(1));
        _bench.Forget();

        _bench.Pass(Duration.FromSeconds(1), Worker1);

        Assert.Equal(3, _bench.SentTo<Message.ManagerHeartbeat>(Gate)[0].CoresFree);
    }

    [Fact]
    public void An_older_slot_that_comes_to_a_long_queue_is_told_the_wait_of_its_front()
    {
        var bench = new ManagerBench(ManagerConfig.Default with { ForecastMax = 2 });
        bench.Join(Worker1);
        bench.Run(Job(), job: 1);
        foreach (var (job, submitted) in new[] { (2, 200), (3, 300), (4, 400), (5, 100) })
            bench.Receive(
                Gate, new Message.ReserveSlot(Slot(job), 1, Job()) { Submitted = new WallTime(submitted) });

        var told = bench.SentTo<Message.SlotReserved>(Gate).Last(reserved => reserved.Slot == Slot(5));
        Assert.Equal((Duration.FromSeconds(10), 0), (told.Wait, told.Ahead));
    }

    [Fact]
    public void No_slot_of_a_long_queue_expects_the_cores_of_a_worker_that_drains()
    {
        var bench = new ManagerBench(ManagerConfig.Default with { ForecastMax = 2 });
        bench.Draining[Worker1] = "";
        bench.Join(Worker1);
        for (var job = 1; job <= 4; job++) bench.Receive(Gate, new Message.ReserveSlot(Slot(job), 1, Job()));

        Assert.Equal(
            Enumerable.Repeat(CoreWait.Unknown, 4),
            bench.SentTo<Message.SlotReserved>(Gate).Select(reserved => reserved.Wait));
    }

    [Fact]
    public void Cores_that_were_kept_on_a_worker_are_not_expected_once_it_drains()
    {
        var bench = new ManagerBench();
        bench.Join(Worker1);
        bench.Run(Job(), job: 1);
        bench.Receive(Gate, new Message.ReserveSlot(Slot(2), 1, Job()));
        bench.Draining[Worker1] = "";
        bench.Pass(Duration.FromSeconds(3), Worker1);

        bench.Receive(Gate, new Message.ReserveSlot(Slot(2), 1, Job()));

        Assert.Equal(CoreWait.Unknown, bench.SentTo<Message.SlotReserved>(Gate)[^1].Wait);
    }

    [Fact]
    public void Kept_cores_are_lent_as_soon_as_a_gate_tells_that_the_job_must_wait_elsewhere()
    {
        _bench.Join(Worker1, cores: 2);
        _bench.Run(Job(), job: 9);
        _bench.Accept(Worker1, Attempt(9));
        _bench.Reserve(Spread(cores: 2), job: 1);
        _bench.Reserve(Job(Workflow("long") with { Duration = Seconds(100) }), job: 2);
        Assert.NotEqual(Duration.Zero, LastWait(2));

        _bench.OthersIn = Seconds(600);
        _bench.Pass(Duration.FromMilliseconds(500), Worker1);

        Assert.Equal(Duration.Zero, LastWait(2));
    }

    private static JobSpec Spread(int cores) =>
        Job(Workflow("a") with { Cores = cores }) with { Datacenters = new DatacenterChoice(2, [], []) };

    private void Reserve(long job, long submitted) => _bench.Receive(
        Gate, new Message.ReserveSlot(Slot(job), 1, Job()) { Submitted = new WallTime(submitted) });

    private int? LargestFree()
    {
        _bench.Pass(ManagerConfig.Default.HeartbeatInterval, Worker1);
        return _bench.SentTo<Message.ManagerHeartbeat>(Gate)[^1].Free?.Each().FirstOrDefault();
    }

    private Duration LastWait(long job) =>
        _bench.SentTo<Message.SlotReserved>(Gate).Last(reserved => reserved.Slot == Slot(job)).Wait;
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Slots;

/// <summary>Waiting for cores fails no job; running too long does.</summary>
public sealed class GateWaitTests
{
    private static readonly NodeId East = GateBench.East;
    private static readonly NodeId West = GateBench.West;

    private readonly GateBench _bench = new();
    private long _reports;

    [Fact]
    public void A_job_that_waited_for_hours_has_its_whole_time_to_run()
    {
        var key = _bench.Run(Specs.Job());
        Report(key, WorkflowPhase.Queued);
        PassHeard(key, Duration.FromMinutes(600));
        Report(key, WorkflowPhase.Running);

        // One workflow of 10 s and 5 s of grace, and five minutes.
        PassHeard(key, Duration.FromSeconds(310));
        Assert.Equal(JobState.Running, _bench.Job(key.Job).State);
        PassHeard(key, Duration.FromSeconds(10));
        Assert.Equal(JobState.Failed, _bench.Job(key.Job).State);
    }

    [Fact]
    public void A_wait_between_two_workflows_does_not_count()
    {
        var key = _bench.Run(Specs.Job());
        Report(key, WorkflowPhase.Running);
        PassHeard(key, Duration.FromSeconds(200));
        Report(key, WorkflowPhase.Queued);
        PassHeard(key, Duration.FromMinutes(60));
        Report(key, WorkflowPhase.Running);
        PassHeard(key, Duration.FromSeconds(110));
        Assert.Equal(JobState.Running, _bench.Job(key.Job).State);
        PassHeard(key, Duration.FromSeconds(10));
        Assert.Equal(JobState.Failed, _bench.Job(key.Job).State);
    }

    [Fact]
    public void A_job_waits_for_as_long_as_it_says()
    {
        var job = _bench.Queue(Specs.Job() with { MaxWait = Duration.FromMinutes(10) }).Job;
        _bench.Pass(Duration.FromSeconds(599));
        Assert.Equal(JobState.Accepted, _bench.Job(job).State);
        _bench.Pass(Duration.FromSeconds(1));
        Assert.Equal(JobState.Failed, _bench.Job(job).State);
        Assert.Equal(
            "no start within 10m, the longest that the job may wait: east does not answer",
            _bench.Job(job).Reason);
    }

    [Fact]
    public void A_job_of_which_a_part_runs_is_not_waiting()
    {
        var spec = Specs.Job();
        var key = _bench.Run(spec with
        {
            MaxWait = Duration.FromMinutes(10),
            Workflows = [spec.Workflows[0], spec.Workflows[0] with { Name = "next" }],
        });
        _bench.Receive(East, new Message.SlotProgressed(key, new BootId(1), ++_reports, [
            new WorkflowProgress(0, WorkflowPhase.Running, "", AttemptStats.None),
            new WorkflowProgress(1, WorkflowPhase.Queued, "", AttemptStats.None),
        ]));

        PassHeard(key, Duration.FromMinutes(20));

        Assert.Equal(JobState.Running, _bench.Job(key.Job).State);
    }

    [Fact]
    public void A_cancellation_of_what_never_started_has_an_end_though_its_datacenter_is_silent()
    {
        var job = _bench.Submit(Specs.Job());
        _bench.Ask(new ClientRequest.CancelJob(job));
        _bench.Pass(Duration.FromSeconds(30));
        Assert.Equal(JobState.Cancelled, _bench.Job(job).State);
    }

    [Fact]
    public void A_job_that_does_not_say_waits_for_a_day()
    {
        var job = _bench.Queue(Specs.Job()).Job;
        _bench.Pass(Duration.FromSeconds((24 * 3600) - 1));
        Assert.Equal(JobState.Accepted, _bench.Job(job).State);
        _bench.Pass(Duration.FromSeconds(1));
        Assert.Equal(JobState.Failed, _bench.Job(job).State);
    }

    [Fact]
    public void A_started_job_that_waits_for_longer_than_it_may_says_so()
    {
        var key = _bench.Run(Specs.Job() with { MaxWait = Duration.FromSeconds(30) });
        Report(key, WorkflowPhase.Queued);

        PassHeard(key, Duration.FromSeconds(40));

        Assert.EndsWith(
            "east had no free cores for a workflow while the job could wait", _bench.Job(key.Job).Reason,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Each_datacenter_hears_at_once_how_long_the_others_wait()
    {
        _bench.Heartbeat("east", East);
        _bench.Heartbeat("west", West);
        var job = _bench.Submit(Specs.Job(count: 2));
        var (west, east) = (_bench.Reserve(job, 0, West), _bench.Reserve(job, 1, East));

        _bench.Receive(West, new Message.SlotReserved(west, Duration.Zero));
        _bench.Receive(East, new Message.SlotReserved(east, Duration.FromMinutes(10)));

        var told = Assert.Single(_bench.Sent.Select(sent => sent.Message).OfType<Message.SlotWanted>());
        Assert.Equal((west, Duration.FromMinutes(10)), (told.Slot, told.OthersIn));
    }

    [Fact]
    public void The_time_of_a_slot_whose_datacenter_fell_silent_runs_from_its_last_word()
    {
        var key = _bench.Run(Specs.Job());
        Report(key, WorkflowPhase.Queued);
        PassHeard(key, Duration.FromMinutes(60));
        _bench.Pass(Duration.FromSeconds(309));
        Assert.Equal(JobState.Running, _bench.Job(key.Job).State);
        _bench.Pass(Duration.FromSeconds(6));
        Assert.Equal(JobState.Failed, _bench.Job(key.Job).State);
    }

    [Fact]
    public void A_best_effort_deadline_counts_from_when_enough_datacenters_have_started()
    {
        var effort = Specs.BestEffort(minDcs: 2, deadline: Duration.FromSeconds(60));
        var job = _bench.Submit(Specs.Job(count: 2, bestEffort: effort));
        var east = _bench.Reserve(job, 0, East);
        _bench.Receive(East, new Message.SlotReserved(east, Duration.Zero));
        _bench.Pass(Duration.FromMinutes(60));
        Assert.Equal(JobState.Accepted, _bench.Job(job).State);
        _bench.Receive(East, new Message.SlotReserved(east, Duration.Zero));
        _bench.Receive(West, new Message.SlotReserved(_bench.Reserve(job, 1, West), Duration.Zero));
        Assert.Equal(JobState.Running, _bench.Job(job).State);

        _bench.Pass(Duration.FromSeconds(59));
        Assert.Equal(JobState.Running, _bench.Job(east.Job).State);
        _bench.Pass(Duration.FromSeconds(1));
        Assert.Equal(JobState.Failed, _bench.Job(east.Job).State);
    }

    private void Report(SlotKey key, WorkflowPhase phase) => _bench.Receive(
        East,
        new Message.SlotProgressed(
            key, new BootId(1), ++_reports, [new WorkflowProgress(0, phase, "", AttemptStats.None)]));

    /// <summary>Lets time pass in which the datacenter asks about the slot as it does.</summary>
    private void PassHeard(SlotKey key, Duration time)
    {
        for (var end = _bench.Now + time; _bench.Now < end;)
        {
            _bench.Pass(Duration.Shorter(SlotContact.AskInterval, end - _bench.Now));
            _bench.Receive(East, new Message.SlotHeld(key, new BootId(1), _bench.Now.Nanoseconds));
        }
    }
}

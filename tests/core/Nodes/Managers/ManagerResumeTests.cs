using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Managers;

/// <summary>What the next attempt gets after one that has run for 20 s and used 200 numbers.</summary>
public sealed class ManagerResumeTests
{
    private const string Rate = "\"rate\": 10";
    private const string Users = "\"vus\": 5";
    private const string Counter = """ "variables": { "n": { "counter": 1 } } """;
    private const string Rows = """ "data": { "n": { "file": "a.csv", "pick": "unique" } } """;

    private static readonly AttemptKey First = new(Slot(1), 0, 1);
    private static readonly AttemptStats Reported = AttemptStats.None with { Ran = Seconds(20), Runs = 200 };

    private readonly ManagerBench _bench = new();
    private long _sequence;

    [Theory]
    [InlineData(Counter)]
    [InlineData(Rows)]
    public void A_retry_skips_the_values_of_the_whole_lease(string values)
    {
        Run(Rate, values);

        var next = Assert.Single(Lose());

        Assert.Equal((Seconds(80), 310), (next.Duration, next.FirstRun));
    }

    [Fact]
    public void A_retry_goes_on_after_the_first_run_of_its_job()
    {
        Run($"{Rate}, \"firstRun\": 1000", Counter);

        Assert.Equal(1310, Assert.Single(Lose()).FirstRun);
    }

    [Fact]
    public void A_manager_that_shuts_down_keeps_the_numbers_of_running_attempts()
    {
        Run(Rate, Counter);

        _bench.When(new NodeInput.Shutdown());
        _bench.Persist();
        _bench.Restart();

        Assert.Equal(Seconds(80), Assert.Single(Lose()).Duration);
    }

    [Fact]
    public void A_load_that_starts_again_repeats_no_value_either()
    {
        Run($"{Rate}, \"onRetry\": \"restart\"", Counter);

        var next = Assert.Single(Lose());

        Assert.Equal((Seconds(100), 310), (next.Duration, next.FirstRun));
    }

    [Theory]
    [InlineData(""", "think": "1s" """, 200 + (2 * 5 * 13))]
    [InlineData("", 200 + 120_000_000)]
    public void Users_skip_what_they_can_use_at_their_fastest(string think, long firstRun)
    {
        Run(Users, Counter, think);

        Assert.Equal(firstRun, Assert.Single(Lose()).FirstRun);
    }

    [Fact]
    public void Users_without_a_think_time_are_not_retried_with_unique_rows()
    {
        Run(Users, Rows);

        Assert.Empty(Lose());
        Assert.EndsWith("rows of n twice", _bench.Node.Ledger.Find(First)!.Outcome!.Reason);
    }

    [Fact]
    public void A_worker_that_may_have_a_lease_of_an_earlier_primary_costs_all_planned_values()
    {
        Run(Rate, Counter, fence: 0);

        Assert.Equal(1000, Assert.Single(Lose()).FirstRun);
    }

    [Fact]
    public void A_handover_skips_nothing_asks_no_gate_and_survives_a_restart()
    {
        Run(Users, Rows);
        _bench.Receive(Worker1, Heartbeat(_bench.Fence) with { Draining = "1 workflow still runs" });

        _bench.Finish(
            Worker1, First,
            new AttemptOutcome(AttemptState.Lost, "stops", 143, Reported with { IsLast = true }, default)
            {
                IsHandedOver = true,
            });
        _bench.Restart();
        _bench.Receive(Worker2, Heartbeat(_bench.Fence));

        var next = Assert.Single(_bench.SentTo<Message.StartAttempt>(Worker2)).Workflow;
        Assert.Equal((Seconds(80), 200), (next.Duration, next.FirstRun));
        Assert.Empty(_bench.SentTo<Message.RetryAsked>(Gate));
    }

    [Fact]
    public void A_retry_after_a_handover_is_reported_with_the_number_of_its_attempt()
    {
        Run(Rate, Counter);
        var lost = new AttemptOutcome(AttemptState.Lost, "lost", 143, Reported, default);

        _bench.Finish(Worker1, First, lost with { IsHandedOver = true });
        _bench.Finish(Worker1, First with { Attempt = 2 }, lost);
        _bench.Pass(Seconds(3));

        Assert.Equal([3], _bench.SentTo<Message.SlotProgressed>(Gate)[^1].Workflows[0].RetryAttempts);
    }

    [Fact]
    public void The_host_can_stop_the_load_and_hears_when_it_has_stopped()
    {
        Run(Rate, Counter);
        _bench.IsGateThere = false;

        Assert.Equal("1 job still runs", StopLoad());
        var stop = Assert.Single(_bench.SentTo<Message.StopAttempt>(Worker1));
        _bench.Finish(Worker1, First, new(AttemptState.Cancelled, stop.Reason, 143, Reported, default));

        Assert.Equal("", StopLoad());
        Assert.Contains("ran stop-load", _bench.SentTo<Message.SlotFinished>(Gate)[0].Outcome.Reason);
    }

    [Fact]
    public void Load_after_the_numbers_of_a_late_report_is_unknown()
    {
        Run(Rate, Counter);
        for (var second = 0; second < 50; second++)
        {
            _bench.Receive(Worker1, Heartbeat(_bench.Fence, new AttemptInventory(First, false)));
            _bench.Pass(Seconds(1));
        }

        _bench.Receive(Worker1, new Message.AttemptProgressed(First, 2, Reported with { Ran = Seconds(21) }));
        _bench.Receive(Worker1, Heartbeat(_bench.Fence) with { Boot = new BootId(2) });
        _bench.Pass(Seconds(2));

        var lost = Assert.Single(_bench.Node.Ledger.Find(First.Slot)!.Workflows[0].Earlier);
        Assert.Equal(Seconds(29), lost.Unknown);
    }

    [Fact]
    public void The_gap_of_a_lost_attempt_is_its_time_less_the_load_that_it_has_made()
    {
        Run(Rate, Counter);

        // It has reported 20 seconds of load, and is given up sooner than that.
        Lose();

        Assert.Equal(Duration.Zero, _bench.Node.Ledger.Find(First.Slot)!.Workflows[0].Earlier.Single().Gap);
    }

    [Fact]
    public void A_second_gap_leaves_out_only_the_load_of_its_own_attempt()
    {
        Run(Rate, Counter);
        Lose();
        var workflow = _bench.Node.Ledger.Find(First.Slot)!.Workflows[0];
        var startedAt = workflow.StartedAt;
        var stats = Reported with { Ran = Seconds(1), Runs = 10 };
        _bench.Receive(Worker2, new Message.AttemptProgressed(First with { Attempt = 2 }, 1, stats));

        _bench.Receive(Worker2, Heartbeat(_bench.Fence) with { Boot = new BootId(2) });
        _bench.Pass(Seconds(5));

        Assert.Equal(3, workflow.Attempts);
        Assert.Equal(workflow.StartedAt - startedAt - Seconds(1), workflow.Earlier[^1].Gap);
    }

    [Theory]
    [InlineData(134, 500)]
    [InlineData(-1, 500)]
    [InlineData(1, 0)]
    [InlineData(null, 0)]
    public void Load_before_the_first_report_is_unknown_only_after_a_crash(int? exitCode, int milliseconds)
    {
        Run(Rate, Counter);
        Lose();

        var failed = Failed with { ExitCode = exitCode, Stats = AttemptStats.None };
        _bench.Finish(Worker2, First with { Attempt = 2 }, failed);

        var workflow = _bench.Node.Ledger.Find(First.Slot)!.Workflows[0];
        Assert.Equal(milliseconds, (workflow.Failure ?? workflow.Outcome)!.Unknown.Milliseconds);
    }

    [Theory]
    [InlineData(137, 500)]
    [InlineData(143, 0)]
    public void A_stopped_load_without_a_report_is_unknown_only_if_it_was_killed(
        int exitCode, int milliseconds)
    {
        Run(Rate, Counter);
        Lose();

        var stopped = new AttemptOutcome(AttemptState.Lost, "", exitCode, AttemptStats.None, default);
        _bench.Finish(Worker2, First with { Attempt = 2 }, stopped);

        var workflow = _bench.Node.Ledger.Find(First.Slot)!.Workflows[0];
        Assert.Equal(milliseconds, (workflow.Failure ?? workflow.Outcome)!.Unknown.Milliseconds);
    }

    private string StopLoad() => LoadStop.RestIn(_bench
        .When(new NodeInput.ClientRequested(1, LoadStop.RequestFor(_bench.Node.Id)))
        .OfType<NodeEffect.Reply>().Single().Response);

    private void Run(string load, string values, string think = "", long? fence = null)
    {
        var name = values == Rows ? "${n.a}" : "${n}";
        var json = $$"""
            { "name": "soak", {{values}}, "workflows": [ { "name": "w", "kind": "http", "duration": "100s",
              {{load}}, "steps": [ { "url": "http://target.example/{{name}}" {{think}} } ] } ] }
            """;
        var spec = JobSpecReader.Read(Encoding.UTF8.GetBytes(json), null, [])!;
        _bench.Receive(Worker1, Heartbeat(_bench.Fence));
        _bench.Receive(Gate, new Message.ReserveSlot(First.Slot, 1, spec, Retries: new(3, 3, 0)));
        _bench.Start();
        _bench.Receive(Worker1, new Message.AttemptProgressed(First, 1, Reported));
        _bench.Receive(
            Worker1,
            Heartbeat(fence ?? _bench.Fence, new AttemptInventory(First, false) { Age = Seconds(21) }));
    }

    /// <summary>The first worker falls silent; what the second one is told to run.</summary>
    private List<WorkflowSpec> Lose()
    {
        for (var second = 0; second < 15; second++)
        {
            _bench.Receive(Worker2, Heartbeat(_bench.Fence));
            _bench.Pass(Seconds(1));
        }

        return [.. _bench.SentTo<Message.StartAttempt>(Worker2).Select(start => start.Workflow).Take(1)];
    }

    private Message.WorkerHeartbeat Heartbeat(long fence, params AttemptInventory[] attempts) =>
        new(new BootId(1), ++_sequence, 1, attempts) { Fence = fence };
}

using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Workers;

/// <summary>A worker that guards its workloads, and itself (AD-41).</summary>
public sealed class WorkerGuardTests
{
    private static readonly WorkflowSpec Small = Workflow() with
    {
        Duration = Seconds(600),
        Budget = new ResourceBudget(100, 1L << 30, 100),
    };

    private readonly WorkerBench _bench = new();

    [Fact]
    public void A_workload_that_uses_too_much_is_asked_to_end_and_ends_as_killed_with_the_evidence()
    {
        _bench.Start(Attempt(), Small);
        _bench.Use(Attempt(), seconds: 6, gib: 2, processes: 3);
        Assert.Equal(
            new NodeEffect.StopWorkload(Attempt(), WorkloadSignal.Terminate), _bench.Workloads.Last());

        _bench.Exit(Attempt(), 143);

        var outcome = Finished(Attempt());
        Assert.Equal(AttemptState.KilledByGuard, outcome.State);
        Assert.Equal(
            "memory of 2048.0 MiB against a budget of 1024.0 MiB; 3 processes killed",
            outcome.Reason);
        Assert.Equal(Stats with { CpuMilliseconds = 0, PeakMemoryBytes = 2L << 30 }, outcome.Stats);
        Assert.Equal((GuardDimension.Memory, 3, false), (
            outcome.Kill!.Violation, outcome.Kill.ProcessesKilled, outcome.Kill.WasForced));
        Assert.Equal(
            [GuardLevel.Warn, GuardLevel.Throttle, GuardLevel.Kill],
            _bench.Told.OfType<TelemetryEvent.GuardLevelChanged>().Select(change => change.To));
        var told = Assert.Single(_bench.Told.OfType<TelemetryEvent.ResourceKilled>());
        Assert.Equal(Content.Of(outcome.Kill), Content.Of(told.Kill));
        Assert.Equal("cgroup-v9", told.Kill.Enforcer);
    }

    [Theory]
    [InlineData(false, 200, null, false)]
    [InlineData(true, 100, null, false)]
    [InlineData(true, 200, 400, false)]
    [InlineData(true, 200, null, true)]
    public void A_command_without_a_budget_is_throttled_but_not_killed_for_taking_the_cores_of_a_neighbour(
        bool hasNeighbour, int usedPercent, int? budget, bool isThrottled)
    {
        var bench = new WorkerBench(WorkerConfig.Default(cores: 2));
        bench.Start(Attempt(), Small with { Budget = new ResourceBudget(budget, null, null) });
        if (hasNeighbour) bench.Start(Attempt() with { Workflow = 1 }, Small);

        for (var second = 1L; second <= 60; second++)
        {
            bench.Pass(Seconds(1), isAnswered: true);
            var used = new GroupReading(second * usedPercent * 10_000_000, 1, 1, 1);
            bench.When(
                new NodeInput.ResourcesSampled([new(Attempt(), new TreeReading(bench.Now, [], used))], null));
        }

        var orders = bench.Told.OfType<TelemetryEvent.WorkloadThrottled>()
            .Select(one => one.Order!.Value.CpuPercent);
        Assert.Equal(isThrottled ? 111 : 0, orders.FirstOrDefault());
        Assert.Empty(bench.Workloads.OfType<NodeEffect.StopWorkload>());
    }

    [Fact]
    public void A_workload_that_ended_at_the_kernels_limit_of_memory_was_killed_by_its_guard()
    {
        _bench.Start(Attempt(), Small);
        _bench.Exit(Attempt(), 0, end: new TreeEnd(0, KilledAtLimit: 1));

        var outcome = Finished(Attempt());
        Assert.Equal(AttemptState.KilledByGuard, outcome.State);
        Assert.Equal(
            "memory of 1120.0 MiB against a budget of 1024.0 MiB; 1 process killed at the kernel's limit",
            outcome.Reason);
        Assert.Equal(
            Content.Of(outcome.Kill!),
            Content.Of(Assert.Single(_bench.Told.OfType<TelemetryEvent.ResourceKilled>()).Kill));
    }

    [Fact]
    public void What_was_cancelled_before_it_came_to_the_kernels_limit_is_cancelled()
    {
        _bench.Start(Attempt(), Small);
        _bench.Receive(new Message.StopAttempt(Attempt(), 1, "taken back"));
        _bench.Exit(Attempt(), 137, end: new TreeEnd(0, KilledAtLimit: 1));

        Assert.Equal((AttemptState.Cancelled, null), (Finished(Attempt()).State, Finished(Attempt()).Kill));
    }

    [Fact]
    public void What_could_not_be_killed_of_a_workload_is_told_with_its_end()
    {
        _bench.Start(Attempt(), Small);
        _bench.Use(Attempt(), seconds: 6, gib: 2, processes: 3);
        _bench.Exit(Attempt(), 137, "a process of the workload could not be killed");

        var outcome = Finished(Attempt());
        Assert.Equal(AttemptState.KilledByGuard, outcome.State);
        Assert.Equal(
            "memory of 2048.0 MiB against a budget of 1024.0 MiB; 3 processes killed; a process of the "
                + "workload could not be killed",
            outcome.Reason);
        Assert.NotNull(outcome.Kill);
    }

    [Fact]
    public void A_workload_that_does_not_end_within_five_seconds_is_killed_until_it_has()
    {
        _bench.Start(Attempt(), Small);
        _bench.Use(Attempt(), seconds: 6, gib: 2);
        _bench.Pass(Duration.FromMilliseconds(4999), isAnswered: true);
        Assert.DoesNotContain(
            new NodeEffect.StopWorkload(Attempt(), WorkloadSignal.Kill), _bench.Workloads);
        _bench.Pass(Duration.FromMilliseconds(1101), isAnswered: true);

        Assert.Equal(3, _bench.Workloads.Count(
            e => e == new NodeEffect.StopWorkload(Attempt(), WorkloadSignal.Kill)));
        _bench.Exit(Attempt(), 137);
        Assert.True(Finished(Attempt()).Kill!.WasForced);
    }

    [Fact]
    public void A_lost_lease_does_not_leave_it_the_five_seconds()
    {
        _bench.Start(Attempt(), Small);
        // The lease runs out a few seconds after it is asked to end.
        _bench.Use(Attempt(), seconds: 2, gib: 0.5, isAnswered: false);
        _bench.Use(Attempt(), seconds: 6, gib: 2, isAnswered: false);
        Assert.Equal(
            new NodeEffect.StopWorkload(Attempt(), WorkloadSignal.Terminate), _bench.Workloads.Last());
        var left = _bench.Node.LeaseUntil - _bench.Now;
        Assert.InRange(left.Milliseconds, 1, 4000);

        AssertKilledAfter(left + Duration.FromMilliseconds(500));
    }

    [Fact]
    public void A_cancel_does_not_leave_it_the_five_seconds()
    {
        _bench.Start(Attempt(), Small);
        _bench.Use(Attempt(), seconds: 6, gib: 2);

        _bench.Receive(new Message.StopAttempt(Attempt(), 1, "cancelled"));

        AssertKilledAfter(Duration.FromMilliseconds(500));
    }

    [Fact]
    public void The_five_seconds_do_not_prolong_its_duration_and_timeout()
    {
        _bench.Start(Attempt(), Small with { Duration = Seconds(6), Timeout = Seconds(1) });
        var hungAt = _bench.Now + Seconds(7);

        _bench.Use(Attempt(), seconds: 6, gib: 2);

        AssertKilledAfter(hungAt - _bench.Now + Duration.FromMilliseconds(500));
    }

    [Fact]
    public void A_spike_within_the_grace_and_a_workload_within_its_budget_are_left_alone()
    {
        _bench.Start(Attempt(), Small);
        _bench.Use(Attempt(), seconds: 10, gib: 0.5);
        _bench.Use(Attempt(), seconds: 1, gib: 1.5);
        _bench.Use(Attempt(), seconds: 10, gib: 0.5);

        Assert.Equal([typeof(NodeEffect.StartWorkload)], _bench.Workloads.Select(e => e.GetType()));
    }

    [Fact]
    public void A_throttled_workload_runs_freely_again_before_it_is_stopped_for_another_reason()
    {
        _bench.Start(Attempt(), Small);
        _bench.Use(Attempt(), seconds: 7, gib: 0.93);
        Assert.NotNull(_bench.Workloads.OfType<NodeEffect.ThrottleWorkload>().Last().Order);

        _bench.Receive(new Message.StopAttempt(Attempt(), 1, "taken back"));

        Assert.Equal(
            [
                new NodeEffect.ThrottleWorkload(Attempt(), null),
                new NodeEffect.StopWorkload(Attempt(), WorkloadSignal.Terminate),
            ],
            _bench.Workloads.TakeLast(2));
        _bench.Use(Attempt(), seconds: 20, gib: 5);
        _bench.Exit(Attempt(), 143);
        Assert.Equal(AttemptState.Cancelled, Finished(Attempt()).State);
    }

    [Fact]
    public void A_load_generator_starts_no_further_users_while_its_memory_is_at_the_throttle()
    {
        _bench.Start(Attempt(), Small with { Kind = WorkflowKind.Http });
        _bench.Use(Attempt(), seconds: 7, gib: 0.93);
        Assert.Equal(new NodeEffect.HoldRamp(Attempt(), true), _bench.Workloads.Last());

        _bench.Use(Attempt(), seconds: 30, gib: 0.1);

        Assert.Equal(new NodeEffect.HoldRamp(Attempt(), false), _bench.Workloads.Last());
        Assert.Equal(
            [true, false], _bench.Told.OfType<TelemetryEvent.RampHeld>().Select(told => told.IsHeld));
    }

    [Fact]
    public void A_tool_near_its_memory_budget_is_not_paused()
    {
        _bench.Start(Attempt(), Small with { Kind = WorkflowKind.Tool });
        _bench.Use(Attempt(), seconds: 7, gib: 0.93);

        Assert.IsType<NodeEffect.StartWorkload>(Assert.Single(_bench.Workloads));
    }

    [Fact]
    public void A_machine_that_cannot_be_read_puts_no_guard_off()
    {
        _bench.Start(Attempt(), Small);
        _bench.Use(Attempt(), seconds: 6, gib: 2, machine: null);

        Assert.Equal(NodeVerdict.Accepted, _bench.Verdict);
        Assert.Equal(
            new NodeEffect.StopWorkload(Attempt(), WorkloadSignal.Terminate), _bench.Workloads.Last());
        Assert.Empty(_bench.Told.OfType<TelemetryEvent.ResourcesReported>());
    }

    [Fact]
    public void Without_guards_nothing_is_guarded()
    {
        var bench = new WorkerBench(WorkerConfig.Default(2) with
        {
            Resources = ResourceConfig.Default with { IsEnabled = false },
        });
        bench.Start(Attempt(), Small);
        bench.Use(Attempt(), seconds: 20, gib: 50, machine: 1);

        Assert.Equal([new NodeEffect.StartWorkload(Attempt(), Small, MemoryLimit: null)], bench.Workloads);
        Assert.Null(bench.Node.OverBudget);
    }

    [Fact]
    public void A_worker_over_its_own_budget_takes_no_work_and_says_why()
    {
        _bench.Use(Attempt(), seconds: 8, gib: 0, machine: 0.99);

        Assert.Equal(NodeVerdict.Refused, _bench.Start(Attempt(), Small));
        Assert.Equal(
            new Message.AttemptRefused(
                Attempt(), $"{Worker1} takes no work: its machine uses 99% of its memory"),
            _bench.Sent[^1]);
        var told = _bench.SentTo<Message.WorkerHeartbeat>(Dispatch.Manager)[^1].Resources!;
        Assert.Equal("its machine uses 99% of its memory", told.OverBudget);
        Assert.Equal(0.99, told.MemoryPressure, 0.01);

        _bench.Use(Attempt(), seconds: 20, gib: 0, machine: 0.5);
        Assert.Equal(NodeVerdict.Accepted, _bench.Start(Attempt(), Small));
        Assert.Equal(
            ["its machine uses 99% of its memory", null],
            _bench.Told.OfType<TelemetryEvent.WorkerOverBudget>().Select(told => told.Reason));
    }

    [Fact]
    public void Managers_are_told_what_the_worker_uses_and_operators_also_of_its_processes()
    {
        _bench.Start(Attempt(), Small);
        _bench.Use(Attempt(), seconds: 8, gib: 0.8);
        _bench.Pass(Seconds(1), isAnswered: true);

        var sent = _bench.SentTo<Message.WorkerHeartbeat>(Dispatch.Manager)[^1].Resources!;
        Assert.Equal((2, null), (sent.Cores, sent.OverBudget));
        var told = _bench.Told.OfType<TelemetryEvent.ResourcesReported>().Last();
        Assert.Equal((sent, 1, "cgroup-v9"), (told.Report, told.Processes, told.Enforcer));
    }

    [Theory]
    [InlineData(16, false)]
    [InlineData(1, true)]
    public void A_kill_names_the_workers_memory_only_if_a_larger_budget_would_not_help(long gib, bool isNamed)
    {
        _bench.When(new NodeInput.ResourcesSampled([], new NodeReading(_bench.Now, 0, 0, gib << 30)));
        _bench.Start(Attempt(), Small);
        _bench.Use(Attempt(), seconds: 6, gib: 2);

        _bench.Exit(Attempt(), 143);

        Assert.Equal(
            isNamed, Finished(Attempt()).Reason.Contains("worker has only", StringComparison.Ordinal));
    }

    private AttemptOutcome Finished(AttemptKey attempt) =>
        _bench.SentTo<Message.AttemptFinished>(Dispatch.Manager).Last(m => m.Attempt == attempt).Outcome;

    private void AssertKilledAfter(Duration time)
    {
        _bench.Pass(time - Duration.FromMilliseconds(1));
        Assert.DoesNotContain(new NodeEffect.StopWorkload(Attempt(), WorkloadSignal.Kill), _bench.Workloads);
        _bench.Pass(Duration.FromMilliseconds(1));
        Assert.Contains(new NodeEffect.StopWorkload(Attempt(), WorkloadSignal.Kill), _bench.Workloads);
        _bench.Exit(Attempt(), 137);
        Assert.True(Finished(Attempt()).Kill!.WasForced);
        Assert.Equal(AttemptState.KilledByGuard, _bench.Told
            .OfType<TelemetryEvent.AttemptEnded>().Single().State);
    }
}

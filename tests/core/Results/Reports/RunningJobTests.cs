using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Tests.Core.Load;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

/// <summary>What the live page gets of a job that runs.</summary>
public sealed class RunningJobTests
{
    private const string Request = """ "http": { "url": "http://h/" } """;

    private static readonly AttemptStats Lost = Load(from: 100, to: 110.5);

    private static readonly EarlierAttempt First = new(1, "old", AttemptState.Lost, "", Lost);

    [Fact]
    public void A_running_job_has_the_marks_that_its_result_will_have()
    {
        var second = Load(from: 120, to: 130);
        var end = new AttemptOutcome(AttemptState.Completed, "", 0, second, default);
        var outcome = new SlotOutcome(SlotState.Completed, "", [new(0, 2, "new", end) { Earlier = [First] }]);
        var running = Job(Retried(second));
        var ended = running with
        {
            State = JobState.Completed,
            Slots = [running.Slots[0] with { Outcome = outcome }],
        };

        Assert.Equal(
            [new(At(110.5), "worker lost", "old"), new(At(120), "retry", "new")],
            ReportJson.Of(running).Events!);
        Assert.Equal(ReportJson.Of(ended).Events, ReportJson.Of(running).Events);
    }

    [Theory]
    [InlineData(AttemptState.Lost, false, "worker lost")]
    [InlineData(AttemptState.Lost, true, null)]
    [InlineData(AttemptState.Failed, false, null)]
    public void A_loss_is_marked_before_its_retry(AttemptState state, bool isHandedOver, string? mark)
    {
        var end = new AttemptOutcome(state, "", null, Lost, default) { IsHandedOver = isHandedOver };
        var waiting = Runs(Lost) with
        {
            Phase = WorkflowPhase.Retrying,
            Spans = AttemptSpan.List([], "old", end, AttemptStats.None),
        };

        Assert.Equal(mark, ReportJson.Of(Job(waiting)).Events?.Single().Text);
    }

    [Theory]
    [InlineData(100, 120.5, 115, 5)]
    [InlineData(100.5, 103.5, 101, 2)]
    public void The_window_has_the_last_five_whole_seconds(double from, double to, int first, int seconds)
    {
        var window = Current(at: to, Runs(Load(from, to))).Window!;

        Assert.Equal((At(first), seconds, 10), (window.From, window.Seconds, window.Rate));
        Assert.Equal(10 * seconds, window.Latency!.Count);
    }

    [Fact]
    public void There_is_no_window_before_the_first_whole_interval() =>
        Assert.Null(Current(at: 101.5, Runs(Load(100.5, 101.5))).Window);

    [Fact]
    public void A_long_job_shows_its_last_whole_interval()
    {
        var window = Current(at: 1300, Runs(Load(0, 1300))).Window!;

        Assert.Equal((At(1288), 8, 10), (window.From, window.Seconds, window.Rate));
    }

    [Fact]
    public void The_window_of_a_wide_job_goes_back_to_an_interval_with_latencies()
    {
        var load = Load(100, 119);
        var thinned = load with { Timeline = load.Timeline.WithLatenciesEvery(8) };

        var window = Current(at: 119, Runs(thinned)).Window!;

        Assert.Equal((At(112), 10, 10), (window.From, window.Rate, window.Latency!.Count));
    }

    [Fact]
    public void A_part_that_reports_later_does_not_lower_the_rate()
    {
        var current = Current(at: 120, Runs(Load(100, 120)), Runs(Load(100, 116)));

        Assert.Equal((At(111), 20, 0), (current.Window!.From, current.Window.Rate, current.UnreportedCount));
    }

    [Fact]
    public void A_silent_part_is_named_and_the_window_goes_on_without_it()
    {
        var current = Current(at: 120, Runs(Load(100, 119)), Runs(Lost));

        Assert.Equal((At(114), 10, 5), (current.Window!.From, current.Window.Rate, current.ValidSeconds));
        Assert.Equal([new("workflow 'w' on worker has reported nothing", At(110.5))], current.Unreported);
    }

    [Theory]
    [InlineData(""" "rate": 10, "duration": "10s" """)]
    [InlineData(""" "vus": 3, "iterations": 3 """)]
    public void A_load_whose_last_iterations_finish_is_not_silent(string load)
    {
        var job = Job(Runs(Load(100, 130.5) with { Ran = Duration.FromSeconds(10) })) with
        {
            Spec = ScriptedHost.Read($"{load}, {Request}"),
        };

        var current = CurrentLoadJson.Of(job, JobReport.Of(job), At(131))!;

        Assert.Equal((At(125), 0), (current.Window!.From, current.UnreportedCount));
        Assert.Null(CurrentLoadJson.Of(job, JobReport.Of(job), At(140))!.Window);
    }

    [Fact]
    public void Parts_without_current_numbers_give_no_rate_and_only_a_few_are_named()
    {
        var current = Current(
            at: 120, Runs(Lost) with { Phase = WorkflowPhase.Retrying }, Runs(AttemptStats.None),
            Runs(Load(100, 120) with { Timeline = Timeline.Empty }), Runs(Lost));

        Assert.Equal((null, 4), (current.Window, current.UnreportedCount));
        Assert.Equal(
            [
                "workflow 'w' in dc-0 waits to resume", "workflow 'w' on worker has reported no numbers yet",
                "workflow 'w' on worker reports nothing over time",
            ],
            current.Unreported.Select(one => one.Text));
    }

    [Fact]
    public void A_datacenter_that_a_new_gate_has_not_heard_is_named()
    {
        var slot = new SlotStatus(0, "dc-0", SlotPhase.Running, "", null, []) { IsUnheard = true };
        var job = Job() with { Slots = [slot] };

        var current = CurrentLoadJson.Of(job, JobReport.Of(job), At(120))!;

        Assert.Equal([new("dc-0 has reported no numbers yet")], current.Unreported);
    }

    [Fact]
    public void After_a_retry_neither_the_gap_nor_the_iterations_of_the_lost_attempt_count()
    {
        var current = Current(at: 123, Retried(Load(120, 123)));

        Assert.Equal(
            (At(120), 10, 3), (current.Window!.From, current.Window.Rate, current.RunningIterations));
    }

    [Fact]
    public void A_part_that_resumed_within_the_window_is_named() => Assert.Equal(
        [new("workflow 'w' on new has only just resumed")],
        Current(at: 123, Retried(Load(120, 123)), Runs(Load(100, 123))).Unreported);

    [Fact]
    public void A_retry_of_an_older_manager_is_not_taken_for_a_silent_worker()
    {
        var current = Current(at: 130, Retried(Load(120, 130)) with { Spans = [] });

        Assert.Contains("manager is too old", Assert.Single(current.Unreported).Text);
    }

    [Fact]
    public void Workflows_that_have_ended_or_not_begun_lack_nothing()
    {
        var job = Job(
            Runs(Lost) with { Phase = WorkflowPhase.Ended },
            Runs(AttemptStats.None) with { Phase = WorkflowPhase.Queued, Attempt = 0 });

        Assert.Null(CurrentLoadJson.Of(job, JobReport.Of(job), At(120)));
    }

    private static WallTime At(double seconds) => new((long)(seconds * 1000));

    private static CurrentLoadJson Current(double at, params WorkflowProgress[] datacenters) =>
        CurrentLoadJson.Of(Job(datacenters), JobReport.Of(Job(datacenters)), At(at))!;

    private static JobStatus Job(params WorkflowProgress[] datacenters) => new(
        default, ScriptedHost.Read($""" "rate": 10, "duration": "1h", {Request}"""),
        JobState.Running, "", 1, default, null,
        [.. datacenters.Select((one, i) =>
            new SlotStatus(i, $"dc-{i}", SlotPhase.Running, "", null, [one]))]);

    private static WorkflowProgress Runs(AttemptStats stats) =>
        new(0, WorkflowPhase.Running, "worker", stats) { Attempt = 1 };

    private static WorkflowProgress Retried(AttemptStats second) =>
        new(0, WorkflowPhase.Running, "new", AttemptStats.Sum([Lost, second]))
        {
            Attempt = 2,
            Spans = AttemptSpan.List([First], "new", null, second),
        };

    /// <summary>10 requests a second, and 3 iterations under way.</summary>
    private static AttemptStats Load(double from, double to)
    {
        var tenth = new TimelineInterval(1, 0, 0, 0, LatencyHistogram.From([(2000, 1)]));
        var requests = (int)((to - from) * 10);
        return AttemptStats.None with
        {
            Requests = requests,
            Began = At(from),
            Ran = At(to) - At(from),
            Iterations = new IterationStats(Running: 3),
            Timeline = Enumerable.Range((int)(from * 10), requests).Select(at => Timeline.Of(at / 10, tenth))
                .Append(Timeline.Of((long)to, TimelineInterval.None))
                .Aggregate((all, next) => all.Merge(next)),
        };
    }
}

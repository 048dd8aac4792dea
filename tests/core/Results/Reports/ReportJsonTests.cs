using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Results.Series;
using Hyperscale.Det.Tests.Core.Load;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

/// <summary>Fields of a report that only the JSON has.</summary>
public sealed class ReportJsonTests
{
    private const string Load =
        """ "vus": 1, "duration": "2500ms", "steps": [{ "name": "a", "url": "http://h/" """;

    private static readonly JobStatus Job = Ended(AttemptStats.None);

    [Fact]
    public void It_has_the_planned_length() => Assert.Equal(2.5m, ReportJson.Of(Job).PlannedSeconds);

    [Fact]
    public void Percentiles_go_on_as_long_as_a_request_is_left_above_them()
    {
        var latency = LatencyHistogram.From(Enumerable.Range(1, 100).Select(ms => (ms * 1000L, 1L)));

        var percentiles = PercentileJson.Of(latency)!;

        Assert.Equal((0, 99), (percentiles[0].Percent, percentiles[^1].Percent));
        Assert.All(percentiles.Skip(1), one => Assert.InRange(one.Ms - one.Percent, -0.5m, 1.5m));
    }

    [Fact]
    public void A_metric_of_a_script_has_its_sum_and_percentiles()
    {
        var values = LatencyHistogram.From(Enumerable.Range(1, 100).Select(ms => (ms * 1000L, 1L)));

        var report = ReportJson.Of(Ended(AttemptStats.None with { Metrics = [new("m", 5_050_000, values)] }));

        var metric = Assert.Single(report.Workflows[0].Metrics!);
        Assert.Equal((100, 5050, 50.5m), (metric.Count, metric.Sum, metric.Avg));
        Assert.Equal(
            [1, 50, 95, 99, 100],
            ((decimal?[])[metric.Min, metric.P50, metric.P95, metric.P99, metric.Max]).Select(
                one => decimal.Round(one!.Value)));
    }

    [Fact]
    public void Only_earlier_attempts_that_a_guard_killed_are_listed_as_kills()
    {
        var lost = new EarlierAttempt(1, "w", AttemptState.Lost, "", AttemptStats.None);
        var killed =
            lost with { Attempt = 2, Kill = new(GuardDimension.Memory, 4, 1, 2, 3, [], [], 1, false) };

        Assert.Null(EarlierKillJson.Of([lost]));
        Assert.Equal(2, Assert.Single(EarlierKillJson.Of([lost, killed])!).Attempt);
    }

    [Theory]
    [InlineData(WorkflowPhase.Running, 3)]
    [InlineData(WorkflowPhase.Retrying, 0)]
    public void A_dashboard_has_users_only_while_their_attempt_runs(WorkflowPhase phase, long users)
    {
        var progress =
            new WorkflowProgress(0, phase, "w", AttemptStats.None with { Users = 3 }) { Attempt = 1 };
        var slot = new SlotStatus(0, "a", SlotPhase.Running, "", null, [progress]);

        var series = new LoadSeriesBoard().Read(
            [new ShownLoads(default, [Job with { State = JobState.Running, Slots = [slot] }], 0)]).Series;

        Assert.Equal(users, Assert.Single(series).Users);
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void Steps_that_ran_again_are_noted(int attempts, bool isNoted)
    {
        var report =
            ReportJson.Of(Job with { Before = new(BeforeAfterState.Completed, "") { Attempts = attempts } });

        Assert.Equal(
            isNoted, report.Notes.Any(note => note.Contains("needed 2 attempts", StringComparison.Ordinal)));
    }

    private static JobStatus Ended(AttemptStats stats, string fields = "") =>
        EndedJob.Of(ScriptedHost.Read($"{Load}{fields} }}]"), stats);
}

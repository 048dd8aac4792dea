using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Results.Series;
using Hyperscale.Det.Tests.Core.Load;

namespace Hyperscale.Det.Tests.Core.Results.Reports;

/// <summary>What plots and dashboards get of a job.</summary>
public sealed class LoadOverTimeTests
{
    private const string Request = """ "http": { "url": "http://h/" } """;
    private const string OneUser = $""" "vus": 1, "duration": 1, {Request}""";

    [Theory]
    [InlineData(""" "rate": 10, "duration": "2s" """, "5 10 5")]
    [InlineData(""" "rate": 10, "duration": "3s", "warmUp": "1s" """, "5 10 5")]
    [InlineData(""" "stages": [{ "duration": "2s", "rate": 16 }] """, "1 8 7")]
    [InlineData(""" "vus": 4, "duration": "1s" """, "2 2")]
    [InlineData(""" "vus": 4, "iterations": 9 """, "")]
    public void The_plan_begins_with_the_load_and_goes_on_to_its_end(string load, string planned)
    {
        var second = Timeline.Of(100, TimelineInterval.None with { Runs = 3, UserMilliseconds = 3000 });
        var stats = AttemptStats.None with { Began = new WallTime(100_500), Timeline = second };

        var sent = ReportJson.Of(Ended($"{load}, {Request}", stats)).Workflows[0].SentLoad;

        Assert.Equal(planned, string.Join(' ', sent?.Planned.Select(one => (int)one) ?? []));
        if (sent is not null) Assert.Equal([3, .. sent.Planned.Skip(1).Select(_ => 0m)], sent.Sent);
    }

    [Theory]
    [InlineData("https://shop.test:8443/a?key=1", false, "https://shop.test:8443")]
    [InlineData("http://h${run}.test/", false, "")]
    [InlineData("${base}/a", false, "http://hidden.test")]
    [InlineData("${base}/a", true, "")]
    public void The_report_names_the_targets_that_its_reader_may_see(string url, bool isMasked, string told)
    {
        var job = Ended(
            $$""" "vus": 1, "duration": 1, "steps": [{ "url": "{{url}}" }] """, AttemptStats.None,
            """ "variables": { "base": "http://hidden.test" }, """);

        Assert.Equal(told, string.Concat(ReportJson.Of(job with { IsMasked = isMasked }).Targets));
    }

    [Theory]
    [InlineData(33, false)]
    [InlineData(34, true)]
    public void Runs_that_the_end_has_cut_are_noted_only_if_they_are_many(int cut, bool isNoted)
    {
        var whole = new PhaseStats(Phase.Run, LatencyHistogram.From([(5000, 100)]));
        var stats = AttemptStats.None with
        {
            // As workers of every release send it.
            Notes = [new("the load ended in the middle of a run, whose later steps were not sent", cut)],
            Traffic = new TrafficStats(0, 0, 0, [], []) { Spans = [whole] },
        };

        var notes = JobReport.Of(Ended(OneUser, stats)).Notes;

        Assert.Equal(
            isNoted, notes.Any(note => note.Contains("middle of an iteration", StringComparison.Ordinal)));
    }

    [Fact]
    public void Running_jobs_get_their_series_first_and_the_others_are_counted()
    {
        var steps = Enumerable.Range(0, JobLimits.StepsMax)
            .Select(i => new StepStats($"{i}", 0, 0, 0, LatencyHistogram.Empty, LatencyHistogram.Empty));
        var job = Ended(OneUser, AttemptStats.None with { Steps = [.. steps] });
        const int fitting = LoadSeriesBoard.StepsMax / JobLimits.StepsMax;
        List<JobStatus> jobs =
        [
            .. Enumerable.Range(1, fitting + 1).Select(i => job with { Id = new JobId(0, i) }),
            job with { Id = new JobId(1, 1), State = JobState.Running },
        ];

        var (series, omitted) = new LoadSeriesBoard().Read([new ShownLoads(default, jobs, Omitted: 5)]);

        Assert.Equal((fitting, 7), (series.Count, omitted));
        Assert.Contains(series, one => one.JobId == new JobId(1, 1));
    }

    [Theory]
    [InlineData("home", "home pay")]
    [InlineData("home other", "home other")]
    public void A_step_keeps_its_series_unless_a_sum_may_have_taken_it_in(string later, string shown)
    {
        var (board, none) = (new LoadSeriesBoard(), LatencyHistogram.Empty);
        string Read(string names)
        {
            var steps = names.Split(' ').Select(name => new StepStats(name, 0, 0, 0, none, none));
            var job = Ended(OneUser, AttemptStats.None with { Steps = [.. steps] });
            var series = Assert.Single(board.Read([new ShownLoads(default, [job], 0)]).Series);
            return string.Join(' ', series.Steps.Select(step => step.Name));
        }

        Assert.Equal(("home pay", shown), (Read("home pay"), Read(later)));
    }

    [Fact]
    public void The_plan_lasts_until_the_datacenter_that_began_last_has_ended()
    {
        var second = Timeline.Of(100, TimelineInterval.None);
        var early = AttemptStats.None with { Began = new(100_000), Timeline = second };
        var spec = ScriptedHost.Read(
            $""" "rate": 10, "duration": 2, {Request}""", """ "datacenters": { "count": 2 }, """);

        var report = ReportJson.Of(EndedJob.Of(spec, early, early with { Began = new(101_000) }));

        Assert.Equal([10, 20, 10], report.Workflows[0].SentLoad!.Planned);
    }

    [Fact]
    public void Failed_and_traced_requests_count_from_the_first_load_of_any_datacenter()
    {
        var spec = ScriptedHost.Read(
            $""" "rate": 10, "duration": 2, {Request}""", """ "datacenters": { "count": 2 }, """);
        var after = Duration.FromMilliseconds(200);

        var report = ReportJson.Of(EndedJob.Of(spec, Begin(103_000, "late"), Begin(100_000, "early")));

        Assert.Equal(
            [("early", 200, 200), ("late", 200, 3200)],
            report.Failures!.Select(failure => (failure.Request, failure.AfterMs, failure.AfterJobMs))
                .Order());
        Assert.Equal(
            [("early", 200, 200), ("late", 200, 3200)],
            report.Slowest!.Select(request => (request.TraceId, request.AfterMs, request.AfterJobMs)));

        AttemptStats Begin(long unixMilliseconds, string name) => AttemptStats.None with
        {
            Began = new(unixMilliseconds),
            Failures = [new FailureSample("", "timeout", after, name)],
            Slowest = [new TracedRequest("", Duration.FromSeconds(1), after, name)],
        };
    }

    [Fact]
    public void A_stage_has_only_the_seconds_that_are_surely_within_it()
    {
        var job = ScriptedHost.Read($$"""
            "stages": [{ "duration": 4, "rate": 9 }, { "duration": 3, "rate": 9 },
                       { "duration": 2, "rate": 0 }], {{Request}}
            """);
        var timeline = Enumerable.Range(0, 9)
            .Select(second => Timeline.Of(second, TimelineInterval.None with { Runs = 1 << second }))
            .Aggregate((all, next) => all.Merge(next));

        Assert.Equal(
            [(1, 3, 0b1110), (2, 2, 0b110_0000)],
            StageStats.Of(job.Workflows[0], timeline).Select(one => (one.Number, one.Seconds, one.Sum.Runs)));
    }

    private static JobStatus Ended(string workflow, AttemptStats stats, string job = "") =>
        EndedJob.Of(ScriptedHost.Read(workflow, job), stats);
}

using System.Text;
using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Tests.Core.Load;
using Hyperscale.Det.Tests.Core.Results.Reports;

namespace Hyperscale.Det.Tests.Core.Results.LoadLimits;

public sealed class TrialJobsTests
{
    private static readonly Duration Length = Duration.FromSeconds(10);

    [Fact]
    public void Workflows_keep_their_shares_and_the_load_is_that_of_all_datacenters()
    {
        var file = Job("'duration': '1h', 'rate': 30", "'stages': [{ 'duration': '1m', 'rate': 10 }]");

        var step = StepOf(file, 400);

        Assert.Equal([150m, 50m], step.Workflows.Select(workflow => workflow.Rate!.Value.Number));
        Assert.All(step.Workflows, workflow => Assert.Equal(
            (Duration.FromSeconds(12), Duration.FromSeconds(2), 0),
            (workflow.Duration, workflow.WarmUp, workflow.Stages.Count)));
    }

    [Fact]
    public void Users_start_during_the_jobs_own_warm_up_and_follow_the_rate_of_other_workflows()
    {
        var file = Job(
            "'duration': '1h', 'vus': 4, 'ramp': '20m', 'warmUp': '30s'", "'duration': 9, 'rate': 5");

        var users = StepOf(file, 100).Workflows[0];

        Assert.Equal(
            (40, Duration.FromSeconds(30), Duration.FromSeconds(40)),
            (users.Vus, users.Ramp, users.Duration));
    }

    [Fact]
    public void Users_read_iterations_where_the_JSON_has_runs()
    {
        var jobs = new TrialJobs(Read(Scenario("'rate': 5", "'think': 1", "'think': 1")), Length);

        Assert.Equal(
            ("runs/s", "1 iteration/s", "2 iterations/s"), (jobs.Unit, jobs.Described(1), jobs.Described(2)));
    }

    [Theory]
    [InlineData("'rate': 5", 32, 42)]
    [InlineData("'vus': 5", 37, 72)]
    public void A_step_begins_to_measure_when_runs_have_reached_the_end_of_the_scenario(
        string load, int warmUp, int duration)
    {
        var workflow = StepOf(Scenario(load, "'think': 15, 'repeat': 2", "'think': 5"), 100).Workflows[0];

        Assert.Equal(
            (Duration.FromSeconds(warmUp), Duration.FromSeconds(duration)), (workflow.WarmUp,
                workflow.Duration));
    }

    [Theory]
    [InlineData(2400, false)]
    [InlineData(2600, true)]
    public void Answers_that_take_longer_than_the_warm_up_keep_the_load_from_later_steps(int ms, bool isCut)
    {
        var jobs = new TrialJobs(Read(Scenario("'rate': 5", "'think': 1", "'think': 1")), Length);

        Assert.Equal(isCut, jobs.WhyCutShort((_, _) => Duration.FromMilliseconds(ms)) is not null);
    }

    [Fact]
    public void A_step_goes_on_with_the_values_after_those_of_the_last_one()
    {
        var file = Job("'duration': 9, 'rate': 5, 'firstRun': 7", "'duration': 9, 'rate': 5, 'firstRun': 7");
        var jobs = new TrialJobs(Read(file), Length);

        var step = Read(jobs.Write(file, 20_000, name => name == "w0" ? 500 : null));

        Assert.Equal([500, 7], step.Workflows.Select(workflow => workflow.FirstRun));
    }

    [Fact]
    public void Steps_leave_out_thresholds_on_the_amount_of_load_and_say_so()
    {
        var file = Job("'duration': '1m', 'vus': 4");

        Assert.Equal("p95Ms < 200", Assert.Single(StepOf(file, 10).Thresholds).Text);
        var note = Assert.Single(new TrialJobs(Read(file), Length).Notes());
        Assert.Contains("requests > 400", note, StringComparison.Ordinal);
    }

    [Fact]
    public void A_job_needs_no_threshold_because_errors_have_a_default_limit()
    {
        var spec = Read(Job("'duration': '1m', 'vus': 4"));

        var faults = TrialJobs.FaultsOf(spec with { Thresholds = [] });

        Assert.Empty(faults);
    }

    [Fact]
    public void Every_step_is_a_valid_job_with_no_more_than_the_load_that_was_allowed() =>
        Gen.Select(Gen.Int[3, 500].Array[1, 4], Gen.Bool, Gen.Int[1, 5000]).Sample((shares, isRate, most) =>
        {
            var file = Job([.. shares.Select((share, i) =>
                $"'duration': 60, 'workers': {(i % 3) + 1}, '{(isRate ? "rate" : "vus")}': {share}")]);
            var jobs = new TrialJobs(Read(file), Length);
            if (jobs.LevelOf(most) is not { } highest)
            {
                Assert.True(jobs.LoadOf(jobs.LevelMin) > most);
                return;
            }

            foreach (var level in (long[])[jobs.LevelMin, highest])
            {
                var load = TargetLoad.Of(Read(jobs.Write(file, level)))!;
                var made = load.Rate.Number + load.Vus;
                Assert.InRange(made, jobs.LoadOf(level) - 0.01m, Math.Min(most, jobs.LoadOf(level)));
            }
        });

    [Fact]
    public void A_load_below_the_lowest_level_has_none()
    {
        var jobs = new TrialJobs(Read(Job("'duration': 9, 'vus': 4", "'duration': 9, 'vus': 4")), Length);

        Assert.Equal((null, 2), (jobs.LevelOf(3), jobs.LevelOf(4)));
    }

    [Fact]
    public void One_step_has_no_later_steps_that_could_lack_load() => Assert.Null(
        new TrialJobs(Read(Scenario("'vus': 5", "'think': 1")), Length).WhyCutShort((_, _) => Length * 9));

    [Fact]
    public void A_trial_is_read_from_its_report()
    {
        var spec = Read(Scenario("'rate': 5", "'name': 'a'", "'name': 'b'"));
        var slow = LatencyHistogram.From([(9_000_000, 500)]);
        var step = new StepStats("a", 500, 0, 0, slow, LatencyHistogram.Empty);
        var stats = new AttemptStats(500, 0, 7, 0, slow, [])
        {
            Steps = [step],
            Apart = [new(StepRole.Setup, [step with { Name = "s", Errors = 3 }], [], [])],
        };

        var trial = TrialReport.Read(
            ReportJson.Of(EndedJob.Of(spec, stats, AttemptStats.None)), spec, new(spec, Length));

        Assert.Equal(
            new ThresholdVerdict(spec.Thresholds[1], 9_000_000_000, true), Assert.Single(trial.Crossed));
        Assert.Equal(
            new TrialResult(JobConclusion.ThresholdCrossed, 500, 7, trial.Crossed)
            {
                SetupErrors = 3,
                IsCutShort = true,
                LatencyP50 = Duration.FromSeconds(9),
            },
            trial);
    }

    [Theory]
    [InlineData(true, 1, null, 1)]
    [InlineData(false, 1, null, 0)]
    [InlineData(true, 0, null, 0)]
    [InlineData(true, 1, 5L, 0)]
    public void Values_repeat_if_a_node_does_not_say_where_the_next_trial_begins(
        bool hasValues, long requests, long? next, int notes)
    {
        var spec = ScriptedHost.Read(
            """ "rate": 5, "duration": 9, "steps": [{ "url": "http://h/${n}" }] """,
            $$""" "variables": { "n": {{(hasValues ? "{ \"counter\": 1 }" : "1")}} }, """);
        var report = ReportJson.Of(EndedJob.Of(spec, AttemptStats.None with { Requests = requests }));

        report = report with { Workflows = [report.Workflows[0] with { NextRun = next }] };

        Assert.Equal(notes, NextIterations.RepeatedValues(report, spec).Count());
    }

    [Theory]
    [InlineData(3000, "4s")]
    [InlineData(3001, "5s")]
    public void The_advised_warm_up_is_the_iteration_in_whole_seconds(int ms, string warmUp)
    {
        var jobs = new TrialJobs(Read(Scenario("'rate': 5", "'think': 1", "'think': 1")), Length);

        Assert.EndsWith($"a warmUp of {warmUp}", jobs.WhyCutShort((_, _) => Duration.FromMilliseconds(ms)));
    }

    [Fact]
    public void A_plain_rate_is_counted_in_requests() =>
        Assert.Equal("requests/s", new TrialJobs(Read(Job("'duration': 9, 'rate': 5")), Length).Unit);

    [Fact]
    public void The_last_step_of_a_choice_counts_in_the_length_of_an_iteration()
    {
        var file = Job("""
            'duration': '1h', 'rate': 5, 'steps': [{ 'choose': [
                { 'weight': 1, 'steps': [{ 'url': 'http://h/a', 'think': 1 }] },
                { 'weight': 1, 'steps': [{ 'url': 'http://h/b', 'think': 20 }] }] }]
            """);

        Assert.Equal(Duration.FromSeconds(22), StepOf(file, 100).Workflows[0].WarmUp);
    }

    [Fact]
    public void A_note_says_that_an_older_worker_repeats_the_rows_of_a_file()
    {
        var job = ScriptedHost.Read(
            """ "vus": 1, "duration": 1, "steps": [{ "url": "http://h/${rows.a}" }] """,
            """ "data": { "rows": { "file": "a.csv" } }, """);
        var report = ReportJson.Of(EndedJob.Of(job, AttemptStats.None with { Requests = 1 }));

        Assert.Contains("sends the same values", Assert.Single(NextIterations.RepeatedValues(report, job)));
    }

    private static JobSpec StepOf(byte[] file, decimal load)
    {
        var jobs = new TrialJobs(Read(file), Length);
        return Read(jobs.Write(file, jobs.LevelOf(load)!.Value));
    }

    private static JobSpec Read(byte[] file)
    {
        var faults = new List<JobFault>();
        var spec = JobSpecReader.Read(file, null, faults);
        Assert.Empty(faults);
        return spec!;
    }

    private static byte[] Scenario(string load, params string[] steps) => Job(
        $"'duration': '1h', {load}, 'steps': [{string.Join(", ", steps.Select(
            (step, i) => $"{{ 'url': 'http://shop.test/{i}', {step} }}"))}]");

    private static byte[] Job(params string[] loads)
    {
        var workflows = loads.Select((load, i) =>
            $"{{ 'name': 'w{i}', 'kind': 'http', {load}"
            + (load.Contains("'steps'") ? " }" : ", 'http': { 'url': 'http://shop.test/' } }"));
        return Encoding.UTF8.GetBytes($$"""
            { 'name': 'shop', 'datacenters': { 'count': 2 }, 'thresholds': ['requests > 400', 'p95Ms < 200'],
              'workflows': [{{string.Join(", ", workflows)}}] }
            """.Replace('\'', '"'));
    }
}

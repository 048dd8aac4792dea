using System.Text.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Commands.Jobs;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli;

public sealed class BaselineTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_slower_run_fails_in_every_kind_of_report()
    {
        var judged = Judged(Run(30));

        Assert.Equal(ExitCode.ThresholdCrossed, JobFollower.CodeOf(judged));
        Assert.Contains("failures=\"3\"", JUnitReport.Write(judged), StringComparison.Ordinal);
        var json = JsonSerializer.SerializeToElement(judged.Report!, ApiJson.Compact.ReportJson);
        Assert.Equal("worse", json.GetProperty("baseline").GetProperty("verdict").GetString());
        using var text = new StringWriter();
        ResultView.Draw(judged, new JobPlan([]), Context(text));
        Assert.Matches(@"all +p95 ms +20 +30 +\+50.0% +different: worse", text.ToString());
        Assert.Matches("baseline: worse than job .* by more than 10% and noise", text.ToString());
    }

    [Theory]
    [InlineData(20, ExitCode.Inconclusive)]
    [InlineData(30, ExitCode.ThresholdCrossed)]
    public void A_run_that_lacks_load_is_inconclusive_unless_it_is_worse(int milliseconds, ExitCode code)
    {
        var judged = Judged(Lacking(Run(milliseconds)));

        Assert.Equal(code, JobFollower.CodeOf(judged));
        Assert.Equal(
            code == ExitCode.Inconclusive,
            JUnitReport.Write(judged).Contains("inconclusive: half is missing", StringComparison.Ordinal));
        using var text = new StringWriter();
        ResultView.Draw(judged, new JobPlan([]), Context(text));
        var line = code == ExitCode.Inconclusive ? "conclusion" : "note";
        Assert.Matches($"{line}: .*half is missing", text.ToString());
    }

    [Theory]
    [InlineData("missing.json", 20, "cannot read")]
    [InlineData("job.yaml", 20, "is not a report.json")]
    [InlineData(".", 20, "is a folder")]
    [InlineData("good.json", 40, "it had 20 requests/s, and this job has 40 requests/s")]
    [InlineData("new.json", 20, "this job would write its result over it")]
    public async Task An_unfit_baseline_is_refused_before_a_gate_is_asked(
        string name, int rate, string expected)
    {
        var good = Run(20).Report! with { Load = new LoadJson(20, 0, "20 requests/s") };
        Save("good.json", good);
        Save("new.json", good);
        await File.WriteAllTextAsync(
            At("job.yaml"),
            $"name: a\nworkflows: [{{ name: a, kind: http, duration: 10s, rate: {rate}, "
            + "http: { url: 'http://127.0.0.1:1/' } }]",
            TestContext.Current.CancellationToken);

        var (code, text) = await RunAsync(
            "submit", At("job.yaml"), "--wait", "--gate", "http://127.0.0.1:1", "--baseline", At(name),
            "--report", At("new.json"));

        Assert.Equal(2, code);
        Assert.Contains(expected, text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("--tolerance 10%", 6)]
    [InlineData("--tolerance 60%", 0)]
    public async Task Compare_follows_the_same_rule_if_it_gets_a_tolerance(string options, int expected)
    {
        Save("a.json", Run(20).Report!);
        Save("b.json", Run(30).Report!);

        var (code, _) = await RunAsync(
            ["compare", At("a.json"), At("b.json"), .. options.Split(' ').Where(word => word.Length > 0)]);

        Assert.Equal(expected, code);
    }

    [Theory]
    [InlineData("a.json", "cannot use A as the baseline: its job did not complete")]
    [InlineData("b.json", "cannot judge B: its job did not complete")]
    public async Task Compare_with_a_tolerance_passes_no_job_that_failed(string failed, string expected)
    {
        Save("a.json", Run(20).Report!);
        Save("b.json", Run(20).Report!);
        Save(failed, Run(20).Report! with { State = JobState.Failed });

        var (code, text) = await RunAsync("compare", At("a.json"), At("b.json"), "--tolerance", "10%");

        Assert.Equal(2, code);
        Assert.Contains(expected, text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(1000, ChangeVerdict.WithinNoise)]
    [InlineData(500, ChangeVerdict.Worse)]
    public void Polling_runs_of_different_lengths_are_compared_by_their_rates(
        int completed, ChangeVerdict verdict)
    {
        var judged = EarlierRun.Judge(new Baseline(Polling(5, 500).Report!, 0.1m), Polling(10, completed));

        Assert.Equal(verdict, judged.Report!.Baseline!.Verdict);

        static StatusJson Polling(int seconds, int completed) => Run(20).With(report => report with
        {
            PlannedSeconds = seconds,
            Totals = report.Totals with { Iterations = new(completed, 0, 0, 0) { HasPolls = true } },
        });
    }

    private static StatusJson Judged(StatusJson run) =>
        EarlierRun.Judge(new Baseline(Run(20).Report!, 0.1m), run);

    private static CliContext Context(TextWriter text) =>
        new(text, text, false, false, 120, TimeProvider.System);

    private static async Task<(int Code, string Text)> RunAsync(params string[] arguments)
    {
        await using var text = new StringWriter();
        return (await CliProgram.RunAsync(arguments, Context(text)), text.ToString());
    }

    private static StatusJson Lacking(StatusJson run) => run with
    {
        Report = run.Report! with
        {
            MissingLoad =
                [new("browse", 0.5m, MissingCause.NoSession, "half is missing", IsTolerated: false)],
        },
    };

    private static StatusJson Run(int milliseconds)
    {
        const int seconds = 10;
        var stats = AttemptStats.None with
        {
            Requests = 20 * seconds,
            Succeeded = LatencyHistogram.From([(milliseconds * 1000, 20 * seconds)]),
            Timeline = Enumerable.Range(1_700_000_000, seconds)
                .Select(second => Timeline.Of(second, new TimelineInterval(
                    20, 0, 0, 1000, LatencyHistogram.From([(milliseconds * 1000, 20)]))))
                .Aggregate((all, next) => all.Merge(next)),
        };
        var outcome = new AttemptOutcome(AttemptState.Completed, "", 0, stats, ReadOnlyMemory<byte>.Empty);
        var slot = new SlotOutcome(SlotState.Completed, "", [new WorkflowResult(0, 1, "worker-1", outcome)]);
        return JobJson.Full(JobSamples.Status(JobState.Completed, 9) with
        {
            Ended = new WallTime(1_700_000_010_000),
            Slots = [new SlotStatus(0, "dc-a", SlotPhase.Reported, "", slot, [])],
        });
    }

    private string At(string name) => Path.Combine(_folder, name);

    private void Save(string name, ReportJson report) =>
        File.WriteAllText(At(name), JsonSerializer.Serialize(report, ApiJson.Compact.ReportJson));
}

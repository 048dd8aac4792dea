using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Workloads.LoadTools;

namespace Hyperscale.Det.Tests.Shell.Workloads.LoadTools;

/// <summary>What a result says beside the requests. The lines are those of k6 1.2.</summary>
public sealed class ToolNoteTests
{
    private const string Time = "time=\"2026-12-25T21:41:22Z\" ";

    private static readonly ToolConfig K6 = ToolRuns.Of(LoadTool.K6);

    [Theory]
    [InlineData(
        Time
        + """level=warning msg="\"cli\" level configuration overrode scenarios configuration entirely" """,
        "leave out vus to keep them")]
    [InlineData(
        Time + """level=error msg="TypeError: no x\n\tat handleSummary (s.js)" hint="script exception" """,
        "k6 logged an error: TypeError: no x")]
    [InlineData(
        """{"hint":"script exception","level":"error","msg":"TypeError: no x\n\tat handleSummary (s.js)"}""",
        "k6 logged an error: TypeError: no x")]
    [InlineData(
        Time + """level=error msg="Error: broken\n\tat default (s.js:2)" executor=constant-vus scenario=a""",
        "the script threw an exception: Error: broken")]
    [InlineData(
        """{"executor":"constant-vus","hint":"unhandled script exception","level":"error","msg":"broken"}""",
        "the script threw an exception: broken")]
    public void The_log_of_k6_becomes_a_note(string line, string note) =>
        Assert.EndsWith(note, Assert.Single(Stats(Read(K6, line)).Notes).Text, StringComparison.Ordinal);

    [Theory]
    [InlineData(Time + """level=error msg="my own words" source=console""")]
    [InlineData("""{"level":"error","msg":"mine","source":"console","time":"2026-12-25T21:41:22Z"}""")]
    [InlineData(Time + """level=warning msg="Request Failed" error="Get \"http://t\": request timeout" """)]
    public void The_console_and_failed_requests_get_no_note(string line) =>
        Assert.Empty(Stats(Read(K6, line)).Notes);

    [Fact]
    public void A_script_without_a_default_function_cannot_have_vus() => Assert.Contains(
        "leave out vus",
        Read(K6, Time + "level=error msg=\"There were problems with the specified script configuration:"
            + "\\n\\t- executor default: function 'default' not found in exports\"").ExitCause,
        StringComparison.Ordinal);

    [Fact]
    public void What_k6_does_not_send_is_dropped_with_its_reason()
    {
        var stats = Stats(Read(K6, """
                          * a: 20 iterations shared among 1 VUs (maxDuration: 2s, gracefulStop: 30s)
            time="" level=warning msg="Request Failed" error="invalid URL: parse \"http://t/100%\": invalid"
            {"error":"invalid URL: parse \"http://[bad/a\"","level":"warning","msg":"Request Failed"}
            """, """
            metric_name,timestamp,metric_value,scenario
            dropped_iterations,1798234884,1.000000,a
            dropped_iterations,1798234884,1.000000,arrivals
            dropped_iterations,1798234884,16.000000,
            """));

        Assert.Equal(20, stats.Dropped);
        Assert.Equal(
            [
                new ErrorCount("not sent: invalid request", 2),
                new ErrorCount("not sent: maxDuration was over", 17),
                new ErrorCount("not sent: no free user", 1),
            ],
            stats.ErrorKinds);
    }

    [Fact]
    public void The_checks_of_k6_are_counted_by_name_up_to_a_limit()
    {
        var many = Enumerable.Range(0, 300).Select(i => $"checks,1,1.000000,{i}{new string('語', 200)}");
        var stats = Stats(Read(K6, "", string.Join('\n', [
            "metric_name,timestamp,metric_value,check", "checks,1,1.000000,ok", "checks,1,0.000000,ok",
            .. many,
        ])));

        Assert.Equal(new CheckCount("", "ok", 1, 1), stats.Checks[0]);
        Assert.Equal((257, 301), (stats.Checks.Count, stats.Checks.Sum(check => check.Passed)));
        var numbers = WorkloadNumbers.Of(new MeasuredLoad(stats));
        Assert.True(numbers.TryRead(out _, out var error), error);
    }

    [Theory]
    [InlineData(LoadTool.K6, "--log-format=raw", true)]
    [InlineData(LoadTool.K6, "--log-output=file=k6.log", true)]
    [InlineData(LoadTool.K6, "--log-output none", true)]
    [InlineData(LoadTool.K6, "--log-output stdout --log-format json", false)]
    [InlineData(LoadTool.Hey, "-n 100", true)]
    [InlineData(LoadTool.Hey, "-m POST", false)]
    public void An_argument_that_hides_something_or_is_ignored_gets_a_note(
        LoadTool tool, string arguments, bool isNoted) =>
        Assert.Equal(isNoted, Stats(Read(ToolRuns.Of(tool, arguments.Split(' ')), "")).Notes.Count > 0);

    [Theory]
    [InlineData(LoadTool.K6, "")]
    [InlineData(LoadTool.Locust, "mix 0")]
    public void What_holds_for_each_worker_gets_a_note_if_there_are_several(LoadTool tool, string rows)
    {
        var alone = ToolRuns.Of(tool);
        var shared = Stats(Read(alone with { Part = new WorkflowPart(0, 2) }, "", rows));

        Assert.Empty(Stats(Read(alone, "", rows)).Notes);
        Assert.Contains("for each worker", Assert.Single(shared.Notes).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Datacenters_that_share_a_total_get_the_note_on_user_classes()
    {
        var part = ToolRuns.Of(LoadTool.Locust) with { IsOfTotal = true };

        var note = Assert.Single(Stats(Read(part, "", "mix 0")).Notes);

        Assert.Contains("fixed_count", note.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(10, 50_000)]
    [InlineData(59, 0)]
    public void The_rest_of_the_duration_is_missing_if_a_tool_ends_early(int seconds, long left)
    {
        var run = ToolRuns.Of(LoadTool.Locust) with { Vus = 2, Seconds = 60 };

        var stats = Read(run, "").Review(Duration.FromSeconds(seconds)).AtEnd(isWhole: true);

        Assert.Equal(new UnsentLoad(UserTime: 120_000, AfterEnd: 2 * left), stats.Unsent);
    }

    [Theory]
    [InlineData(Time + """level=error msg="scenario=x" executor=constant-vus scenario=buy source=s""")]
    [InlineData("""{"executor":"constant-vus","level":"error","msg":"broken","scenario":"buy"}""")]
    public void An_exception_fails_an_iteration_of_its_scenario(string line)
    {
        var stats = Stats(Read(K6, line, """
            metric_name,timestamp,metric_value,scenario
            iterations,1798234884,1.000000,browse
            iterations,1798234884,1.000000,buy
            """));

        Assert.Equal((1, 1), (stats.Iterations!.Completed, stats.Iterations.Failed));
        Assert.Equal([new("browse", 1, 0), new("buy", 1, 1)], stats.Iterations.Scenarios);
    }

    [Theory]
    [InlineData("* a: 10.00 iterations/s for 5s (maxVUs: 10, gracefulStop: 30s)", true)]
    [InlineData("* a: Up to 50.00 iterations/s for 5s over 2 stages (maxVUs: 10)", true)]
    [InlineData("* a: Up to 5 looping VUs for 5s over 2 stages\n  * b: 1.00 iterations/s for 5s", false)]
    [InlineData("* a: 20 iterations shared among 1 VUs (maxDuration: 2s, gracefulStop: 30s)", false)]
    public void A_script_has_a_rate_only_if_all_its_scenarios_have(string scenarios, bool hasRate) =>
        Assert.Equal(hasRate, Read(K6, $"  {scenarios}").Facts.Users.HasRate);

    private static ToolResults Read(ToolConfig run, string messages, string rows = "")
    {
        var tool = ToolAdapter.Of(run.Spec.Tool);
        var now = new WallTime(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds());
        var (results, reader) = (tool.NewResults(run, now), tool.NewReader(run));
        foreach (var line in messages.Split('\n')) reader.ReadMessage(Encoding.UTF8.GetBytes(line), results);
        foreach (var line in rows.Split('\n')) reader.Read(Encoding.UTF8.GetBytes(line), results);
        reader.End(results);
        return results;
    }

    private static AttemptStats Stats(ToolResults results) =>
        results.Review(Duration.Zero).AtEnd(isWhole: false);
}

using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Views;

/// <summary>The result that commands show without <c>--verbose</c>.</summary>
public sealed class BriefResultTests
{
    [Theory]
    [InlineData("ramp.yaml", 0)]
    [InlineData("shop.yaml", 30)]
    public void All_that_run_prints_fits_one_screen_and_has_each_step_once(string example, int errors)
    {
        var status = ExampleResults.Of(example, errors);

        var lines = AsRunShows(status);

        Assert.InRange(lines.Length, 1, 25);
        Assert.All(lines, line => Assert.InRange(line.Length, 1, 100));
        Assert.All(
            status.Report!.Workflows.SelectMany(workflow => workflow.Steps!),
            step => Assert.Single(lines, line => line.Contains($"  {step.Name}  ")));
        Assert.Equal(errors > 0, lines.Any(line => line.StartsWith("failure: status 503")));
    }

    [Fact]
    public void It_says_what_was_sent_where_for_how_long_and_ends_with_the_conclusion() => Assert.Equal(
        """
        job 012-0000000042 'ramp' completed
        sent: 6000 requests in 20s to http://127.0.0.1:43465, from 2 datacenters
        workflow  step     requests  errors  rate/s  p50 ms  p95 ms  p99 ms  max ms
        browse    list         3000       0   150.0   10.00   10.00   10.00   10.00
        browse    product      3000       0   150.0   10.00   10.00   10.00   10.00
        total                  6000       0   300.0   10.00   10.00   10.00   10.00
        datacenters: p95 from 10.00 ms in dc-a to 10.00 ms in dc-b
        threshold ok: p95Ms < 200 (measured 10 ms)
        threshold ok: errorRate < 0.01 (measured 0)
        report: report.json (job 012-0000000042)
        conclusion: passed; no errors in 6000 requests
        """,
        string.Join('\n', AsRunShows(ExampleResults.Of("ramp.yaml")).Skip(3)));

    [Fact]
    public void It_does_not_claim_to_know_where_a_script_has_sent_its_requests()
    {
        var script = JobPlan.Of(LocalJob.Open(Path.Combine(Examples.Directory, "shop-k6.yaml"))
            .Read(ExampleResults.Target, JobPictures.Plain(TextWriter.Null)));

        Assert.Equal(
            "sent: 6000 requests, from 2 datacenters; the job file names http://127.0.0.1:43465",
            new ResultDigest(ExampleResults.Of("ramp.yaml"), script, new(9, 9, 9, 9, 9, 9), 100).Sent());
    }

    [Fact]
    public void A_datacenter_that_was_lost_early_does_not_shorten_the_time_of_the_load()
    {
        var status = ExampleResults.Of("ramp.yaml").With(report => report with
        {
            Totals = report.Totals with { Requests = 160, Rate = 20 },
            Datacenters =
            [
                report.Datacenters[0] with { Numbers = report.Totals with { Requests = 120, Rate = 10 } },
                report.Datacenters[1] with { Numbers = report.Totals with { Requests = 40, Rate = 10 } },
            ],
        });

        Assert.Contains(AsRunShows(status), line => line.StartsWith("sent: 160 requests in 12s "));
    }

    [Fact]
    public void A_single_row_has_no_total() => Assert.DoesNotContain(
        AsRunShows(WithSteps([Step("only")])), line => line.StartsWith("total"));

    [Fact]
    public void Of_many_steps_those_with_errors_are_shown_and_the_others_are_counted()
    {
        var steps = Enumerable.Range(1, 60).Select(i => Step($"GET /{new string('x', 90)}/{i}", i / 60));

        var lines = AsRunShows(WithSteps([.. steps]));

        var shown = lines.Count(line => line.StartsWith("browse "));
        Assert.Equal(25, lines.Length);
        Assert.All(lines, line => Assert.InRange(line.Length, 1, 100));
        Assert.Contains(lines, line => line.Contains("xx/60 "));
        Assert.Contains($"not shown: {60 - shown} steps; see --verbose or the report", lines);
    }

    [Fact]
    public void Crossed_thresholds_and_notes_are_shown_even_if_they_do_not_fit()
    {
        var lines = AsRunShows(ExampleResults.Of("ramp.yaml").With(report => report with
        {
            Thresholds =
                [.. Enumerable.Range(0, 40).Select(i => new ThresholdJson($"maxMs < {i}", 19, i > 19))],
            Notes = [.. Enumerable.Range(0, 20).Select(i => $"number {i}")],
        }));

        Assert.Equal(20, lines.Count(line => line.StartsWith("threshold crossed: ")));
        Assert.Equal(20, lines.Count(line => line.StartsWith("note: ")));
        Assert.Contains("not shown: 17 passed thresholds; see --verbose or the report", lines);
    }

    [Fact]
    public void A_failed_datacenter_is_shown_with_its_reason_and_the_end_of_its_output() => Assert.Contains(
        """
        dc-b failed: workflow pay failed
        dc-b pay failed after 2 attempts, last on dc-b/worker-2: exit code 3
          | first line
          | no such  [31maccount
        coverage: 1 of 2 datacenters completed, 1 failed, missing dc-b
        """,
        string.Join('\n', AsRunShows(JobPictures.Failed())));

    [Fact]
    public void Failed_checks_own_metrics_and_the_slowest_traced_request_get_a_line()
    {
        var lines = AsRunShows(ExampleResults.Of("ramp.yaml").With(report => report with
        {
            Slowest = [new("browse", "list", 158.859m, 0, "a1"), new("browse", "list", 20, 0, "b2")],
            Workflows =
            [
                report.Workflows[0] with
                {
                    Checks = [new("list", "full", 97, 3), new("list", "quick", 9, 0), new("list", "x", 0, 0)],
                    Metrics =
                        [new("orders", 9, 9, 1, 1, 1, 1, 1, 1), new("cart", 3, 7, 2.333m, 1, 2, 4, 4, 4)],
                },
            ],
        }));

        Assert.Subset(lines.ToHashSet(), new HashSet<string>
        {
            "check failed: 'full' in step 'list', 3 of 100 times",
            "checks: 1 of 3 always passed, 1 never ran",
            "metric orders: 9 values, sum 9",
            "metric cart: 3 values, sum 7, avg 2.33, p50 2, p95 4, max 4",
        });
        Assert.Equal(
            "slowest traced: 158.86 ms in step 'list', trace a1",
            Assert.Single(lines, line => line.StartsWith("slowest")));
    }

    [Fact]
    public void The_most_frequent_kinds_of_errors_are_named_and_the_others_are_counted()
    {
        var totals = JobPictures.Numbers(100, 55) with
        {
            Dropped = 2,
            ErrorKinds =
            [
                .. Enumerable.Range(1, 10).Select(i => new ErrorKindJson($"status {400 + i}", i)),
                new("not sent: too many open files", 2),
            ],
        };

        Assert.Equal(
            "errors: 55 (10 x status 410, 9 x status 409, and 8 more kinds)", ErrorLines.Errors(totals, 70));
        Assert.Equal(
            "dropped: 2 (requests that were never sent; 2 x not sent: too many open files)",
            ErrorLines.Dropped(totals));
    }

    [Theory]
    [InlineData("p95Ms < 200", 158.859263, "158.86 ms")]
    [InlineData("p95Ms < 200", 200.004, "200.004 ms")]
    [InlineData("p95Ms<200", 199.9996, "199.9996 ms")]
    [InlineData("waiting.p95Ms <= 200", 200, "200 ms")]
    [InlineData("maxMs <= 1.234", 1.2341, "1.2341 ms")]
    [InlineData("rate >= 100", 99.999, "99.999/s")]
    [InlineData("errorRate < 0.01", 0.098765, "0.0988")]
    [InlineData("errorRate < 0.01", 0.000002, "0.000002")]
    [InlineData("checkRate > 0.9", 0.999991, "0.99999")]
    [InlineData("requests > 400", 6000, "6000")]
    public void A_measured_value_is_rounded_but_stays_on_its_side_of_the_limit(
        string condition, double value, string shown) =>
        Assert.Equal(shown, ThresholdLines.Measured(new ThresholdJson(condition, (decimal)value, true)));

    private static StepJson Step(string name, long errors = 0) =>
        new(name, 100, errors, 0, new LatencyJson(100, 1, 2, 3, 4, 5));

    private static StatusJson WithSteps(StepJson[] steps) => ExampleResults.Of("ramp.yaml")
        .With(report => report with { Workflows = [report.Workflows[0] with { Steps = steps }] });

    // RunTests shows that these three lines come before the result.
    private static string[] AsRunShows(StatusJson status)
    {
        using var output = new StringWriter();
        var context = JobPictures.Plain(output);
        output.WriteLine(BriefResult.LoadLine(status.Report!.Load?.Text ?? "unknown"));
        output.WriteLine("cluster");
        output.WriteLine("running");
        ResultView.DrawDetails(status, JobPlan.Of(status), files: 1, isLoadTold: true, context);
        ResultView.DrawFiles(status, ["report.json"], context);
        ConclusionText.Draw(status.Report, context);
        return output.ToString().TrimEnd().Split('\n');
    }
}

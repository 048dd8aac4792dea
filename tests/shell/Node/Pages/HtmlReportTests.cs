using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Shell.Node.Pages;
using Hyperscale.Det.Tests.Shell.Node.Json;
using PuppeteerSharp.Media;

namespace Hyperscale.Det.Tests.Shell.Node.Pages;

[Slow]
public sealed class HtmlReportTests : IDisposable
{
    private const long Start = 1_700_000_000;

    private readonly string _file = Path.Combine(Path.GetTempPath(), $"{Guid.NewGuid()}.html");

    [Fact]
    public async Task A_report_opens_without_a_server_and_shows_the_value_that_the_arrow_keys_choose()
    {
        await using var browser = await Browser.StartAsync(width: 380);
        await File.WriteAllTextAsync(
            _file, HtmlReport.Write(Ended()), TestContext.Current.CancellationToken);
        await browser.Page.GoToAsync($"file://{_file}");
        await browser.Page.FocusAsync(".plot");
        await browser.Page.Keyboard.PressAsync("Home");
        await browser.Page.Keyboard.PressAsync("ArrowRight");

        Assert.Equal("</script><b>shop</b>", await browser.TextAsync("h1"));
        Assert.StartsWith("Thresholds", await browser.TextAsync("section"), StringComparison.Ordinal);
        Assert.Contains("✗ crossed\tp95Ms < 1", await browser.TextAsync("section"), StringComparison.Ordinal);
        Assert.Contains("requests 20.0", await browser.TextAsync(".readout"), StringComparison.Ordinal);
        Assert.Contains("at 0:01", await browser.TextAsync(".readout"), StringComparison.Ordinal);
        await browser.Page.FocusAsync("[aria-label='All percentiles']");
        await browser.Page.Keyboard.PressAsync("ArrowLeft");
        var plots = await browser.TextAsync(".plots");
        Assert.Contains("all 2.00 ms\nat 95%", plots, StringComparison.Ordinal);
        Assert.Contains("<b>late</b>", plots, StringComparison.Ordinal);
        Assert.True(await browser.Page.EvaluateExpressionAsync<bool>(
            "[...document.querySelectorAll('.unit')].every(unit => unit.textContent !== '')"));
        // A narrow screen scrolls tables, never the page.
        Assert.True(await browser.Page.EvaluateExpressionAsync<bool>(
            "document.documentElement.scrollWidth <= innerWidth"));
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_report_shows_failed_requests_and_what_the_target_says_stays_text()
    {
        const string markup = "</script><img src=x onerror=alert(1)><!--";
        await using var browser = await Browser.StartAsync(width: 380);
        var sample = FailedJobs.Everywhere($"{markup}\u001b\u202e{new string('x', 60)}");
        await File.WriteAllTextAsync(
            _file, HtmlReport.Write(FailedJobs.Ended(sample, sample)), TestContext.Current.CancellationToken);
        await browser.Page.GoToAsync($"file://{_file}");
        await browser.Page.EvaluateExpressionAsync(
            "document.querySelectorAll('details').forEach(details => details.open = true)");

        // Step and kind once, and six texts in each of the two samples.
        Assert.Equal(14, (await browser.TextAsync(".failure")).Split($"{markup}\\u001b\\u202e").Length - 1);
        Assert.Null(await browser.Page.QuerySelectorAsync("img"));
        Assert.Equal("threshold crossed", await browser.TextAsync(".badge.bad"));
        Assert.True(await browser.Page.EvaluateExpressionAsync<bool>(
            "document.documentElement.scrollWidth <= innerWidth"));
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task A_report_names_its_target_and_load_and_plots_errors_steps_and_the_plan()
    {
        await using var browser = await OpenShopAsync();

        Assert.Matches(
            @"^target\s+https://shop.test\s+planned load\s+8 requests/s\s+planned duration\s+1 min 30 s",
            await browser.TextAsync(".facts"));
        Assert.Equal("0:01: sent 5.00, planned 8.00", await FirstPointAsync("Planned and sent load"));
        Assert.Equal("0:00: status 429 1.00, status 503 2.00", await FirstPointAsync("Errors by kind"));
        // The bar of the second kind stands on that of the first one.
        Assert.True(await browser.Page.EvaluateExpressionAsync<bool>("""
            (([low, high, ...more]) => more.length === 0 && Math.abs(high.y + high.height - low.y) < 0.1)(
              [...document.querySelectorAll('[aria-label="Errors by kind"] path')].map(bar => bar.getBBox()))
            """));
        // The load fills only half of the first interval of the steps, and their rate is still 5.
        Assert.Equal(
            "0:00 to 0:02: step 1 5.00, step 2 5.00, step 3 5.00, step 7 5.00, step 8 5.00, step 9 5.00, "
            + $"{ShopJob.Markup} 5.00",
            await FirstPointAsync("Requests by step, stacked"));
        Assert.Contains("orders\t7\t7\t1", await browser.TextAsync("#metrics"), StringComparison.Ordinal);
        Assert.Equal(ShopJob.SlowestTrace, await browser.TextAsync("#traces code"));
        await browser.Page.ClickAsync("#traces button");
        Assert.Equal(
            ShopJob.SlowestTrace, await browser.Page.EvaluateExpressionAsync<string>("`${getSelection()}`"));
        Assert.Null(await browser.Page.QuerySelectorAsync("img"));
        Assert.Empty(browser.Errors);

        async Task<string> FirstPointAsync(string plot)
        {
            await browser.Page.WaitForSelectorAsync($"[aria-label='{plot}'] path");
            await browser.FocusAsync($"[aria-label='{plot}']");
            await browser.Page.Keyboard.PressAsync("Home");
            return await browser.Page.EvaluateExpressionAsync<string>("document.activeElement.ariaValueText");
        }
    }

    [Fact]
    public async Task The_keyboard_reaches_the_details_of_a_step_and_printing_shows_all_details()
    {
        await using var browser = await OpenShopAsync();
        var page = browser.Page;
        Assert.DoesNotContain("has items", await browser.TextAsync("#steps"), StringComparison.Ordinal);

        await browser.FocusAsync(".contents [href='#steps']");
        await page.Keyboard.PressAsync("Enter");
        Assert.Equal("steps", await page.EvaluateExpressionAsync<string>("document.activeElement.id"));
        await browser.FocusAsync(".member .opener");
        await page.Keyboard.PressAsync("Enter");
        var details = await browser.TextAsync(".opened + .details");
        foreach (var text in (string[])["Latency: step 1", "has items\t27\t3", "302 × 10", "redirects\t20"])
            Assert.Contains(text, details, StringComparison.Ordinal);
        Assert.True(await page.EvaluateExpressionAsync<bool>(
            "document.documentElement.scrollWidth <= innerWidth"));

        Assert.DoesNotContain(ShopJob.FailedTrace, await browser.TextAsync("main"), StringComparison.Ordinal);
        Assert.SkipWhen(Browser.IsFirefox, "WebDriver BiDi cannot show a page as it is printed");
        await page.EmulateMediaTypeAsync(MediaType.Print);
        await page.EvaluateExpressionAsync("dispatchEvent(new Event('beforeprint'))");
        var paper = await browser.TextAsync("main");
        Assert.Equal(10, paper.Split("302 × 10").Length - 1);
        Assert.Contains("of no step\t30\t0", paper, StringComparison.Ordinal);
        Assert.Equal(ShopJob.FailedTrace, await browser.TextAsync(".failure .trace code"));
        Assert.Contains(ShopJob.FailedTrace, paper, StringComparison.Ordinal);
        Assert.Empty(browser.Errors);
    }

    [Theory]
    [InlineData(
        Start, "2023-11-15, UTC+5:30", "at 0:01\n2023-11-15 03:43:21 UTC+5:30\n2023-11-14 22:13:21 UTC")]
    [InlineData(0, "time since the start (min:s)", "at 0:01")]
    public async Task Plots_have_the_time_of_day_if_their_start_is_known(
        long start, string axis, string point)
    {
        await using var browser = await OpenAsync(Ended(start));
        await browser.Page.WaitForSelectorAsync("[aria-label=Requests] path");
        await browser.FocusAsync("[aria-label=Requests]");
        await browser.Page.Keyboard.PressAsync("End");

        var texts = await browser.Page.EvaluateExpressionAsync<string>("document.activeElement.textContent");
        Assert.Contains(axis, texts, StringComparison.Ordinal);
        Assert.Equal(start > 0, texts.Contains("03:43:20", StringComparison.Ordinal));
        Assert.EndsWith(point, await browser.TextAsync(".readout"), StringComparison.Ordinal);
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task No_figure_is_rounded_to_a_limit_and_error_rates_read_as_in_the_terminal()
    {
        (long Errors, long Requests)[] shares =
        [
            (399, 20_000), (0, 1), (1, 1), (1, 3), (11, 1000), (1, 1000), (1, 1001), (999_999, 1_000_000),
            (20_001, 1_000_000), (9_999, 100_000), (2_499, 1_000_000), (999_999_999_999, 1_000_000_000_000),
        ];
        var status = Ended();
        var totals = status.Report!.Totals with { Errors = 399, Requests = 20_000, P95Ms = 199.6m };
        var report = status.Report with
        {
            Totals = totals,
            Thresholds = [new("errorRate < 0.02", 0.019995m, Passed: true)],
            Datacenters = [.. shares.Select((one, i) =>
                new PartJson($"dc-{i}", totals with { Errors = one.Errors, Requests = one.Requests }))],
        };
        await using var browser = await OpenAsync(status with { Report = report });

        Assert.Matches(@"(?s)errors\s+1\.995%.*p95\s+199\.6 ms", await browser.TextAsync(".figures"));
        Assert.EndsWith(
            "0.019995\twhole job", await browser.TextAsync("#thresholds"), StringComparison.Ordinal);
        Assert.Equal(
            shares.Where(one => one.Errors > 0)
                .Select(one => $" ({ErrorPercent.Describe(one.Errors, one.Requests)})"),
            await browser.Page.EvaluateExpressionAsync<string[]>(
                "[...document.querySelectorAll('#datacenters .bad small')].map(one => one.textContent)"));
    }

    [Fact]
    public async Task The_banner_says_once_what_is_missing_and_then_what_to_do()
    {
        var status = Ended();
        var missing = new MissingLoadJson("w", 0.5m, MissingCause.Dropped, "up to 50% is missing", false)
        {
            Cure = "Lower the load",
        };
        await using var browser =
            await OpenAsync(status with { Report = status.Report! with { MissingLoad = [missing] } });

        Assert.Equal("Up to 50% is missing.\nLower the load.", await browser.TextAsync(".alert"));
    }

    [Fact]
    public async Task The_head_names_the_crossed_threshold_in_the_words_of_the_terminal()
    {
        var status = Ended() with { Reason = "1 of 1 datacenters completed" };
        var missing = new MissingLoadJson("w", 0.5m, MissingCause.Dropped, "up to 50% is missing", false);
        var report = status.Report! with { MissingLoad = [missing] };
        await using var browser = await OpenAsync(status with { Report = report });

        var head = await browser.TextAsync("header");
        Assert.Contains("Threshold crossed (p95Ms < 1); ", head, StringComparison.Ordinal);
        Assert.DoesNotContain("datacenters completed", head, StringComparison.Ordinal);
        Assert.Equal(
            $"{ConclusionText.Of(report)!.Text}.",
            $"conclusion: {await browser.TextAsync("header b")}",
            ignoreCase: true);
        Assert.Null(await browser.Page.QuerySelectorAsync(".alert b"));
    }

    [Fact]
    public async Task Failed_and_slow_requests_of_a_later_workflow_have_the_time_of_the_plots()
    {
        var first = JobSamples.Stats(1) with { Began = ShopJob.Began };
        var later = JobSamples.Stats(1) with
        {
            Began = ShopJob.Began + Duration.FromSeconds(15),
            Failures = [new FailureSample("", "status 503", Duration.FromMilliseconds(200), "GET /")],
            Slowest = [new("", Duration.FromSeconds(2), Duration.FromSeconds(1), ShopJob.SlowestTrace)],
        };
        var results = new[] { first, later }.Select((stats, index) => new WorkflowResult(
            index, 1, "worker", new AttemptOutcome(AttemptState.Completed, "", 0, stats, default)));
        await using var browser = await OpenAsync(JobJson.Full(JobSamples.Status(JobState.Completed, 9) with
        {
            Spec = JobSamples.Spec("first", "later"),
            Slots = [JobSamples.Ended([.. results])],
        }));

        Assert.Equal("15.2 s", await browser.TextAsync(".failure dd"));
        Assert.Equal("16.0 s", await browser.TextAsync("#traces td + td"));
    }

    [Fact]
    public void A_report_has_no_part_of_the_job_file()
    {
        var status = Ended();

        Assert.Contains("browse", status.Spec!.Value.GetRawText(), StringComparison.Ordinal);
        Assert.DoesNotContain("\"spec\":{", HtmlReport.Write(status), StringComparison.Ordinal);
    }

    public void Dispose() => File.Delete(_file);

    private Task<Browser> OpenShopAsync() => OpenAsync(JobJson.Full(ShopJob.Ended()));

    private async Task<Browser> OpenAsync(StatusJson status)
    {
        await File.WriteAllTextAsync(_file, HtmlReport.Write(status), TestContext.Current.CancellationToken);
        var browser = await Browser.StartAsync(width: 380);
        await browser.Page.EmulateTimezoneAsync("Asia/Kolkata");
        await browser.Page.GoToAsync($"file://{_file}");
        return browser;
    }

    private static StatusJson Ended(long start = Start)
    {
        var latency = LatencyHistogram.From([(2_000, 20)]);
        var timeline = Timeline.Of(start, new TimelineInterval(10, 0, 0, 1000, latency))
            .Merge(Timeline.Of(start + 1, new TimelineInterval(20, 1, 0, 1000, latency)))
            .WithErrorKinds([new TimelineErrors("<b>late</b>", [0, 1])])!;
        var stats = AttemptStats.None with
        {
            Requests = 30,
            Errors = 1,
            Succeeded = latency,
            Timeline = timeline,
        };
        var outcome = new AttemptOutcome(
            AttemptState.Completed, "completed", 0, stats, ReadOnlyMemory<byte>.Empty);
        var slot = new SlotOutcome(
            SlotState.Completed, "", [new WorkflowResult(0, 1, "dc-a/worker-1", outcome)]);
        var threshold = new Threshold(ThresholdMetric.P95Ms, ThresholdOperator.Below, 1_000_000, "p95Ms < 1");
        return JobJson.Full(JobSamples.Status(JobState.Completed, 9) with
        {
            Spec = JobSamples.Spec("browse") with { Name = "</script><b>shop</b>", Thresholds = [threshold] },
            Ended = new WallTime(1_700_000_002_000),
            Slots = [new SlotStatus(0, "dc-a", SlotPhase.Reported, "", slot, [])],
        });
    }
}

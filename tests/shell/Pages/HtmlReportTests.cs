using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Measurement;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Json;
using Hyperscale.Det.Shell.Pages;
using Hyperscale.Det.Tests.Shell.Json;

namespace Hyperscale.Det.Tests.Shell.Pages;

public sealed class HtmlReportTests : IDisposable
{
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
        Assert.Contains("requests 20.0", await browser.TextAsync(".legend"), StringComparison.Ordinal);
        Assert.Contains("at 0:01", await browser.TextAsync(".legend"), StringComparison.Ordinal);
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
    public void A_report_has_no_part_of_the_job_file()
    {
        var status = Ended();

        Assert.Contains("browse", status.Spec!.Value.GetRawText(), StringComparison.Ordinal);
        Assert.DoesNotContain("\"spec\":{", HtmlReport.Write(status), StringComparison.Ordinal);
    }

    public void Dispose() => File.Delete(_file);

    private static StatusJson Ended()
    {
        var latency = LatencyHistogram.From([(2_000, 20)]);
        var timeline = Timeline.Of(1_700_000_000, new TimelineInterval(10, 0, 0, 1000, latency))
            .Merge(Timeline.Of(1_700_000_001, new TimelineInterval(20, 1, 0, 1000, latency)))
            .WithErrorKinds([new TimelineErrors("<b>late</b>", [0, 1])])!;
        var stats = RunStats.None with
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

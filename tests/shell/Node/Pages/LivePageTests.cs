using System.Text;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Tests.Shell.Node.Http;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Pages;

[Slow]
public sealed class LivePageTests
{
    // A name that would be markup if it were not text.
    private const string Name = "<img src=x onerror=alert(1)>";

    [Fact]
    public async Task A_gate_shows_browsers_a_page_and_others_a_list()
    {
        await using var api = await Api.StartAsync();
        using var request = new HttpRequestMessage(HttpMethod.Get, "/");
        request.Headers.Add("Accept", "text/html,application/xhtml+xml;q=0.9,*/*;q=0.8");
        using var page = await api.Client.SendAsync(request, Api.Cancellation);
        var list = await api.Client.GetStringAsync("/", Api.Cancellation);

        Assert.Equal("text/html", page.Content.Headers.ContentType?.MediaType);
        Assert.Contains("frame-ancestors 'none'", page.Headers.GetValues("Content-Security-Policy").Single());
        Assert.Contains("POST   /v1/jobs", list, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_job_is_followed_and_cancelled_on_the_page_with_the_keyboard()
    {
        await using var browser = await Browser.StartAsync();
        await using var cluster = await ServedCluster.StartAsync();
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, Api.Cancellation);
        var page = browser.Page;
        await page.GoToAsync(cluster.Gates[0].BaseAddress!.ToString());
        await browser.WaitForTextAsync("No jobs yet");
        await browser.WaitForTextAsync("cores busy");

        using var submitted = await cluster.Gates[1].PostAsync("/v1/jobs", Job(target.Url), Api.Cancellation);
        submitted.EnsureSuccessStatusCode();
        await browser.WaitForTextAsync(Name);
        await browser.FocusAsync("td a");
        await page.Keyboard.PressAsync("Enter");
        await browser.WaitForTextAsync("requests/s");
        Assert.Equal(Name, await browser.TextAsync("h1"));
        await browser.WaitForTextAsync("runs on");
        await page.WaitForFunctionAsync(
            "() => document.querySelector('.figures dd')?.innerText.match(/^[1-9]/)");
        // The gate has the latencies from the start, so a page that opens late has them as well.
        await page.ReloadAsync();
        await page.WaitForFunctionAsync("() => document.querySelector('[aria-label=Latency] path')");
        await page.FocusAsync("[aria-label=Latency]");
        await page.Keyboard.PressAsync("Home");
        Assert.Contains("at 0:00", await browser.TextAsync(".plots"), StringComparison.Ordinal);

        page.Dialog += async (_, asked) => await asked.Dialog.Accept();
        await page.FocusAsync("button");
        await page.Keyboard.PressAsync("Enter");
        await browser.WaitForTextAsync("the result is partial");
        await page.WaitForFunctionAsync("() => document.querySelector('.badge').innerText === 'cancelled'");
        Assert.Empty(browser.Errors);
    }

    [Fact(Explicit = true)]
    public async Task A_job_whose_requests_all_failed_is_red_in_the_list_and_its_page_shows_them()
    {
        await using var browser = await Browser.StartAsync();
        await using var cluster = await ServedCluster.StartAsync();
        await using var target = await TargetServer.StartAsync(
            TargetOptions.Default with { ErrorPerMille = 1000 }, Api.Cancellation);
        var before = $$""" "before": [{ "url": "{{target.Url}}/", "expect": [503] }], """;
        using var submitted = await cluster.Gates[1].PostAsync(
            "/v1/jobs", Job(target.Url, "2s", before), Api.Cancellation);
        submitted.EnsureSuccessStatusCode();
        await browser.Page.GoToAsync(cluster.Gates[0].BaseAddress!.ToString());
        await browser.WaitForTextAsync("threshold crossed");

        Assert.Equal("threshold crossed", await browser.TextAsync("td .badge.bad"));
        Assert.Matches(@"^(100|99\.\d)%$", await browser.TextAsync("td.number"));
        await browser.FocusAsync("td a");
        await browser.Page.Keyboard.PressAsync("Enter");
        await browser.WaitForTextAsync("Failed requests");
        Assert.Contains($"GET {target.Url}/", await browser.TextAsync(".failure"), StringComparison.Ordinal);
        await browser.WaitForTextAsync("Errors by kind\nstatus 503");
        await browser.WaitForTextAsync("503 ×");
        await browser.WaitForTextAsync("before\tcompleted");
        Assert.NotNull(await browser.Page.QuerySelectorAsync(".phases rect"));

        await browser.Page.ClickAsync("nav a + a");
        await browser.Page.WaitForFunctionAsync("() => document.querySelector('.dots[d^=M]')");
        Assert.Equal($"History of {Name}", await browser.TextAsync("h1"));
        Assert.Equal("✗", await browser.TextAsync(".verdicts a.bad"));
        await browser.Page.ClickAsync(".plot");
        await browser.WaitForTextAsync("Failed requests");
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task Only_events_with_a_report_have_the_clock_and_only_until_the_job_has_ended()
    {
        await using var api = await Api.StartAsync(Api.Options with { Time = new ClockAfter(seconds: 30) });
        var job = new WatchedJob(ShopJob.Running(revision: 2, orders: 7));
        api.Gate.Answer = job.AnswerAsync;
        var path = $"/v1/jobs/{JobSamples.Id}/events";
        await using var plain = await EventReader.OpenAsync(api, path);
        await using var events = await EventReader.OpenAsync(api, $"{path}?report=true");

        Assert.Null((await plain.NextEventAsync())!.Status.Clock);
        Assert.Equal(new ClockJson(30, 60), (await events.NextEventAsync())!.Status.Clock);
        job.Become(ShopJob.Ended());
        Assert.Null((await events.NextEventAsync())!.Status.Clock);
    }

    [Fact(Explicit = true)]
    public async Task Scheduling_comes_first_while_a_job_waits_and_then_the_time_left_by_the_gates_clock()
    {
        await using var browser = await Browser.StartAsync();
        await using var api = await Api.StartAsync(Api.Options with { Time = new ClockAfter(seconds: 30) });
        var (job, page) = (new WatchedJob(ShopJob.Waiting()), browser.Page);
        api.Gate.Answer = (request, cancellation) => request is ClientRequest.ExplainJob
            ? Task.FromResult<ClientResponse>(new ClientResponse.Explained(JobSamples.Explanation()))
            : job.AnswerAsync(request, cancellation);
        await page.GoToAsync($"{api.Url.ToString().TrimEnd('/')}/#/jobs/{JobSamples.Id}");
        await browser.WaitForTextAsync("Waiting for 0:");
        Assert.Equal("What it does now", await browser.TextAsync("h2"));

        job.Become(ShopJob.Running(revision: 2, orders: 7));
        await browser.WaitForTextAsync("orders\t7");
        Assert.Matches(@"^(1:00|0:[3-5]\d) left", await browser.TextAsync(".progress"));
        Assert.Equal("Plots", await browser.TextAsync("h2"));
        Assert.Equal("What it does now", await browser.TextAsync("section:last-child h2"));

        // The table of contents stays on the job, and new numbers leave open what the reader has opened.
        await page.ClickAsync(".member .opener");
        await page.ClickAsync(".failure summary");
        await browser.FocusAsync(".contents [href$='/metrics']");
        await page.Keyboard.PressAsync("Enter");
        job.Become(ShopJob.Running(revision: 3, orders: 8));
        await browser.WaitForTextAsync("orders\t8");
        Assert.Equal(
            $"#/jobs/{JobSamples.Id}/metrics metrics",
            await page.EvaluateExpressionAsync<string>("`${location.hash} ${document.activeElement.id}`"));
        Assert.Contains("has items", await browser.TextAsync("#steps"), StringComparison.Ordinal);
        Assert.Contains("https://shop.test/", await browser.TextAsync(".failure"), StringComparison.Ordinal);
        Assert.Empty(browser.Errors);
    }

    [Fact]
    public async Task The_page_shows_the_last_seconds_until_they_are_old_and_marks_a_loss_at_once()
    {
        await using var browser = await Browser.StartAsync(width: 380);
        await using var api = await Api.StartAsync(Api.Options with { Time = new ClockAfter(seconds: 8) });
        var job = new WatchedJob(ShopJob.Running(revision: 2, orders: 7));
        api.Gate.Answer = (request, cancellation) => request is ClientRequest.ExplainJob
            ? Task.FromResult<ClientResponse>(new ClientResponse.Explained(JobSamples.Explanation()))
            : job.AnswerAsync(request, cancellation);
        await browser.Page.EmulateTimezoneAsync("UTC");
        await browser.Page.GoToAsync($"{api.Url.ToString().TrimEnd('/')}/#/jobs/{JobSamples.Id}");

        await browser.WaitForTextAsync("Now: 22:13:22 to 22:13:27 UTC\n\nrequests/s\n50.0\nerrors\n1.2%");
        await browser.WaitForTextAsync("26 completed\n4 under way");
        await browser.WaitForTextAsync("No new numbers for");
        Assert.Contains("requests/s\n–", await browser.TextAsync("#current"), StringComparison.Ordinal);

        job.Become(ShopJob.Retrying(revision: 3));
        await browser.WaitForTextAsync("Workflow 'buy' in dc-a waits to resume.");
        await browser.WaitForTextAsync("26 completed\n4 interrupted");
        await browser.Page.WaitForFunctionAsync(
            "() => document.querySelector('[aria-label=Requests]').textContent.includes('worker lost')");
        Assert.True(await browser.Page.EvaluateExpressionAsync<bool>(
            "document.documentElement.scrollWidth <= innerWidth"));
        Assert.Empty(browser.Errors);
    }

    private static HttpContent Job(string url, string time = "60s", string more = "") =>
        Api.Json(Encoding.UTF8.GetBytes($$"""
            { "name": "{{Name}}", {{more}} "workflows": [
              { "name": "browse", "kind": "http", "vus": 2, "duration": "{{time}}",
                "http": { "url": "{{url}}/" } } ] }
            """));
}

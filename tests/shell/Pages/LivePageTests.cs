using System.Text;
using Hyperscale.Det.Shell.Target;
using Hyperscale.Det.Tests.Shell.Http;

namespace Hyperscale.Det.Tests.Shell.Pages;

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
        // The list is drawn again when it is refreshed, and the link keeps the focus.
        await page.EvaluateExpressionAsync("void (window.drawn = document.querySelector('td a'))");
        await page.WaitForFunctionAsync("() => !window.drawn.isConnected");
        await page.Keyboard.PressAsync("Enter");
        await browser.WaitForTextAsync("requests/s");
        Assert.Equal(Name, await browser.TextAsync("h1"));
        await browser.WaitForTextAsync("runs on");
        await page.WaitForFunctionAsync("() => document.querySelector('dd').innerText.match(/^[1-9]/)");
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

    [Fact]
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
        await browser.WaitForTextAsync("Errors by kind\n status 503");
        await browser.WaitForTextAsync("503 ×");
        await browser.WaitForTextAsync("before\tcompleted");
        Assert.NotNull(await browser.Page.QuerySelectorAsync(".phases rect"));

        await browser.Page.ClickAsync("nav a + a");
        await browser.Page.WaitForFunctionAsync("() => document.querySelector('.dots[d^=M]')");
        Assert.Equal($"Runs of {Name}", await browser.TextAsync("h1"));
        Assert.Equal("✗", await browser.TextAsync(".verdicts a.bad"));
        await browser.Page.ClickAsync(".plot");
        await browser.WaitForTextAsync("Failed requests");
        Assert.Empty(browser.Errors);
    }

    private static HttpContent Job(string url, string time = "60s", string more = "") =>
        Api.Json(Encoding.UTF8.GetBytes($$"""
            { "name": "{{Name}}", {{more}} "workflows": [
              { "name": "browse", "kind": "http", "vus": 2, "duration": "{{time}}",
                "http": { "url": "{{url}}/" } } ] }
            """));
}

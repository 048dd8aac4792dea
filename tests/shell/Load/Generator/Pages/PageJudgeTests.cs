using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using Hyperscale.Det.Tests.Shell.Load.Generator.Steps;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using PuppeteerSharp;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Pages;

/// <summary>Chromium and a job get the same drawn pages, and must send the same requests.</summary>
public sealed partial class PageJudgeTests
{
    private const int Pages = 150;
    private const int PatienceMs = 60_000;
    private const int SettleMs = 50;
    private const int LateMs = 3000;

    private volatile ScriptedResponse _page = ScriptedResponse.None;

    [Theory(Explicit = true)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_page_loads_the_assets_that_Chromium_loads(int seed)
    {
        var pages = new DrawnPages(new Random(seed));
        await CompareAsync(pages.Next, "{ url: @/d/page, assets: true }", _ => Task.CompletedTask);
    }

    [Theory(Explicit = true)]
    [InlineData(1)]
    [InlineData(2)]
    public async Task A_form_sends_what_Chromium_sends(int seed)
    {
        var forms = new DrawnForms(new Random(seed));
        await CompareAsync(forms.Next, "{ url: @/d/page }, { click: '#c' }", page => Task.WhenAll(
            page.WaitForNavigationAsync(),
            page.EvaluateExpressionAsync("document.getElementById('c').click()")));
    }

    private static string Describe(IEnumerable<ScriptedRequest> requests)
    {
        var described = requests.Select(request =>
        {
            var parts = request.Text.Split("\r\n\r\n", 2);
            var headers = JudgedHeader().Matches(parts[0]).Select(header => header.Value).Order();
            var text = $"{request.Line} [{string.Join("; ", headers)}] {parts[1]}";
            return Boundary().Match(text) is { Success: true } boundary
                ? text.Replace(boundary.Value, "BOUNDARY", StringComparison.Ordinal)
                : text;
        });
        return string.Join('\n', described.Distinct().Order(StringComparer.Ordinal));
    }

    private static ScriptedResponse CreatePage(string html, bool isLatin)
    {
        var charset = isLatin ? CodePagesEncodingProvider.Instance.GetEncoding(1252)! : Encoding.UTF8;
        var body = Encoding.Latin1.GetString(charset.GetBytes(html));
        return new($"HTTP/1.1 200 OK\r\nContent-Type: text/html; charset={charset.WebName}\r\n"
            + $"Cache-Control: no-store\r\nContent-Length: {body.Length}\r\n\r\n{body}");
    }

    private ScriptedResponse Answer(ScriptedRequest request) => request.Line == "GET /d/page HTTP/1.1"
        ? _page
        : new("HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nCache-Control: no-store\r\nContent-Length: 27"
            + "\r\n\r\n<link rel=icon href=data:,>");

    private async Task CompareAsync(Func<string> draw, string steps, Func<IPage, Task> finish)
    {
        using var target = new ScriptedTarget(Answer);
        await using var browser = await Node.Pages.Browser.StartAsync(width: 1280);
        browser.Page.DefaultTimeout = PatienceMs;
        var differences = new List<string>();
        for (var number = 0; number < Pages; number++)
        {
            var (html, before) = (draw(), target.Requests.Count);
            _page = CreatePage(html, isLatin: number % 5 == 4);
            await browser.Page.GoToAsync($"{target.Url}/d/page");
            await finish(browser.Page);
            var site = new VirtualTarget(Answer);
            new YamlJob(steps).RunOn(site);

            // The page has loaded before what it only preloads.
            var (sent, patience) = (Describe(site.Requests), Stopwatch.StartNew());
            do await Task.Delay(SettleMs, TestContext.Current.CancellationToken);
            while (Describe(target.Requests.Skip(before)) != sent && patience.ElapsedMilliseconds < LateMs);

            var wanted = Describe(target.Requests.Skip(before));
            if (wanted != sent) differences.Add($"{html}\nChromium:\n{wanted}\nThe job:\n{sent}");
        }

        var shown = string.Join("\n\n", differences.OrderBy(difference => difference.Length));
        Assert.True(differences.Count == 0, $"{differences.Count} of {Pages} pages differ:\n{shown}");
    }

    [GeneratedRegex(@"(?<=\n)(Content-Type|Sec-Fetch-Dest|Sec-Fetch-Site): [^\r]*")]
    private static partial Regex JudgedHeader();

    [GeneratedRegex(@"(?<=; boundary=)[-\w]+")]
    private static partial Regex Boundary();
}

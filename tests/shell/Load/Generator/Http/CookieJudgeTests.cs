using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using Hyperscale.Det.Tests.Shell.Node.Pages;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http;

/// <summary>Visits of four steps with generated cookies and redirects. The target must get the same cookies
/// from us as from curl and from Chromium.</summary>
[Slow]
public sealed class CookieJudgeTests : IDisposable
{
    private static readonly string[] Folders = ["/", "/shop/", "/shop/cart/", "/shopping/"];

    private static readonly string[] Ends =
    [
        "Max-Age=3600", "max-age=0", "Max-Age=-1", "Max-Age=3153600000",
        "Expires=Thu, 01 Jan 1970 00:00:01 GMT", "expires=Thu, 01-Jan-2099 00:00:00 GMT",
        "Expires=Thu, 01 Jan 2099 00:00:00 UTC", "Expires=Sunday, 06-Nov-94 08:49:37 GMT",
        "Expires=Sun Nov  6 08:49:37 1994", "Expires=Session",
        "Expires=Thu, 01 Jan 1970 00:00:01 GMT; Max-Age=3600",
        "Max-Age=0; Expires=Thu, 01 Jan 2099 00:00:00 GMT",
    ];

    private readonly ChainTargets _targets = new();
    private readonly Rng _rng = new(6265);
    private readonly List<string> _inputs = [];

    public void Dispose() => _targets.Dispose();

    [Theory]
    [InlineData("www.shop.test", "api.shop.test", "shop.test")]
    [InlineData("127.0.0.1", "127.0.0.1", "localhost", Explicit = true)]
    public async Task The_target_gets_the_cookies_that_curl_sends(string first, string second, string third)
    {
        var hosts = HostsOf(first, second, third);
        var visits = Visits(100, hosts, isForBrowser: false);

        foreach (var visit in visits)
            await Cases.CurlAsync([
                "-L", "-b", "", "--connect-to", "::127.0.0.1:",
                .. visit.Select((path, step) => $"http://{hosts[step]}{path}")]);

        await AssertSameAsync(hosts, visits);
    }

    [Theory(Explicit = true)]
    [InlineData("www.shop.localhost", "api.shop.localhost", "shop.localhost")]
    [InlineData("127.0.0.1", "127.0.0.1", "127.0.0.1")]
    public async Task The_target_gets_the_cookies_that_Chromium_sends(
        string first, string second, string third)
    {
        var hosts = HostsOf(first, second, third);
        var visits = Visits(50, hosts, isForBrowser: true);
        await using var browser = await Browser.StartAsync();
        await browser.Page.GoToAsync($"http://{hosts[0]}/", timeout: 120_000);

        foreach (var visit in visits)
        {
            await browser.Page.Client.SendAsync("Network.clearBrowserCookies");
            await browser.Page.EvaluateFunctionAsync(
                "async urls => { for (const url of urls.split(' ')) "
                + "await fetch(url, { mode: 'no-cors', credentials: 'include' }); }",
                string.Join(' ', visit.Select((path, step) => $"http://{hosts[step]}{path}")));
        }

        await AssertSameAsync(hosts, visits);
    }

    // Both judges order cookies in ways of their own. The public test data judges the order.
    private static string CookiesOf(ScriptedRequest request) =>
        string.Join("; ", (request.Header("Cookie") ?? "-").Split("; ").Order(StringComparer.Ordinal));

    private string[] HostsOf(string first, string second, string third) =>
    [
        $"{first}:{_targets.First.Port}", $"{second}:{_targets.Second.Port}",
        $"{third}:{_targets.First.Port}", $"{first}:{_targets.First.Port}",
    ];

    private async Task AssertSameAsync(string[] hosts, List<string[]> visits)
    {
        var judge = _targets.TakeLog(visits.Count, CookiesOf);
        var steps = hosts.Select((host, step) => $$"""
            { "name": "s{{step}}", "url": "${c.v{{step}}}", "redirects": 5,
              "headers": { "Host": "{{host}}" } }
            """);

        await Cases.RunAsync(string.Join(',', steps), visits.Select(visit =>
            visit.Select((path, step) => $"http://127.0.0.1:{hosts[step].Split(':')[1]}{path}")));

        Assert.Contains(judge, log => log.Contains("; ", StringComparison.Ordinal));
        Cases.AssertSame(_inputs, judge, _targets.TakeLog(visits.Count, CookiesOf));
    }

    // The paths of each visit's steps.
    private List<string[]> Visits(int count, string[] hosts, bool isForBrowser)
    {
        var visits = new List<string[]>();
        for (var number = 0; number < count; number++)
        {
            var (paths, input, hop) = (new List<string>(), "", 0);
            foreach (var host in hosts)
            {
                var path = _rng.Pick(Folders) + ChainTargets.Key(number, hop);
                paths.Add(path);
                for (var left = _rng.Below(3); left >= 0; left--)
                {
                    var headers = Enumerable.Range(0, (int)_rng.Below(3))
                        .Select(_ => $"Set-Cookie: {Cookie(host.Split(':')[0], isForBrowser)}").ToList();
                    input += $"\n    {host}{path} {string.Join(" | ", headers)}";
                    path = _rng.Pick(Folders) + ChainTargets.Key(number, hop + 1);
                    _targets.Set(
                        ChainTargets.Key(number, hop++),
                        Cases.Respond(left == 0 ? 200 : 302, headers.Append($"Location: {path}")));
                }
            }

            visits.Add([.. paths]);
            _inputs.Add(input);
        }

        return visits;
    }

    // Curl departs from RFC 6265 for what only the browser gets.
    private string Cookie(string host, bool isForBrowser)
    {
        var value = _rng.Pick(["", "x,y", "\"q\"", "a=b==", "{\"j\":1}", "x y", Cases.Bytes("é"), "1", "2"]);
        var name = _rng.Pick(["a", "a", "b", "$c", "__Secure-d", "__Host-e"]);
        var parts = new List<string> { $"{name}={value}" };
        string[] paths = ["Path=/", "Path=/", "path=/shop", "Path=/shop/cart"];
        string[] domains =
            [$"Domain={host}", $"domain=.{host[(host.IndexOf('.') + 1)..]}", "Domain=other.test"];
        if (isForBrowser)
            parts.Add(_rng.Pick([.. paths, "Path=/Shop", "Path=/shop/", "Path=shop", "Path=", "x"]));
        else
            parts.Add(_rng.Pick(paths));
        if (_rng.Chance(1, 3)) parts.Add(_rng.Pick(domains));
        string[] ends = isForBrowser ? [.. Ends, "Max-Age=1x", "Max-Age=", "expires="] : Ends;
        if (_rng.Chance(1, 2)) parts.Add(_rng.Pick(ends));
        if (_rng.Chance(1, 3)) parts.Add("Secure");
        if (_rng.Chance(1, 3)) parts.Add(_rng.Pick(["HttpOnly", "SameSite=Lax", "Version=1", "Port=1", ""]));
        return string.Join(_rng.Pick(["; ", ";"]), parts);
    }
}

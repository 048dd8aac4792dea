using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using Hyperscale.Det.Tests.Shell.Node.Pages;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http;

/// <summary>Generated chains of redirects. The targets must get the same requests from us as from curl and
/// from Chromium, and the same chains must fail.</summary>
public sealed partial class RedirectJudgeTests : IDisposable
{
    private const int End = 99;

    // KEY stands for the next response, ONE and TWO for the targets.
    private static readonly string[] Locations =
    [
        "/KEY", "KEY", "./KEY", "../KEY", "../../../../KEY", "x/y/KEY", "/a/./b/../KEY", "?KEY", "/a/?q=KEY",
        "/KEY#part", "/KEY?a=1&b=%26#x?y", "/a%2Fb/%7e%41/KEY", "/a//b/KEY", "/a;v=1/KEY", "/a b/KEY",
        "/KEY?u=http://x/../y", "/100%/KEY", "/KEY?a[]=1&b={c}|d", $"/{Cases.Bytes("é")}/KEY",
        "/\u00E9/KEY", "http://ONE/KEY", "HTTP://ONE/a/KEY", "//ONE/KEY", "http://ONE?KEY", "http://TWO/KEY",
        "//TWO/a/../KEY", "  /KEY  ", "myapp://done/KEY", "http://127.0.0.1:99999/KEY", "http://[/KEY",
    ];

    private readonly ChainTargets _targets = new();
    private readonly List<string> _inputs = [];

    public void Dispose() => _targets.Dispose();

    [Theory]
    [InlineData("GET", Explicit = true)]
    [InlineData("HEAD", Explicit = true)]
    [InlineData("POST")]
    [InlineData("PUT", Explicit = true)]
    public async Task The_targets_get_the_requests_that_curl_sends(string method)
    {
        var urls = Chains(75, [.. Locations, "http://u:p%40@TWO/KEY"], method, hopsMax: 4);
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "a=1", TestContext.Current.CancellationToken);
        string[] how = method switch
        {
            "HEAD" => ["-I"],
            "POST" => ["-d", "a=1"],
            "PUT" => ["-T", file, "-H", "Expect:"],
            _ => [],
        };
        var passed = new List<bool>();
        foreach (var url in urls)
            passed.Add(await Cases.CurlAsync([
                "-L", "--max-redirs", "3", "-H", "Authorization: Bearer t", "-H", "Cookie: own=1",
                "-H", "X-Trace: 7", .. how, url]) == 0);
        File.Delete(file);

        // Unlike curl, we take a body only to a host that the job names.
        await AssertSameAsync(urls, passed, $$"""
            "assets": ["127.0.0.1:{{_targets.Second.Port}}"],
            "method": "{{method}}", {{(method is "POST" or "PUT" ? "\"body\": \"a=1\"," : "")}}
            "headers": { "Cookie": "own=1", "X-Trace": "7" }, "auth": { "bearer": "t" }
            """);
    }

    [Fact(Explicit = true)]
    public async Task The_targets_get_the_requests_that_Chromium_sends()
    {
        string[] odd =
        [
            "\\a\\KEY", "/a/%2e%2E/KEY", "/KEY?a b\\c", "///TWO/KEY", "http:\\\\TWO\\KEY", "/a\tb/KEY",
            "/\"<a>\"/KEY", "/a/..?KEY", ".?KEY", "/a:b/KEY", $"?{Cases.Bytes("é")}=KEY", "/KEY?",
        ];
        var urls = Chains(120, [.. Locations, .. odd, .. odd], "GET", hopsMax: 3);
        await using var browser = await Browser.StartAsync();
        await browser.Page.GoToAsync(_targets.First.Url, timeout: 120_000);

        var passed = await browser.Page.EvaluateFunctionAsync<bool[]>(
            "urls => Promise.all(urls.split(' ').map(url => "
            + "fetch(url, { mode: 'no-cors', cache: 'no-store' }).then(() => true, () => false)))",
            string.Join(' ', urls));

        await AssertSameAsync(urls, passed, "\"method\": \"GET\"");
    }

    private static string Describe(ScriptedRequest request) => string.Join(
        ' ',
        PercentEncoded().Replace(request.Line, Normalize),
        request.Header("Host"), request.Header("Authorization"), request.Header("Cookie"),
        request.Header("X-Trace"), request.Text.Split("\r\n\r\n")[1]);

    // RFC 3986, 6.2.2: a client may write the digits in any case, and decode an unreserved character.
    private static string Normalize(Match encoded) =>
        (char)Convert.ToByte(encoded.Value[1..], 16) is var c && (char.IsAsciiLetterOrDigit(c)
            || c is '-' or '.' or '_' or '~')
            ? $"{c}"
            : encoded.Value.ToUpperInvariant();

    [GeneratedRegex("%[0-9a-fA-F]{2}")]
    private static partial Regex PercentEncoded();

    private async Task AssertSameAsync(List<string> urls, IReadOnlyList<bool> passed, string fields)
    {
        var judge = _targets.TakeLog(urls.Count, Describe)
            .Select((log, i) => passed[i] ? $"{log} | passed" : log);

        await Cases.RunAsync(
            $$"""{ "name": "chain", "url": "${c.v0}", "redirects": 3, {{fields}} }, { "url": "${c.v1}" }""",
            urls.Select((url, i) => new[] { url, $"{_targets.First.Url}/{ChainTargets.Key(i, End)}" }));

        Cases.AssertSame(_inputs, [.. judge], _targets.TakeLog(urls.Count, request =>
            request.Line.Contains($"x{End} ", StringComparison.Ordinal) ? "passed" : Describe(request)));
    }

    // The first URL of each chain.
    private List<string> Chains(int count, string[] locations, string method, int hopsMax)
    {
        var rng = Rng.Stream(9110, method);
        for (var number = 0; number < count; number++)
        {
            var (input, hops) = ("", rng.Between(1, hopsMax));
            for (var hop = 0; hop < hops; hop++)
            {
                var (status, location) = (rng.Pick([301, 302, 303, 307, 308]), rng.Pick(locations));
                input += $"{status} {location}, ";
                location = location
                    .Replace("KEY", ChainTargets.Key(number, hop + 1), StringComparison.Ordinal)
                    .Replace("ONE", $"127.0.0.1:{_targets.First.Port}", StringComparison.Ordinal)
                    .Replace("TWO", $"127.0.0.1:{_targets.Second.Port}", StringComparison.Ordinal);
                _targets.Set(
                    ChainTargets.Key(number, hop),
                    Cases.Respond(status, rng.Chance(1, 40) ? [] : [$"Location: {location}"]));
            }

            _inputs.Add(input);
        }

        return [.. Enumerable.Range(0, count)
            .Select(number => $"{_targets.First.Url}/p/q/{ChainTargets.Key(number, 0)}?r=/s")];
    }
}

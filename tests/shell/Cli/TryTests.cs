using System.Diagnostics;
using Hyperscale.Det.Shell.Cli;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Tests.Shell.Load.Generator.Http;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli;

public sealed class TryTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("try-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_broken_login_shows_the_answer_and_what_was_not_found()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Status(200, "{\"error\":\"\u001b[2J\"}"));

        var (code, lines) = await TryAsync(target, """
            steps:
              - { name: never, url: "${TARGET}/", if: "${vu} == 2" }
              - { name: log in, url: "${TARGET}/login", form: { user: a }, extract: { token: $.token } }
              - { name: pay, url: "${TARGET}/pay" }
            """);

        Assert.Equal(6, code);
        Assert.Equal("POST /login HTTP/1.1", Assert.Single(target.Requests).Line);
        Assert.Subset(lines.ToHashSet(), new HashSet<string>
        {
            "step 'never' was skipped: if ${vu} == 2",
            $"  > POST {target.Url}/login",
            "  > user=a",
            "  < {\"error\":\" [2J\"}",
            "  extract token: expected a value at $.token, got nothing found",
            "step 'pay' was not reached",
        });
        Assert.Equal("failed: 1 step failed", lines[^1]);
    }

    [Theory]
    [InlineData("<img src=/a.png><img src=/gone-1.png>", 0, "passed: no step failed")]
    [InlineData("<img src=/a.png><script src=/gone-1?v=3></script>", 6, "failed: 1 step failed")]
    [InlineData("<link rel=stylesheet href=/gone-1.php>", 6, "failed: 1 step failed")]
    [InlineData("<img src=/gone-1.png><img src=/gone-2.png>", 6, "failed: 1 step failed")]
    public async Task A_page_may_lack_one_asset(string page, int expected, string conclusion)
    {
        var html = $"HTTP/1.1 200 OK\r\nContent-Type: text/html\r\nContent-Length: {page.Length}\r\n\r\n";
        using var target = new ScriptedTarget(request => request.Line.Contains("/gone-")
            ? ScriptedResponse.Status(404)
            : new ScriptedResponse(html + page));

        var (code, lines) = await TryAsync(target, """
            steps:
              - { name: home, url: "${TARGET}/", assets: true }
            """);

        Assert.Equal((expected, conclusion), (code, lines[^1]));
        Assert.Equal(expected == 6, lines.Any(line => line.EndsWith(" of its assets failed")));
    }

    [Theory]
    [InlineData("", 6)]
    [InlineData(", expect: [302]", 0)]
    [InlineData(", method: POST", 0)]
    public async Task A_redirect_that_fails_a_load_fails_its_step(string fields, int expected)
    {
        using var target = new ScriptedTarget(
            _ => new("HTTP/1.1 302 Found\r\nLocation: /login\r\nContent-Length: 0\r\n\r\n"));

        var (code, _) = await TryAsync(target, $$"""steps: [{ url: "${TARGET}/"{{fields}} }]""");

        Assert.Equal(expected, code);
    }

    [Fact]
    public async Task The_last_line_counts_each_step_that_failed()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Status(500));

        var (code, lines) = await TryAsync(target, """
            steps:
              - { name: pay, url: "${TARGET}/" }
              - { name: unreached, url: "${TARGET}/" }
              - { name: undo, url: "${TARGET}/", always: true }
              - { name: log out, url: "${TARGET}/", always: true }
            """);

        Assert.Equal((6, "failed: 3 steps failed"), (code, lines[^1]));
    }

    [Fact]
    public async Task A_step_that_holds_is_one_line_however_many_requests_it_sends()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);

        var (code, lines) = await TryAsync(target, """
            steps:
              - { name: home, url: "${TARGET}/" }
              - { name: twice, url: "${TARGET}/a", repeat: 2 }
              - forEach: [1, 2, 3]
                steps:
                  - { name: late, url: "${TARGET}/b", if: "${item} == 3" }
                  - { name: each, url: "${TARGET}/c${item}" }
            """);

        Assert.Equal(0, code);
        Assert.Equal(
            [
                "workflow 'main'",
                "step 'home' ok: GET /, status 200",
                "step 'twice' ok: 2 requests, the last: GET /a, status 200",
                "step 'late' ok: GET /b, status 200",
                "step 'each' ok: 3 requests, the last: GET /c3, status 200",
                "passed: no step failed",
            ],
            lines.Select(line => line.Replace(target.Url, "", StringComparison.Ordinal).Split(" after ")[0]));
    }

    [Fact]
    public async Task Each_round_is_shown_with_its_own_values()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Status(200, """{"a":1}"""));

        var (_, lines) = await TryAsync(target, """
            steps:
              - forEach: [7, 8]
                url: ${TARGET}/
                check: { c: { json: $.a, is: "${item}", soft: true } }
            """);

        Assert.Contains(lines, line => line.Contains("\"7\"", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_body_template_beside_the_job_is_filled_in()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        await File.WriteAllTextAsync(
            Path.Combine(_folder, "order.xml"), "<n>${vu + 1}${concat('&', run)}</n>",
            TestContext.Current.CancellationToken);

        await TryAsync(target, """steps: [{ url: "${TARGET}/", bodyTemplate: order.xml }]""");

        Assert.EndsWith("<n>2&amp;1</n>", Assert.Single(target.Requests).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""http: { url: "${TARGET}/a" }""", 1)]
    [InlineData("""steps: [{ url: "${TARGET}/a", think: 1h }, { url: "${TARGET}/b", repeat: 2 }]""", 3)]
    public async Task One_user_makes_one_run_whatever_the_load_of_the_job_is(string requests, int count)
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);

        var (code, lines) = await TryAsync(target, requests, "--no-think", "--verbose");

        Assert.Equal((0, count), (code, target.Requests.Count));
        Assert.Equal(count, lines.Count(line => line == "  < ok"));
    }

    [Theory]
    [InlineData("""{ url: "${TARGET}/a/../b?x=[1]" }""")]
    [InlineData("""{ url: "${TARGET}/", method: HEAD, headers: { Host: shop.example, X-Empty: "" } }""")]
    [InlineData("""{ url: "${TARGET}/", method: GET, body: "@it's `id` $HOME\r\n\\n\u001bé" }""")]
    [InlineData("""{ url: "${TARGET}/", method: PUT, auth: { basic: "a:b" } }""")]
    [InlineData("""{ url: "${TARGET}/", multipart: [{ name: a, text: b }], headers: { Accept: a/b } }""")]
    [NeedsLinux]
    public async Task The_curl_command_sends_the_same_request(string step)
    {
        await Cases.CurlAsync("--version");
        using var target = new ScriptedTarget(_ => ScriptedResponse.Status(500, ""));
        var (code, lines) = await TryAsync(target, $"steps: [{step}]");
        Assert.True(code == 6, string.Join('\n', lines));

        var start = new ProcessStartInfo("bash", ["-c", lines.Single(line => line.Contains("curl -i"))])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["no_proxy"] = "*" },
        };
        using var curl = Process.Start(start)!;
        await curl.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.Equal(2, target.Requests.Count);
        Assert.Equal(Sorted(target.Requests.First()), Sorted(target.Requests.Last()));
    }

    private static IEnumerable<string> Sorted(ScriptedRequest request) =>
        request.Text.Split("\r\n").Select(line => line.TrimEnd(' ')).Order(StringComparer.Ordinal);

    private async Task<(int Code, string[] Lines)> TryAsync(
        ScriptedTarget target, string requests, params string[] options)
    {
        var file = Path.Combine(_folder, "job.yaml");
        await File.WriteAllTextAsync(file, $"""
            name: job
            workflows:
              - name: main
                kind: http
                duration: 1h
                rate: 1000
                {requests.Replace("\n", "\n    ", StringComparison.Ordinal)}
            """);
        using var output = new StringWriter();
        var context = new CliContext(output, output, false, false, 120, TimeProvider.System);
        var code = await CliProgram.RunAsync(["try", file, "--target", target.Url, .. options], context);
        return (code, output.ToString().TrimEnd().Split('\n'));
    }
}

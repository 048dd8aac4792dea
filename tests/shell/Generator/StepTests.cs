using System.IO.Compression;
using System.Text;
using Hyperscale.Det.Loads;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Targets;

namespace Hyperscale.Det.Tests.Shell.Generator;

/// <summary>Users that go through steps, against a target that writes down what it got.</summary>
public sealed class StepTests : IDisposable
{
    private readonly string _files = Directory.CreateTempSubdirectory("steps-").FullName;

    public void Dispose() => Directory.Delete(_files, recursive: true);

    [Fact]
    public async Task A_user_logs_in_and_pays_with_what_it_got()
    {
        using var target = new ScriptedTarget(request => request.Text.StartsWith("POST /login ")
            ? Answer("""{ "token": "t-1" }""", "Set-Cookie: sid=7; Path=/")
            : ScriptedAnswer.Ok);

        var stats = await RunAsync(target.Url, """
            { "variables": { "amount": 5 },
              "steps": [
                { "url": "${TARGET}/login", "form": { "user": "a b&c" }, "extract": { "token": "$.token" } },
                { "url": "${TARGET}/pay/${token}", "body": { "n": "${amount}" },
                  "auth": { "bearer": "${token}" } }
              ] }
            """);

        Assert.Equal(target.Requests.Count, stats.Requests);
        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(["POST /login", "POST /pay/${token}"], stats.Steps.Select(step => step.Name));
        var (login, pay, next) = (Lines(target, 0), Lines(target, 1), Lines(target, 2));
        Assert.Equal("user=a+b%26c", login[^1]);
        Assert.Equal("POST /pay/t-1 HTTP/1.1", pay[0]);
        Assert.Equal("""{"n":"5"}""", pay[^1]);
        Assert.Contains("Authorization: Bearer t-1", pay);
        Assert.Contains("Cookie: sid=7", pay);
        Assert.Contains("Content-Type: application/json", pay);
        // The next run is a new visitor.
        Assert.DoesNotContain("Cookie: sid=7", next);
    }

    [Fact]
    public async Task Each_row_is_used_once_over_all_workers_of_all_datacenters()
    {
        await File.WriteAllTextAsync(
            Path.Combine(_files, "accounts.csv"),
            $"id;name\r\n{string.Concat(Enumerable.Range(0, 50).Select(i => $"{i};\"Ann {i}\"\r\n"))}");
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);
        var places = from datacenter in Enumerable.Range(0, 2)
                     from part in Enumerable.Range(0, 2)
                     select new RunPlace(datacenter, 2, part, 2);

        var all = await Task.WhenAll(places.Select(place => RunAsync(target.Url, """
            { "data": { "accounts": { "file": "accounts.csv", "pick": "unique" } },
              "steps": [{ "url": "${TARGET}/${accounts.id}?name=${accounts.Name}" }] }
            """, users: 4, runs: 1000, place)));

        Assert.Equal(50, all.Sum(stats => stats.Requests));
        Assert.Equal(0, all.Sum(stats => stats.Errors + stats.Dropped));
        Assert.Equal(
            Enumerable.Range(0, 50).Select(i => $"GET /{i}?name=Ann%20{i} HTTP/1.1")
                .Order(StringComparer.Ordinal),
            target.Requests.Select(request => request.Line).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task A_failed_check_is_an_error_of_its_own_and_ends_the_run()
    {
        using var target = new ScriptedTarget(_ => Answer("""{ "state": "open" }"""));

        var stats = await RunAsync(target.Url, """
            { "steps": [
                { "url": "${TARGET}/a",
                  "check": { "paid": { "json": "$.state", "is": "paid" }, "fine": { "status": 200 } },
                  "think": "10ms" },
                { "url": "${TARGET}/b" }
              ] }
            """);

        Assert.DoesNotContain(
            target.Requests, request => request.Line.Contains("/b", StringComparison.Ordinal));
        Assert.Equal(target.Requests.Count, stats.Errors);
        Assert.Equal($"check failed: paid {stats.Errors}", Loads.Errors(stats));
        Assert.Equal(
            [
                new CheckCount("GET /a", "paid", 0, stats.Errors),
                new CheckCount("GET /a", "fine", stats.Errors, 0),
            ],
            stats.Checks);
        // No run has succeeded, so the first one takes a second.
        Assert.Equal(2, stats.Requests);
        Assert.InRange(stats.Ran.Milliseconds, 1000, 20_000);
    }

    [Fact]
    public async Task A_redirect_is_followed_as_browsers_do_and_every_request_counts()
    {
        using var target = new ScriptedTarget(request =>
            request.Line.StartsWith("POST /login", StringComparison.Ordinal)
                ? new("HTTP/1.1 302 Found\r\nLocation: home?a=1\r\nSet-Cookie: s=1\r\n"
                    + "Content-Length: 0\r\n\r\n")
                : Answer("Welcome"));

        var stats = await RunAsync(target.Url, """
            { "steps": [{ "method": "POST", "url": "${TARGET}/login", "body": "x", "redirects": 3,
                          "check": { "greets": { "text": "Welcome" } } }] }
            """);

        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(target.Requests.Count, stats.Requests);
        Assert.Equal("GET /home?a=1 HTTP/1.1", Lines(target, 1)[0]);
        Assert.Contains("Cookie: s=1", Lines(target, 1));
    }

    [Fact]
    public async Task A_redirect_that_dropped_the_body_does_not_bring_it_back()
    {
        using var target = new ScriptedTarget(request => new(request.Line.Split(' ')[1] switch
        {
            "/a" => "HTTP/1.1 303 See Other\r\nLocation: /b\r\nContent-Length: 0\r\n\r\n",
            "/b" => "HTTP/1.1 307 Temporary Redirect\r\nLocation: /c\r\nContent-Length: 0\r\n\r\n",
            _ => "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n",
        }));

        await RunAsync(target.Url, """
            { "steps": [{ "method": "PUT", "url": "${TARGET}/a", "body": "x", "redirects": 3 }] }
            """);

        Assert.Equal(
            ["PUT /a HTTP/1.1", "GET /b HTTP/1.1", "GET /c HTTP/1.1"],
            target.Requests.Take(3).Select(request => request.Line));
    }

    [Fact]
    public async Task A_packed_body_is_looked_into()
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
            gzip.Write("""{ "id": 7 }"""u8);
        var body = Encoding.Latin1.GetString(packed.ToArray());
        using var target = new ScriptedTarget(_ => Answer(body, "Content-Encoding: gzip"));

        var stats = await RunAsync(target.Url, """
            { "steps": [{ "url": "${TARGET}/", "headers": { "Accept-Encoding": "gzip" },
                          "extract": { "id": "$.id" } },
                        { "url": "${TARGET}/${id}", "if": "${id} == 7", "repeat": 2 }] }
            """);

        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(["GET / HTTP/1.1", "GET /7 HTTP/1.1", "GET /7 HTTP/1.1"],
            target.Requests.Take(3).Select(request => request.Line));
    }

    [Fact]
    public async Task A_value_that_would_break_a_header_is_not_sent()
    {
        using var target = new ScriptedTarget(_ => Answer("a\r\nX: 1"));

        var stats = await RunAsync(target.Url, """
            { "steps": [{ "name": "get", "url": "${TARGET}/", "extract": { "all": { "regex": "(?s).*" } },
                          "think": "10ms" },
                        { "name": "set", "url": "${TARGET}/x", "headers": { "A": "${all}" } }] }
            """);

        Assert.Equal(target.Requests.Count, stats.Requests);
        Assert.Equal(0, stats.Errors);
        Assert.Equal($"not sent: set: a header has a line break {stats.Dropped}", Loads.Errors(stats));
        Assert.Equal(2, stats.Dropped);
        // The user does not try again at once.
        Assert.InRange(stats.Ran.Milliseconds, 100, 20_000);
    }

    [Fact]
    public async Task Values_are_escaped_for_their_place_also_constant_ones()
    {
        using var target = new ScriptedTarget(_ => Answer("""{ "say": "\"&\"", "item": { "id": 7 } }"""));

        await RunAsync(target.Url, """
            { "variables": { "q": "\"&\"" },
              "steps": [{ "url": "${TARGET}/${q}", "extract": { "say": "$.say", "item": "$.item" } },
                        { "url": "${TARGET}/x?a=${q}&b=${say}",
                          "body": "{ \"a\": \"${q}\", \"b\": \"${say}\", \"c\": ${item} }" }] }
            """);

        Assert.Equal("GET /%22%26%22 HTTP/1.1", Lines(target, 0)[0]);
        var second = Lines(target, 1);
        Assert.Equal("POST /x?a=%22%26%22&b=%22%26%22 HTTP/1.1", second[0]);
        Assert.Equal("""{ "a": "\"&\"", "b": "\"&\"", "c": { "id": 7 } }""", second[^1]);
    }

    [Theory]
    [InlineData("/items?page=2")]
    [InlineData("http://${HOST}/items?page=2")]
    public async Task A_link_in_an_answer_can_be_followed(string link)
    {
        ScriptedTarget? self = null;
        using var target = self = new ScriptedTarget(_ => Answer(
            $$"""{ "next": "{{link.Replace("${HOST}", $"127.0.0.1:{self!.Port}")}}" }"""));
        var start = link.StartsWith('/') ? "${TARGET}" : "";

        var stats = await RunAsync(target.Url, $$"""
            { "variables": { "base": "${TARGET}/app" },
              "steps": [{ "url": "${base}/a", "extract": { "next": "$.next" } },
                        { "url": "{{start}}${next}" }] }
            """);

        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(
            ["GET /app/a HTTP/1.1", "GET /items?page=2 HTTP/1.1"],
            target.Requests.Take(2).Select(request => request.Line));
    }

    [Fact]
    public async Task Another_server_never_gets_what_identifies_the_user()
    {
        using var other = new ScriptedTarget(request =>
            request.Line.StartsWith("GET /a", StringComparison.Ordinal)
            ? new("HTTP/1.1 302 Found\r\nLocation: /b\r\nContent-Length: 0\r\n\r\n")
            : ScriptedAnswer.Ok);
        using var target = new ScriptedTarget(request => new(
            $"HTTP/1.1 302 Found\r\nLocation: "
            + (request.Line.StartsWith("GET /own", StringComparison.Ordinal) ? $"{other.Url}/a" : "/own")
            + "\r\nContent-Length: 0\r\n\r\n"));

        await RunAsync(target.Url, """
            { "steps": [{ "url": "${TARGET}/", "redirects": 5, "auth": { "basic": "a:b" },
                          "headers": { "Cookie": "own=1", "Host": "shop.test" } }] }
            """);

        foreach (var text in target.Requests.Take(2).Select(request => request.Text))
        {
            Assert.Contains("Authorization: Basic YTpi\r\n", text, StringComparison.Ordinal);
            Assert.Contains("Cookie: own=1\r\n", text, StringComparison.Ordinal);
            Assert.Contains("Host: shop.test\r\n", text, StringComparison.Ordinal);
        }

        Assert.Equal(["GET /a HTTP/1.1", "GET /b HTTP/1.1"], other.Requests.Take(2).Select(r => r.Line));
        Assert.All(other.Requests, request =>
        {
            Assert.DoesNotContain("Authorization", request.Text, StringComparison.Ordinal);
            Assert.DoesNotContain("Cookie", request.Text, StringComparison.Ordinal);
            Assert.Contains($"Host: 127.0.0.1:{other.Port}\r\n", request.Text, StringComparison.Ordinal);
        });
    }

    [Fact]
    public async Task Cookies_are_one_line_with_the_bytes_that_the_server_set()
    {
        using var target = new ScriptedTarget(_ => Answer("", "Set-Cookie: name=\u00C3\u00A9"));

        await RunAsync(target.Url, """
            { "steps": [{ "url": "${TARGET}/a/b" },
                        { "url": "${TARGET}/a/c", "headers": { "cookie": "own=1" } }] }
            """);

        Assert.Equal(
            "Cookie: own=1; name=\u00C3\u00A9",
            Assert.Single(
                Lines(target, 1),
                line => line.StartsWith("cookie", StringComparison.OrdinalIgnoreCase)));
    }

    [Theory]
    [InlineData(4, null)]
    [InlineData(null, 200)]
    public async Task A_load_without_a_row_left_ends_at_once_and_says_why(int? users, int? rate)
    {
        await File.WriteAllTextAsync(Path.Combine(_files, "ids.csv"), "id\n1\n2\n3\n4\n5\n6\n");
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);
        var order = Loads.Order(target.Url, 25_000, users, rate) with
        {
            // Most users of the ramp would start later.
            RampNanoseconds = users is null ? null : 25_000_000_000,
            FilesDirectory = _files,
            Scenario = """
                { "data": { "ids": { "file": "ids.csv", "pick": "unique" } },
                  "steps": [{ "url": "${TARGET}/${ids.id}", "think": "50ms" }, { "url": "${TARGET}/end" }] }
                """.Replace("${TARGET}", target.Url, StringComparison.Ordinal),
        };

        var stats = await Loads.RunAsync(order);

        Assert.InRange(stats.Ran.Milliseconds, 50, 15_000);
        Assert.Equal((12, 12, 0, 0), (target.Requests.Count, stats.Requests, stats.Errors, stats.Dropped));
        Assert.Equal("not sent: no row left in ids.csv 1", Loads.Errors(stats));
    }

    [Fact]
    public async Task A_body_that_cannot_be_unpacked_is_named()
    {
        using var target = new ScriptedTarget(_ => Answer("x", "Content-Encoding: zstd"));

        var stats = await RunAsync(target.Url, """
            { "steps": [{ "url": "${TARGET}/", "extract": { "id": "$.id" }, "think": "20ms" }] }
            """);

        Assert.Equal(
            "nothing found for id (the body cannot be unpacked: zstd is not supported; "
            + $"ask for gzip, deflate or br) {stats.Errors}",
            Loads.Errors(stats));
    }

    [Fact]
    public async Task A_run_that_begins_during_the_warm_up_counts_from_its_end_on()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);

        // The first request leaves in the warm-up, and the second one after it.
        var stats = await RunAsync(target.Url, """
            { "steps": [{ "url": "${TARGET}/", "think": "1100ms" }, { "url": "${TARGET}/" }] }
            """, runs: 1, warmUp: 1000);

        Assert.Equal((1, 2), (stats.Requests, target.Requests.Count));
    }

    [Fact]
    public async Task Workers_share_the_most_users_exactly()
    {
        using var target = new ScriptedTarget(
            _ => ScriptedAnswer.Ok with { Delay = TimeSpan.FromSeconds(2) });
        var order = Loads.Order(target.Url, 1000, rate: 100) with { MaxVus = 5 };

        var all = await Task.WhenAll(Enumerable.Range(0, 3).Select(part =>
            Loads.RunAsync(order with { Place = new RunPlace(0, 1, part, 3) })));

        Assert.Equal((5, 5, 95), (
            target.Connections, all.Sum(stats => stats.Requests), all.Sum(stats => stats.Dropped)));
        Assert.All(all, stats => Assert.Contains(
            "not sent: all 5 connections were busy", Loads.Errors(stats), StringComparison.Ordinal));
    }

    [Fact]
    public async Task What_begins_during_the_warm_up_does_not_count()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);
        var order = Loads.Counted(target.Url, 60, rate: 100) with { WarmUpNanoseconds = 300_000_000 };

        var stats = await Loads.RunAsync(order);

        Assert.Equal((30, 60), (stats.Requests, target.Requests.Count));
    }

    private static ScriptedAnswer Answer(string body, params string[] headers) => new(
        $"HTTP/1.1 200 OK\r\n{string.Concat(headers.Select(header => $"{header}\r\n"))}"
        + $"Content-Length: {body.Length}\r\n\r\n{body}");

    private static string[] Lines(ScriptedTarget target, int request) =>
        target.Requests.ElementAt(request).Text.Split("\r\n");

    private async Task<RunStats> RunAsync(
        string url, string scenario, int users = 1, int runs = 2, RunPlace? place = null, int warmUp = 0)
    {
        var order = Loads.Counted(url, runs, vus: users) with
        {
            Scenario = scenario.Replace("${TARGET}", url.TrimEnd('/'), StringComparison.Ordinal),
            FilesDirectory = _files,
            Place = place ?? RunPlace.Only,
            WarmUpNanoseconds = warmUp * 1_000_000L,
        };
        return await Loads.RunAsync(order);
    }
}

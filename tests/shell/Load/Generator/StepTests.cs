using System.IO.Compression;
using System.Text;
using Hyperscale.Det.Load;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Load.Generator.Http;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

/// <summary>Users that go through steps, against a target that writes down what it got.</summary>
public sealed class StepTests
{
    [Fact]
    public void A_user_logs_in_and_pays_with_what_it_got()
    {
        var target = new VirtualTarget(request => request.Text.StartsWith("POST /login ")
            ? Respond("""{ "token": "t-1" }""", "Set-Cookie: sid=7; Path=/")
            : ScriptedResponse.Ok);

        var stats = Run(target, """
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
    public void Each_row_is_used_once_over_all_workers_of_all_datacenters()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok).With(
            "accounts.csv",
            $"id;name\r\n{string.Concat(Enumerable.Range(0, 50).Select(i => $"{i};\"Ann {i}\"\r\n"))}");
        var places = from datacenter in Enumerable.Range(0, 2)
                     from part in Enumerable.Range(0, 2)
                     select new LoadPlace(datacenter, 2, part, 2);

        var stats = target.RunAll(places.Select(place => Config(target, """
            { "data": { "accounts": { "file": "accounts.csv", "pick": "unique" } },
              "steps": [{ "url": "${TARGET}/${accounts.id}?name=${accounts.Name}" }] }
            """, users: 4, runs: 1000) with { Place = place }));

        Assert.Equal((50, 0, 0), (stats.Requests, stats.Errors, stats.Dropped));
        Assert.Equal(
            Enumerable.Range(0, 50).Select(i => $"GET /{i}?name=Ann%20{i} HTTP/1.1")
                .Order(StringComparer.Ordinal),
            target.Requests.Select(request => request.Line).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_failed_check_is_an_error_of_its_own_and_ends_the_run()
    {
        var target = new VirtualTarget(_ => Respond("""{ "state": "open" }"""));

        var stats = Run(target, """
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
        Assert.Equal(1012, stats.Ran.Milliseconds);
    }

    [Fact]
    public void A_redirect_is_followed_as_browsers_do_and_every_request_counts()
    {
        var target = new VirtualTarget(request =>
            request.Line.StartsWith("POST /login", StringComparison.Ordinal)
                ? new("HTTP/1.1 302 Found\r\nLocation: home?a=1\r\nSet-Cookie: s=1\r\n"
                    + "Content-Length: 0\r\n\r\n")
                : Respond("Welcome"));

        var stats = Run(target, """
            { "steps": [{ "method": "POST", "url": "${TARGET}/login", "body": "x", "redirects": 3,
                          "check": { "greets": { "text": "Welcome" } } }] }
            """);

        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(target.Requests.Count, stats.Requests);
        Assert.Equal("GET /home?a=1 HTTP/1.1", Lines(target, 1)[0]);
        Assert.Contains("Cookie: s=1", Lines(target, 1));
    }

    [Fact]
    public void A_redirect_that_dropped_the_body_does_not_bring_it_back()
    {
        var target = new VirtualTarget(request => new(request.Line.Split(' ')[1] switch
        {
            "/a" => "HTTP/1.1 303 See Other\r\nLocation: /b\r\nContent-Length: 0\r\n\r\n",
            "/b" => "HTTP/1.1 307 Temporary Redirect\r\nLocation: /c\r\nContent-Length: 0\r\n\r\n",
            _ => "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n",
        }));

        Run(target, """
            { "steps": [{ "method": "PUT", "url": "${TARGET}/a", "body": "x", "redirects": 3 }] }
            """);

        Assert.Equal(
            ["PUT /a HTTP/1.1", "GET /b HTTP/1.1", "GET /c HTTP/1.1"],
            target.Requests.Take(3).Select(request => request.Line));
    }

    [Fact]
    public void A_packed_body_is_looked_into()
    {
        using var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest, leaveOpen: true))
            gzip.Write("""{ "id": 7 }"""u8);
        var body = Encoding.Latin1.GetString(packed.ToArray());
        var target = new VirtualTarget(_ => Respond(body, "Content-Encoding: gzip"));

        var stats = Run(target, """
            { "steps": [{ "url": "${TARGET}/", "headers": { "Accept-Encoding": "gzip" },
                          "extract": { "id": "$.id" } },
                        { "url": "${TARGET}/${id}", "if": "${id} == 7", "repeat": 2 }] }
            """);

        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(["GET / HTTP/1.1", "GET /7 HTTP/1.1", "GET /7 HTTP/1.1"],
            target.Requests.Take(3).Select(request => request.Line));
    }

    [Fact]
    public void A_value_that_would_break_a_header_is_not_sent()
    {
        var target = new VirtualTarget(_ => Respond("a\r\nX: 1"));

        var stats = Run(target, """
            { "steps": [{ "name": "get", "url": "${TARGET}/", "extract": { "all": { "regex": "(?s).*" } },
                          "think": "10ms" },
                        { "name": "set", "url": "${TARGET}/x", "headers": { "A": "${all}" } }] }
            """);

        Assert.Equal(target.Requests.Count, stats.Requests);
        Assert.Equal(0, stats.Errors);
        Assert.Equal($"not sent: set: a header has a line break {stats.Dropped}", Loads.Errors(stats));
        Assert.Equal(2, stats.Dropped);
        // The user does not try again at once.
        Assert.Equal(226, stats.Ran.Milliseconds);
    }

    [Fact]
    public void Values_are_escaped_for_their_place_also_constant_ones()
    {
        var target = new VirtualTarget(_ => Respond("""{ "say": "\"&\"", "item": { "id": 7 } }"""));

        Run(target, """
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
    public void A_link_in_a_response_can_be_followed(string link)
    {
        var next = link.Replace("${HOST}", "shop.test", StringComparison.Ordinal);
        var target = new VirtualTarget(_ => Respond($$"""{ "next": "{{next}}" }"""));
        var start = link.StartsWith('/') ? "${TARGET}" : "";

        var stats = Run(target, $$"""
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
    public void Another_server_never_gets_what_identifies_the_user()
    {
        var target = new VirtualTarget(request => request.Line.Split(' ')[1] switch
        {
            "/" => Cases.Respond(302, ["Location: /own"]),
            "/own" => Cases.Respond(302, [$"Location: {VirtualTarget.OtherUrl}/a"]),
            "/a" => Cases.Respond(302, ["Location: /b"]),
            _ => ScriptedResponse.Ok,
        });

        Run(target, """
            { "steps": [{ "url": "${TARGET}/", "redirects": 5, "auth": { "basic": "a:b" },
                          "headers": { "Cookie": "own=1", "Host": "www.shop.test" } }] }
            """);

        foreach (var text in target.Requests.Take(2).Select(request => request.Text))
        {
            Assert.Contains("Authorization: Basic YTpi\r\n", text, StringComparison.Ordinal);
            Assert.Contains("Cookie: own=1\r\n", text, StringComparison.Ordinal);
            Assert.Contains("Host: www.shop.test\r\n", text, StringComparison.Ordinal);
        }

        var other = target.Requests.Skip(2).Take(2).ToList();
        Assert.Equal(["GET /a HTTP/1.1", "GET /b HTTP/1.1"], other.Select(request => request.Line));
        Assert.All(other, request =>
        {
            Assert.DoesNotContain("Authorization", request.Text, StringComparison.Ordinal);
            Assert.DoesNotContain("Cookie", request.Text, StringComparison.Ordinal);
            Assert.Contains("Host: other.test\r\n", request.Text, StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Cookies_are_one_line_with_the_bytes_that_the_server_set()
    {
        var target = new VirtualTarget(_ => Respond("", "Set-Cookie: name=\u00C3\u00A9"));

        Run(target, """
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
    public void A_load_without_a_row_left_ends_at_once_and_says_why(int? users, int? rate)
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok).With("ids.csv", "id\n1\n2\n3\n4\n5\n6\n");
        var config = Loads.Config(target.Url, 25_000, users, rate) with
        {
            // Most users of the ramp would start later.
            RampNanoseconds = users is null ? null : 25_000_000_000,
            Scenario = """
                { "data": { "ids": { "file": "ids.csv", "pick": "unique" } },
                  "steps": [{ "url": "${TARGET}/${ids.id}", "think": "50ms" }, { "url": "${TARGET}/end" }] }
                """.Replace("${TARGET}", target.Url, StringComparison.Ordinal),
        };

        var stats = target.Run(config);

        Assert.Equal(users is null ? 81 : 326, stats.Ran.Milliseconds);
        Assert.Equal((12, 12, 0, 0), (target.Requests.Count, stats.Requests, stats.Errors, stats.Dropped));
        Assert.Equal("not sent: no row left in ids.csv 1", Loads.Errors(stats));
    }

    [Fact]
    public void A_body_that_cannot_be_unpacked_is_named()
    {
        var target = new VirtualTarget(_ => Respond("x", "Content-Encoding: zstd"));

        var stats = Run(target, """
            { "steps": [{ "url": "${TARGET}/", "extract": { "id": "$.id" }, "think": "20ms" }] }
            """);

        Assert.Equal(
            "nothing found for id (the body cannot be unpacked: zstd is not supported; "
            + $"ask for gzip, deflate or br) {stats.Errors}",
            Loads.Errors(stats));
    }

    [Fact]
    public void A_run_that_begins_during_the_warm_up_counts_from_its_end_on()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);

        // The first request leaves in the warm-up, and the second one after it.
        var stats = Run(target, """
            { "steps": [{ "url": "${TARGET}/", "think": "1100ms" }, { "url": "${TARGET}/" }] }
            """, runs: 1, warmUp: 1000);

        Assert.Equal((1, 2), (stats.Requests, target.Requests.Count));
    }

    [Fact]
    public void Workers_share_the_most_users_exactly()
    {
        var target = new VirtualTarget(
            _ => ScriptedResponse.Ok with { Delay = TimeSpan.FromSeconds(2) });
        var config = Loads.Config(target.Url, 1000, rate: 100) with { MaxVus = 5 };

        var stats = target.RunAll(
            Enumerable.Range(0, 3).Select(part => config with { Place = new LoadPlace(0, 1, part, 3) }));

        Assert.Equal((5, 5, 95), (target.Connections, stats.Requests, stats.Dropped));
        Assert.Equal("not sent: all 5 connections were busy 95", Loads.Errors(stats));
    }

    [Fact]
    public void What_begins_during_the_warm_up_does_not_count()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);
        var config = Loads.Counted(target.Url, 60, rate: 100) with { WarmUpNanoseconds = 300_000_000 };

        var stats = target.Run(config);

        Assert.Equal((30, 60), (stats.Requests, target.Requests.Count));
    }

    private static ScriptedResponse Respond(string body, params string[] headers) => new(
        $"HTTP/1.1 200 OK\r\n{string.Concat(headers.Select(header => $"{header}\r\n"))}"
        + $"Content-Length: {body.Length}\r\n\r\n{body}");

    private static string[] Lines(VirtualTarget target, int request) =>
        target.Requests.ElementAt(request).Text.Split("\r\n");

    private static AttemptStats Run(VirtualTarget target, string scenario, int runs = 2, int warmUp = 0) =>
        target.Run(Config(target, scenario, 1, runs) with { WarmUpNanoseconds = warmUp * 1_000_000L });

    private static TestConfig Config(VirtualTarget target, string scenario, int users, int runs) =>
        Loads.Counted(target.Url, runs, vus: users) with
        {
            Scenario = scenario.Replace("${TARGET}", target.Url, StringComparison.Ordinal),
        };
}

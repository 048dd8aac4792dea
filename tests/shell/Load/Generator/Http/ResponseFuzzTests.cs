using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.Generator.Steps;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http;

/// <summary>No answer can end the load generator or make it wait.</summary>
public sealed class ResponseFuzzTests
{
    private const int Runs = 1500;

    // What one step takes out of a response, the next one sends in every place.
    private const string Steps = """
        { "name": "a", "url": "${c.v0}", "redirects": 2, "headers": { "Cookie": "a=0" },
          "extract": { "r": { "regex": "(?s)(.{0,9})" } } },
        { "name": "b", "url": "${c.v0}?${r}", "redirects": 2, "body": { "r": "${r}" },
          "extract": { "c": { "cookie": "a" }, "h": { "header": "Content-Type" } } },
        { "name": "c", "url": "${c.v0}/${c}", "form": { "h": "${h}" }, "headers": { "X-A": "${c}${r}${h}" },
          "extract": { "j": "$.a[-1].b" }, "check": { "t": { "text": "a" } } },
        { "name": "d", "url": "${c.v0}", "body": { "j": "${j}${c}" }, "auth": { "bearer": "${j}" } }
        """;

    private static readonly string[] Pieces =
    [
        "\0", "\t", " ", "\"", "'", "%", "%2e", "%00", "/", "\\", "..", ".", ":", ";", "=", ",", "@", "?",
        "#", "[", "]", "{", "<", ">", "-", "\u007F", "\u00FF", "\u00C3", "\u00ED\u00A0\u0080", "\\ud800",
        "\u001B$B", "xn--", "99999999999999999999", "0", Cases.Bytes("😀"), Cases.Bytes("ü"),
        Cases.Bytes("\u200D"), Cases.Bytes("\u2100"), Cases.Bytes("\uFFFD"), new string('a', 70),
        new string('[', 300),
    ];

    private static readonly string[] Bodies =
    [
        """{"a":[1,{"b":"x\u00e9"}]}""", Cases.Bytes("""{"a":[{"b":"😀😀"}]}"""), Cases.Bytes("😀😀😀😀😀a"),
        "<!-- a --><meta http-equiv=content-type content='a;charset=sjis'>\u0095\\", "\u00FF\u00FEa\0",
        "<?xml version='1.0' encoding='gb18030'?>\u0081\u0030", "",
    ];

    private static readonly string[] Types =
    [
        "application/json", "text/html", "text/xml", "text/plain; charset=utf-16", "a/b; charset=iso-2022-jp",
        "text/html; charset=\"euc-kr\"", "a/b; charset=utf-7", "a/b; charset=iso-8859-10",
        "a/b; charset=x-iscii-de", "a/b; charset=hz-gb-2312", "a/b; charset=utf-32",
        "a/b; charset=cp037", "a/b; charset=iso-8859-0",
    ];

    private static readonly string[] Cookies =
    [
        "a=1", "a=1", "a=2; Path=/x; Max-Age=10; Secure", "b=3; Expires=Thu, 01 Jan 2099 00:00:00 GMT",
        "a=4; Domain=.0.0.1; Path=/", "__Host-c=5; Secure; Path=/",
    ];

    private int _responses;

    [Fact]
    public async Task No_answer_over_HTTP_1_ends_the_load()
    {
        using var target = new ScriptedTarget(_ =>
        {
            var (rng, status, headers, body) = Next();
            var response = Cases.Respond(status, headers, Encoding.Latin1.GetString(body));
            return IsToDamage(rng, headers)
                ? new ScriptedResponse(Damaged(rng, response.Pieces[0])) { ClosesAfter = TimeSpan.Zero }
                : response;
        });

        await AssertRunsAsync(target.Url, "1.1");
    }

    [Fact]
    public async Task No_answer_over_HTTP_2_ends_the_load()
    {
        using var target = new FrameTarget(stream =>
        {
            var (rng, status, headers, body) = Next();
            var frames = FrameTarget.FramesOf(stream, status, headers, body);
            return IsToDamage(rng, headers) ? (Damaged(rng, frames), true) : (frames, false);
        });

        await AssertRunsAsync(target.Start(), "2");
    }

    // Without a connection, because these lead anywhere.
    [Fact]
    public void Any_Location_gives_a_valid_request_or_an_error()
    {
        var rng = new Rng(3986);
        var own = new Destination(Origin.Of(new Uri("http://a.test/")), "a.test"u8.ToArray());
        string[] locations =
            ["https://u:p@b.test:8443/a/../b?c#d", "//[::1%25lo]:1/", "http://b.test", "../a"];
        for (var i = 0; i < 20_000; i++)
        {
            var location = Encoding.Latin1.GetBytes(Damaged(rng, rng.Pick(locations)));
            if (Redirect.Of(location, isTls: false, "/p/q?r") is not { } redirect) continue;
            Assert.Matches("^/[!-~]*$", redirect.Target);
            if (redirect.Server is null || default(Hop).Toward(redirect.Server, own) is not { } hop) continue;
            Assert.Matches(@"^[-\w.:\[\]]+$", Encoding.ASCII.GetString(hop.To.Host));
        }
    }

    // A damaged Location could lead to another server.
    private static bool IsToDamage(Rng rng, List<string> headers) =>
        !headers.Exists(header => header.StartsWith("Location", StringComparison.Ordinal))
        && rng.Chance(1, 12);

    private static string Damaged(Rng rng, string text)
    {
        for (var left = rng.Between(1, 3); left > 0; left--)
        {
            var at = (int)rng.Below(text.Length + 1);
            var piece = rng.Chance(1, 4) ? $"{(char)rng.Between(14, 255)}" : rng.Pick(Pieces);
            text = rng.Below(8) switch
            {
                0 => text[..at],
                < 4 => text[..at] + piece + text[Math.Min(text.Length, at + piece.Length)..],
                _ => text.Insert(at, piece),
            };
        }

        return text;
    }

    private static byte[] Damaged(Rng rng, byte[] bytes) =>
        Encoding.Latin1.GetBytes(Damaged(rng, Encoding.Latin1.GetString(bytes)));

    private static string Maybe(Rng rng, string text) => rng.Chance(1, 3) ? Damaged(rng, text) : text;

    private static async Task AssertRunsAsync(string url, string version)
    {
        var stats = await Cases.RunAsync(Steps, Enumerable.Repeat<string[]>([$"{url}/x", ""], Runs), version);

        Assert.DoesNotContain(stats.ErrorKinds, kind => kind.Kind == RequestErrors.TimedOut);
        Assert.All(stats.Steps, step => Assert.InRange(step.Requests, 1, long.MaxValue));
        Assert.InRange(stats.Errors, 1, stats.Requests - 1);
    }

    private (Rng Rng, int Status, List<string> Headers, byte[] Body) Next()
    {
        var rng = Rng.Stream(1, "answer", n: (ulong)Interlocked.Increment(ref _responses));
        var headers = new List<string> { $"Content-Type: {Maybe(rng, rng.Pick(Types))}" };
        for (var left = rng.Between(1, 4); left > 0; left--)
            headers.Add($"Set-Cookie: {Maybe(rng, rng.Pick(Cookies))}");
        var body = Encoding.Latin1.GetBytes(Maybe(rng, rng.Pick(Bodies)));
        if (rng.Chance(1, 3))
        {
            var codings = rng.Pick(["gzip", "deflate", "raw", "br", "br, gzip"]);
            body = Packing.Pack(body, codings);
            if (rng.Chance(1, 2)) body = Damaged(rng, body);
            headers.Add(Packing.HeaderOf(rng.Chance(1, 10) ? Damaged(rng, codings) : codings));
        }

        if (!rng.Chance(1, 5)) return (rng, rng.Chance(1, 30) ? 500 : 200, headers, body);
        headers.Add($"Location: /x/y{Damaged(rng, "/a/../b?c=d#e")}");
        return (rng, rng.Pick([301, 302, 303, 307, 308]), headers, body);
    }
}

using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http;

/// <summary>What a step makes of redirects, cookies and bodies.</summary>
public sealed class StepResponseTests
{
    [Theory]
    [InlineData("/", "\"redirects\": 2", 3, "too many redirects")]
    [InlineData("/", "\"redirects\": 2, \"expect\": [200]", 3, "too many redirects")]
    [InlineData("/", "\"redirects\": 0", 2, null)]
    [InlineData("/", "\"redirects\": 1, \"expect\": [302]", 3, null)]
    [InlineData("/", "\"redirects\": 1, \"check\": { \"c\": { \"status\": 302 } }", 3, null)]
    [InlineData("app://done", "\"redirects\": 2", 1, "redirect to a URL that is not http or https")]
    [InlineData("app://done", "\"redirects\": 2, \"expect\": [302]", 2, null)]
    [InlineData("http://", "\"redirects\": 2", 1, "redirect to an invalid URL")]
    [InlineData("", "\"redirects\": 2", 2, null)]
    public void A_redirect_that_cannot_be_followed_ends_the_run_unless_the_step_names_its_status(
        string location, string fields, int requests, string? error)
    {
        var target = new VirtualTarget(_ => Cases.Respond(302, [$"Location: {location}"]));

        Assert.Equal(error, ErrorOf(target, fields));
        Assert.Equal(requests, target.Requests.Count);
    }

    [Theory]
    [InlineData("Content-Encoding: br", "<html>", "the body cannot be unpacked: br is damaged")]
    [InlineData("Content-Encoding: gzip", "\u001F\u008B\b", "the body cannot be unpacked: gzip is cut off")]
    [InlineData("Content-Encoding: br, br, br, br, br, br", "x", "the body is packed too many times")]
    [InlineData("Content-Encoding: gzip", "", null)]
    public void A_damaged_body_fails_also_a_check_that_any_text_passes(
        string header, string body, string? error)
    {
        var target = new VirtualTarget(_ => Cases.Respond(200, [header], body));

        Assert.Equal(error, ErrorOf(target, """ "check": { "c": { "regex": ".*" } } """));
    }

    [Theory]
    [InlineData("utf-8", """{ "a": "Ã©", "b": [{}""", "the JSON body is cut off")]
    [InlineData("utf-8", """{ "a": "Ã©", "b": NaN }""", null)]
    [InlineData("latin1", """{ "a": "Ã©" }""", null)]
    [InlineData("latin1", """{ "a": "é" }""", null)]
    [InlineData("utf-9", """{ "a": "é" }""", "check failed: c (unknown charset: utf-9)")]
    public void JSON_is_read_in_its_charset_and_must_be_whole(
        string charset, string body, string? error)
    {
        var target = new VirtualTarget(
            _ => Cases.Respond(200, [$"Content-Type: application/json; charset={charset}"], body));

        Assert.Equal(
            error, ErrorOf(target, """ "check": { "c": { "json": "$.a", "is": "é" } } """));
    }

    [Fact]
    public void A_cookie_that_a_redirect_sets_is_extracted_and_replaces_the_own_one()
    {
        var target = new VirtualTarget(request => request.Number == 1
            ? Cases.Respond(302, ["Location: /home", "Set-Cookie: sid=1", "Set-Cookie: sid=2"])
            : ScriptedResponse.Ok);

        Assert.Null(ErrorOf(target, """
            "redirects": 1, "headers": { "Cookie": "sid=0; b=1" },
            "extract": { "sid": { "cookie": "sid" } }, "check": { "c": { "cookie": "sid", "is": "2" } }
            """));
        Assert.Equal(
            ["sid=0; b=1", "b=1; sid=2", "sid=2"],
            target.Requests.Select(request => request.Header("Cookie")));
    }

    [Fact]
    public void A_check_looks_at_every_header_of_a_name()
    {
        var target = new VirtualTarget(_ => Cases.Respond(200, ["Vary: Origin", "Vary: Cookie"]));

        Assert.Null(
            ErrorOf(target, """ "check": { "c": { "header": "vary", "is": "Cookie" } } """));
    }

    [Fact]
    public async Task A_body_over_HTTP_2_must_have_the_length_that_it_names()
    {
        using var target = new FrameTarget(
            stream => (FrameTarget.FramesOf(stream, 200, ["Content-Length: 9"], [1, 2]), false));

        var stats = await Cases.RunAsync("""{ "url": "${c.v0}" }""", [[target.Start(), ""]], "2");

        Assert.Contains(stats.ErrorKinds, kind => kind.Kind == "invalid response");
    }

    // Of one run, whose second step is a plain request.
    private static string? ErrorOf(VirtualTarget target, string fields)
    {
        var stats = target.Run(Loads.Counted(target.Url, 1, vus: 1) with
        {
            Scenario = $$"""
                { "steps": [{ "url": "{{target.Url}}", {{fields}} }, { "url": "{{target.Url}}/next" }] }
                """,
        });
        return stats.ErrorKinds.SingleOrDefault()?.Kind;
    }
}

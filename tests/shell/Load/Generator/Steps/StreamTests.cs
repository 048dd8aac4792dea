using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Load.Generator.Queries;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

public sealed class StreamTests
{
    private const string Head =
        "HTTP/1.1 200 OK\r\nContent-Type: text/event-stream; charset=utf-8\r\n"
        + "Transfer-Encoding: chunked\r\n\r\n";

    private const string End = "0\r\n\r\n";

    private static readonly string[] Chunks =
    [
        Chunk(": hello\n\nevent: token\ndata: {\"n\""), Chunk(":1}\n\nevent: token\ndata: {\"n\":2}\n\n"),
        Chunk("event: done\ndata: {\"n\":3}\n\nevent: late\ndata: {\"n\":4}\n\n"),
    ];

    [Theory]
    [InlineData("true", true, "[1,2,3,4]", 1)]
    [InlineData("""{ "events": 2 }""", false, "[1,2]", 2)]
    [InlineData("""{ "until": { "event": "done" } }""", false, "[1,2,3]", 2)]
    [InlineData("""{ "until": { "json": "$.n", "above": 1 } }""", false, "[1,2]", 2)]
    public void A_step_takes_the_events_up_to_its_end(
        string stream, bool serverEnds, string numbers, int connections)
    {
        var target = new VirtualTarget(request => request.Number > 1
            ? ScriptedResponse.Ok
            : new ScriptedResponse([Head, .. Chunks, serverEnds ? End : ""]));

        var stats = Run(target, $$"""
            { "url": "${TARGET}/", "stream": {{stream}},
              "check": { "two": { "event": "token", "count": 2 } },
              "extract": { "all": { "json": "$.n", "match": "all" } } },
            { "url": "${TARGET}/", "body": "${all}" }
            """);

        Assert.Equal(("", connections), (Loads.Errors(stats), target.Connections));
        Assert.Contains("Accept: text/event-stream", target.Requests[0].Text, StringComparison.Ordinal);
        Assert.EndsWith($"\r\n{numbers}", target.Requests[^1].Text, StringComparison.Ordinal);
        Assert.Equal((1, numbers.Count(c => c == ',')), EventTimes(stats));
    }

    [Fact]
    public void The_end_of_its_duration_is_no_timeout_even_without_the_awaited_event()
    {
        var target = new VirtualTarget(_ => new ScriptedResponse(Head + string.Concat(Chunks)));

        var stats = Run(
            target, """{ "url": "${TARGET}/", "stream": { "duration": "1s", "until": "never" } }""");

        Assert.Equal((1, ""), (stats.Requests, Loads.Errors(stats)));
        Assert.Equal((1, 3), EventTimes(stats));
    }

    [Theory]
    [InlineData(Head + End, """{ "events": 5 }""", "the stream ended before event 5")]
    [InlineData(Head + End, """{ "until": "a" }""", "the stream ended before the awaited event")]
    [InlineData("HTTP/1.1 200 OK\r\n\r\n", "true", "the answer's Content-Type is not text/event-stream")]
    [InlineData(
        "HTTP/1.1 200 OK\r\nContent-Encoding: gzip\r\n\r\n", """{ "format": "lines" }""",
        "the stream is compressed; remove the header Accept-Encoding")]
    [InlineData("HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n", """{ "events": 5 }""", "status 503")]
    [InlineData("", """{ "duration": "50ms" }""", "timeout")]
    public void A_stream_that_goes_wrong_is_an_error(string response, string stream, string error)
    {
        var target = new VirtualTarget(_ => new ScriptedResponse(response));

        var stats = Run(target, $$"""{ "url": "${TARGET}/", "stream": {{stream}} }""");

        Assert.Equal($"{error} 1", Loads.Errors(stats));
    }

    [Theory]
    [InlineData("lines", """{ "regex": "^[abc]$", "count": 3 }""")]
    [InlineData("chunks", """{ "text": "a\nb\nc" }""")]
    public void Rules_look_at_each_line_or_at_all_chunks_together(string format, string check)
    {
        var target = new VirtualTarget(
            _ => new ScriptedResponse(Head, Chunk("a\nb"), Chunk("\nc"), End));

        var stats = Run(target, $$"""
            { "url": "${TARGET}/", "stream": { "format": "{{format}}" }, "check": { "a": {{check}} } }
            """);

        Assert.Equal((1, ""), (stats.Requests, Loads.Errors(stats)));
    }

    [Fact]
    public void An_error_page_in_place_of_a_stream_has_no_events()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Status(500, "done"));

        var stats = Run(
            target, """{ "url": "${TARGET}/", "stream": true, "check": { "a": { "event": "done" } } }""");

        Assert.Equal(("status 500 1", 1), (Loads.Errors(stats), stats.Checks[0].Failed));
    }

    [Fact]
    public void A_workflow_does_not_count_as_hung_while_its_last_stream_runs()
    {
        var job = OneStep.Read("stream: { duration: 5m }", []);

        Assert.True(job!.Workflows[0].Timeout > Duration.FromMinutes(5));
    }

    private static string Chunk(string text) => $"{text.Length:x}\r\n{text}\r\n";

    private static (long First, long Between) EventTimes(AttemptStats stats) => (
        stats.Steps[0].Traffic!.Of(Phase.FirstEvent).Count,
        stats.Steps[0].Traffic!.Of(Phase.BetweenEvents).Count);

    private static AttemptStats Run(VirtualTarget target, string steps) => target.RunJob(
        JsonNode.Parse($$"""
            { "name": "a", "workflows": [
              { "name": "a", "kind": "http", "iterations": 1, "vus": 1, "steps": [{{steps}}] }] }
            """)!);
}

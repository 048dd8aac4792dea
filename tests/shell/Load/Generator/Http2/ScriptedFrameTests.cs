using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Http2;
using Hyperscale.Det.Tests.Shell.Load.Generator.Http;
using static Hyperscale.Det.Tests.Shell.Load.Generator.Http2.Frames;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http2;

public sealed class ScriptedFrameTests
{
    private int _seen;

    [Fact]
    public async Task A_refused_stream_is_sent_again_but_only_once()
    {
        using var target = new FrameTarget(stream => Interlocked.Increment(ref _seen) % 4 == 0
            ? (Head(stream, isLast: true), false)
            : (Numbers(FrameType.Reset, stream, Http2Errors.RefusedStream), false));

        var stats = await RunAsync(target, users: 1, runs: 4);

        Assert.Equal((8, 4, "stream refused 2"), (_seen, stats.Requests, Loads.Errors(stats)));
        Assert.Equal((4, 1), (stats.Traffic!.Resent, stats.Traffic.Connections));
    }

    [Fact]
    public async Task A_server_that_ends_connections_after_a_number_of_requests_loses_some_only_once()
    {
        const int Last = 9;
        using var target = new FrameTarget(stream =>
        {
            if (stream > Last) return ([], false);
            Interlocked.Increment(ref _seen);
            var goAway = stream == Last ? Numbers(FrameType.GoAway, 0, Last, 0) : [];
            return ([.. goAway, .. Head(stream, isLast: true)], false);
        });

        var stats = await RunAsync(target, users: 4, runs: 100);

        Assert.Equal((100, 100 - _seen), (stats.Requests, stats.Errors));
        Assert.Matches("^(stream refused: GOAWAY [123])?$", Loads.Errors(stats));
    }

    [Fact]
    public async Task A_closed_connection_fails_what_was_written_and_the_rest_goes_on()
    {
        using var target = new FrameTarget(stream => Interlocked.Increment(ref _seen) == 1
            ? (Head(stream), true)
            : (Head(stream, isLast: true), false));

        var stats = await RunAsync(target, users: 1, runs: 3);

        Assert.Equal((3, 1, 2), (_seen, stats.Errors, stats.Traffic!.Connections));
    }

    [Fact]
    public async Task A_streamed_answer_that_has_enough_events_keeps_its_connection()
    {
        using var target = new FrameTarget(stream => (
            [
                .. Head(stream, ":status: 200|content-type: text/event-stream"),
                .. Of(FrameType.Data, 0, stream, "data: a\n\ndata: b\n\n"u8.ToArray()),
            ],
            false));

        var stats = await RunAsync(target, users: 1, runs: 3, """, "stream": { "events": 2 }""");

        Assert.Equal(("", 3, 1), (Loads.Errors(stats), stats.Requests, stats.Traffic!.Connections));
    }

    private static Task<AttemptStats> RunAsync(FrameTarget target, int users, int runs, string fields = "")
    {
        var url = target.Start();
        return Loads.RunAsync(Loads.Config(url, 20_000, users) with
        {
            Iterations = runs,
            Scenario = $$"""
                { "http": { "version": "2", "streams": {{users}} },
                  "steps": [{ "url": "{{url}}/" {{fields}} }] }
                """,
        });
    }
}

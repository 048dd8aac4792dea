using System.Net;
using System.Net.Sockets;
using System.Text;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Http2;
using Hyperscale.Det.Tests.Shell.Load.Generator.Http;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using static Hyperscale.Det.Tests.Shell.Load.Generator.Http2.Frames;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Connections;

public sealed class ResendTests
{
    private static readonly byte[] Ok = Encoding.ASCII.GetBytes(ScriptedResponse.Ok.Pieces[0]);

    private int _seen;

    [Theory]
    [InlineData("timeout=5, max=100", 4000L, false)]
    [InlineData("max=0,TIMEOUT = \"1\"", 500L, true)]
    [InlineData("timeout=0", 100L, false)]
    [InlineData("timeout=-1, max, 300", null, false)]
    public void Keep_Alive_says_how_long_a_connection_may_idle(string value, long? milliseconds, bool isLast)
    {
        var said = default(KeepAlive).With(Encoding.ASCII.GetBytes(value));

        Assert.Equal((milliseconds * 1_000_000, isLast), (said.IdleMax, said.IsUsedUp));
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(600, 1)]
    public async Task A_connection_that_the_server_is_about_to_close_is_not_used(int seconds, int connections)
    {
        using var target = new ScriptedTarget(
            _ => new($"HTTP/1.1 204 No Content\r\nKeep-Alive: timeout={seconds}\r\n\r\n"));

        var stats = await OneIteration.OfAsync($$"""
            { "steps": [{ "url": "{{target.Url}}", "think": "150ms" }, { "url": "{{target.Url}}" }] }
            """);

        Assert.Equal((2, 0, connections), (stats.Requests, stats.Errors, target.Connections));
    }

    [Theory]
    [InlineData("closes unread", "", 2)]
    [InlineData("says 408 unread", "", 2)]
    [InlineData("closes", "no answer 1", 1)]
    [InlineData("resets", "no answer 1", 1)]
    [NeedsNative]
    public async Task A_request_is_sent_again_only_if_the_server_had_none_of_it(
        string server, string errors, int connections)
    {
        var end = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var run = Loads.RunAsync(Loads.Counted($"http://{listener.LocalEndpoint}/", 2, vus: 1));
        using var first = await listener.AcceptSocketAsync(end);
        await first.ReceiveAsync(new byte[1024], end);
        var isUnread = server.EndsWith("unread", StringComparison.Ordinal);
        // The second request stays on its way.
        if (isUnread) Loss.DropOver(first, Loss.BareSegmentBytes);
        await first.SendAsync(Ok, end);
        if (isUnread) await Loss.UntilSentAsync((IPEndPoint)first.RemoteEndPoint!);
        else await first.ReceiveAsync(new byte[1024], end);
        if (server == "says 408 unread") await first.SendAsync("HTTP/1.1 408 Idle\r\n\r\n"u8.ToArray(), end);
        if (server == "resets") first.Close(0);
        else first.Shutdown(SocketShutdown.Send);
        var accepting = listener.AcceptSocketAsync(end).AsTask();
        using var second = await Task.WhenAny(accepting, run) == accepting ? await accepting : null;
        if (second is not null && await second.ReceiveAsync(new byte[1024], end) > 0) second.Send(Ok);
        var stats = await run;

        Assert.Equal((2, errors), (stats.Requests, Loads.Errors(stats)));
        Assert.Equal(connections, stats.Traffic!.Connections);
    }

    [Fact]
    public async Task A_stream_that_a_GOAWAY_turns_away_is_sent_again_but_only_once()
    {
        using var target = new FrameTarget(stream => Interlocked.Increment(ref _seen) <= 3
            ? (Numbers(FrameType.GoAway, 0, 0, 0), false)
            : (Head(stream, isLast: true), false));

        var stats = await RunAsync(target, runs: 2);

        Assert.Equal((4, 2, "stream refused: GOAWAY 1"), (_seen, stats.Requests, Loads.Errors(stats)));
        Assert.Equal(4, stats.Traffic!.Connections);
    }

    [Fact]
    public async Task A_stream_that_a_leaving_server_refuses_is_sent_again()
    {
        var leaving = Numbers(FrameType.GoAway, 0, int.MaxValue, 0);
        using var target = new FrameTarget(stream => Interlocked.Increment(ref _seen) == 1
            ? ([.. leaving, .. Numbers(FrameType.Reset, stream, Http2Errors.RefusedStream)], false)
            : (Head(stream, isLast: true), false));

        var stats = await RunAsync(target, runs: 1);

        Assert.Equal((2, 1, ""), (_seen, stats.Requests, Loads.Errors(stats)));
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 2)]
    public async Task Streams_that_users_leave_cause_few_resets_on_a_connection(bool isEnded, int connections)
    {
        using var target = new FrameTarget(stream => (
            [
                .. Head(stream, ":status: 200|content-type: text/event-stream"),
                .. Of(FrameType.Data, 0, stream, "data: [DONE]\n\n"u8.ToArray()),
                .. Data(stream, isEnded ? 0 : 1, isEnded),
            ],
            false));

        var stats = await RunAsync(
            target, Http2Session.ResetsMax + 20, """, "stream": { "until": "DONE" }""");

        Assert.Equal(("", connections), (Loads.Errors(stats), stats.Traffic!.Connections));
    }

    private static Task<AttemptStats> RunAsync(FrameTarget target, int runs, string fields = "")
    {
        var url = target.Start();
        return Loads.RunAsync(Loads.Counted(url, runs, vus: 1) with
        {
            Scenario = $$"""{ "http": { "version": "2" }, "steps": [{ "url": "{{url}}/" {{fields}} }] }""",
        });
    }
}

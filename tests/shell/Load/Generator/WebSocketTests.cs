using System.Net.WebSockets;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Load.Generator.WebSockets;
using Hyperscale.Det.Tests.Shell.Load.Generator.Http;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using Hyperscale.Det.Tests.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

/// <summary>Users whose steps open a WebSocket and send messages over it.</summary>
[Slow]
public sealed class WebSocketTests
{
    private static readonly TimeSpan Long = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Every_message_and_every_handshake_is_one_that_the_target_has_counted()
    {
        await using var target = await TargetServer.StartAsync(
            TargetOptions.Default, TestContext.Current.CancellationToken);

        var stats = await RunAsync(target.Url, """
            { "steps": [
                { "name": "open", "webSocket": { "url": "${TARGET}/chat" } },
                { "name": "say", "repeat": 3, "think": "1ms",
                  "webSocket": {
                    "send": { "say": "${vu}/${run}" }, "await": { "json": "$.say", "is": "${vu}/${run}" } } }
              ] }
            """, users: 5, runs: 20);

        Assert.Equal("", Loads.Errors(stats));
        var (open, say) = (stats.Steps[0], stats.Steps[1]);
        Assert.Equal(20, open.Requests);
        Assert.Equal((target.Served, target.Messages), (open.Requests, say.Requests));
        Assert.Equal((open.Requests, say.Requests), (open.Succeeded.Count, say.Succeeded.Count));
        Assert.InRange(say.Succeeded.Min.Nanoseconds, 1000, 100_000_000);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData(""" "send": "hello", """, "no message in time 1")]
    public void A_message_that_comes_with_the_handshake_is_no_answer_to_a_send(string send, string error)
    {
        var target = new VirtualTarget(request => new ScriptedResponse(
            "HTTP/1.1 101 Yes\r\nSec-WebSocket-Accept: "
            + $"{WebSocketKey.AcceptOf(request.Header("Sec-WebSocket-Key")!)}\r\n\r\n\u0081\u0002hi"));

        var stats = target.Run(Loads.Counted(target.Url, 1, vus: 1) with
        {
            Scenario = $$"""
                { "steps": [{ "webSocket": { "url": "{{target.Url}}", {{send}} "await": true } }] }
                """,
        });

        Assert.Equal((1, error), (stats.Requests, Loads.Errors(stats)));
    }

    [Fact]
    public async Task Checks_and_extracts_look_at_the_awaited_message()
    {
        WebSocketTarget? self = null;
        using var target = self = new WebSocketTarget(async socket =>
        {
            while (await self!.ReadAsync(socket) is { } text)
            {
                await WebSocketTarget.SendAsync(socket, """{ "type": "news" }""");
                await WebSocketTarget.SendAsync(socket, $$"""{ "type": "answer", "id": "{{text}}-1" }""");
            }
        });

        var stats = await RunAsync($"ws://127.0.0.1:{target.Port}", """
            { "steps": [
                { "webSocket": { "url": "${TARGET}/a", "subprotocol": "chat.v1", "headers": { "A": "b" },
                                 "send": "first", "await": "answer" },
                  "extract": { "id": "$.id" }, "check": { "fast": { "latency": "5s" } } },
                { "webSocket": { "send": "${id}", "await": { "json": "$.type", "is": "answer" } },
                  "check": { "is mine": { "json": "$.id", "is": "first-1-1" }, "is new": { "text": "old" } },
                  "think": "10ms" }
              ] }
            """);

        await Attempts.UntilAsync(() => target.Log.Count >= 3, "the close frame");
        Assert.Equal(["first", "first-1", "close 1000"], target.Log.Take(3));
        Assert.Contains("\r\nSec-WebSocket-Protocol: chat.v1\r\n", target.Handshakes.First());
        Assert.Contains("\r\nA: b\r\n", target.Handshakes.First());
        Assert.Equal($"check failed: is new {stats.Errors}", Loads.Errors(stats));
        Assert.Equal(stats.Errors, stats.Checks.Single(check => check.Name == "is mine").Passed);
        Assert.Equal(target.Log.Count(text => text.StartsWith('f')), stats.Requests);
    }

    [Theory]
    [InlineData("refuse", "WebSocket refused: status 200")]
    [InlineData("close", "WebSocket closed by the server: 1011")]
    [InlineData("drop", "connection closed")]
    [InlineData("silence", "no message in time")]
    [InlineData("flood", "message too long")]
    [InlineData("noise", "invalid message")]
    public async Task What_goes_wrong_is_counted_by_kind(string what, string error)
    {
        using var plain = new ScriptedTarget(_ => ScriptedResponse.Ok);
        using var target = new WebSocketTarget(async socket =>
        {
            if (what == "drop") return;
            if (what == "close")
                await socket.CloseOutputAsync(WebSocketCloseStatus.InternalServerError, null, default);
            if (what == "flood")
            {
                await socket.SendAsync(
                    new byte[MessageChannel.BytesMax + 1], WebSocketMessageType.Binary, true, default);
            }

            await Task.Delay(Long, TestContext.Current.CancellationToken);
        })
        {
            First = what == "noise" ? [0xFF, 0x00] : [],
        };

        var stats = await RunAsync(what == "refuse" ? plain.Url : $"http://127.0.0.1:{target.Port}", $$"""
            { "steps": [{ "webSocket": { "url": "${TARGET}/", "send": "a", "await": true,
                                         "timeout": "{{(what == "silence" ? 1500 : 20_000)}}ms" },
                          "think": "250ms" }] }
            """);

        Assert.Equal((1, $"{error} 1"), (stats.Requests, Loads.Errors(stats)));
    }

    [Fact]
    public async Task A_message_that_came_before_its_step_is_not_lost()
    {
        using var target = new WebSocketTarget(async socket =>
        {
            await WebSocketTarget.SendAsync(socket, "second");
            await Task.Delay(Long, TestContext.Current.CancellationToken);
        })
        {
            // A frame right behind the response to the handshake.
            First = [0x81, 5, .. "first"u8],
        };

        var stats = await RunAsync($"http://127.0.0.1:{target.Port}", """
            { "steps": [{ "webSocket": { "url": "${TARGET}/" }, "think": "50ms" },
                        { "webSocket": { "await": "first" } },
                        { "webSocket": { "await": "second" }, "think": "50ms" }] }
            """);

        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(3, stats.Requests);
    }

    [Fact]
    public async Task A_thinking_user_answers_pings_and_hears_of_the_end_with_its_next_step()
    {
        using var target = new WebSocketTarget(async socket =>
        {
            // Ends by an exception if pings are not answered.
            await socket.ReceiveAsync(new byte[100], CancellationToken.None);
            await socket.CloseOutputAsync(WebSocketCloseStatus.EndpointUnavailable, null, default);
        })
        {
            PingInterval = TimeSpan.FromMilliseconds(100),
        };

        var stats = await RunAsync($"http://127.0.0.1:{target.Port}", """
            { "steps": [{ "webSocket": { "url": "${TARGET}/" }, "think": "900ms" },
                        { "webSocket": { "send": "bye" }, "think": "1s" },
                        { "webSocket": { "send": "late" }, "think": "1s" }] }
            """);

        Assert.Equal((3, "WebSocket closed by the server: 1001 1"), (stats.Requests, Loads.Errors(stats)));
    }

    [Fact]
    public async Task Long_messages_go_over_a_secured_connection_whole()
    {
        using var certificate = TlsTests.NewCertificate();
        WebSocketTarget? self = null;
        using var target = self = new WebSocketTarget(async socket =>
        {
            while (await self!.ReadAsync(socket) is { } text) await WebSocketTarget.SendAsync(socket, text);
        }, certificate);
        var text = new string('x', 250_000);

        var stats = await RunAsync($"wss://localhost:{target.Port}", $$$"""
            { "http": { "tls": { "unchecked": true } },
              "steps": [{ "webSocket": {
                            "url": "${TARGET}/", "send": ["{{{text}}}", "end"], "await": "end" } },
                        { "webSocket": { "send": "{{{text}}}!", "await": "!" } }] }
            """, runs: 3);

        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(6, stats.Requests);
        Assert.Equal(250_001, target.Log.Max(entry => entry.Length));
        Assert.Equal(
            (3 * stats.Steps[0].Requests) + (250_001 * stats.Steps[1].Requests), stats.BytesReceived);
    }

    [Fact]
    public async Task A_step_that_only_sends_is_a_request_without_a_latency()
    {
        await using var target = await TargetServer.StartAsync(
            TargetOptions.Default, TestContext.Current.CancellationToken);

        var stats = await RunAsync(target.Url, """
            { "steps": [{ "webSocket": { "url": "${TARGET}/" } },
                        { "name": "tell", "webSocket": { "send": ["a", "b"] }, "repeat": 10 }] }
            """, users: 3, runs: 6);

        Assert.Equal("", Loads.Errors(stats));
        var tell = stats.Steps[1];
        Assert.Equal(60, tell.Requests);
        Assert.Equal((0, 2 * tell.Requests), (tell.Succeeded.Count, target.Messages));
    }

    [Fact]
    public async Task A_server_that_does_not_read_stops_its_user()
    {
        using var target = new WebSocketTarget(_ => Task.Delay(Long, TestContext.Current.CancellationToken));

        var stats = await RunAsync($"http://127.0.0.1:{target.Port}", $$$"""
            { "steps": [{ "webSocket": { "url": "${TARGET}/" } },
                        { "webSocket": { "send": "{{{new string('x', 200_000)}}}", "timeout": "300ms" },
                          "repeat": 1000 }] }
            """);

        Assert.Equal("timeout 1", Loads.Errors(stats));
        Assert.InRange(stats.Requests, 2, 100);
    }

    private static Task<AttemptStats> RunAsync(string url, string scenario, int users = 1, int runs = 1) =>
        Loads.RunAsync(Loads.Counted(url, runs, vus: users) with
        {
            Scenario = scenario.Replace("${TARGET}", url.TrimEnd('/'), StringComparison.Ordinal),
        });
}

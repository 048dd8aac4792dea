using System.Text;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

/// <summary>Steps that use a WebSocket.</summary>
public sealed class WebSocketReaderTests
{
    private const string Chat = """
        { "variables": { "room": "7" },
          "http": { "headers": { "X-Tenant": "acme" }, "timeout": "3s", "expect": [200] },
          "steps": [
            { "webSocket": { "url": "wss://chat.test/rooms/${room}", "subprotocol": "chat.v1",
                             "headers": { "Origin": "https://chat.test" } } },
            { "name": "say", "repeat": 2,
              "webSocket": {
                "send": [{ "say": "${vu}" }, "bye"], "await": { "json": "$.from", "is": "${vu}" } },
              "extract": { "id": "$.id" } },
            { "webSocket": { "send": "price" }, "check": { "quick": { "latency": "1s" } } },
            { "webSocket": { "await": "closing", "timeout": "9s" } }
          ] }
        """;

    [Fact]
    public void A_step_opens_a_WebSocket_and_later_ones_use_it()
    {
        var steps = Read(Chat).Steps;

        Assert.Equal(
            ["webSocket /rooms/${room}", "say", "webSocket", "webSocket (2)"],
            steps.Select(step => step.Name));
        var (open, say, price, closing) = (steps[0], steps[1], steps[2], steps[3]);
        Assert.Equal(
            ["X-Tenant: acme", "Origin: https://chat.test", "Sec-WebSocket-Protocol: chat.v1"],
            open.Request.Headers.Select(header => $"{header.Name}: {header.Value.Written}"));
        Assert.True(open.WebSocket is { Opens: true, Sends.Count: 0, Awaits: null });
        Assert.Equal(
            ["""{"say":"${vu}"}""", "bye"], say.WebSocket!.Sends.Select(text => text.Value.Written));
        Assert.IsType<ResponseTest.Value>(say.WebSocket.Awaits);
        Assert.Empty(say.Request.Headers);
        // A check of a step that sends needs a response.
        Assert.Equal("", Assert.IsType<ResponseTest.BodyText>(price.WebSocket!.Awaits).Text.Written);
        Assert.Equal(Duration.FromSeconds(9), closing.Request.Timeout);
        Assert.Equal(Duration.FromSeconds(3), price.Request.Timeout);
    }

    [Fact]
    public void What_is_written_is_read_as_the_same()
    {
        var written = ScenarioText.Of(Read(Chat));

        var again = ScenarioText.Read(written, out var fault);

        Assert.True(again is not null, fault);
        Assert.Equal(Encoding.UTF8.GetString(written), Encoding.UTF8.GetString(ScenarioText.Of(again)));
    }

    [Theory]
    [InlineData("""{ "webSocket": { "send": "a" } }""", "webSocket", "opens no WebSocket, and neither does")]
    [InlineData("""{ "webSocket": { "url": "ftp://h/" } }""", "webSocket.url", "begins with ws:// or wss://")]
    [InlineData("""{ "webSocket": { "url": "ws://h h/" } }""", "webSocket.url", "must be percent-encoded")]
    [InlineData(
        """{ "webSocket": { "url": "ws://h/", "await": 5 } }""", "webSocket.await",
        "is 5; use a string that the message contains")]
    [InlineData("""{ "webSocket": { "url": "ws://h/", "send": 5 } }""", "webSocket.send", "use a string")]
    [InlineData("""{ "webSocket": { "url": "ws://h/", "sent": 5 } }""", "webSocket.sent", "did you mean")]
    [InlineData("""{ "webSocket": { "url": "ws://h/" }, "timeout": "1s" }""", "timeout", "move it there")]
    [InlineData("""{ "webSocket": { "url": "ws://h/" }, "body": "a" }""", "body", "does not belong to")]
    [InlineData(
        """{ "webSocket": { "url": "ws://h/", "headers": { "upgrade": "a" } } }""",
        "webSocket.headers.upgrade", "is set by the client")]
    [InlineData(
        """{ "webSocket": { "url": "ws://h/" }, "check": { "ok": { "status": 101 } } }""", "check.ok.status",
        "is not part of a WebSocket message")]
    [InlineData("""{ "url": "ws://h/" }""", "url", "write it in a step, as { \"webSocket\"")]
    public void A_wrong_field_is_reported_with_its_place(string step, string place, string message)
    {
        var fault = Assert.Single(TestJob.FaultsOf($$"""
            { "name": "a", "workflows": [
              { "name": "w", "kind": "http", "duration": "1s", "vus": 1, "steps": [{{step}}] }] }
            """));

        Assert.Equal($"$.workflows[0].steps[0].{place}", fault.Path);
        Assert.Contains(message, fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_target_of_a_WebSocket_is_that_of_its_handshake()
    {
        var job = TestJob.ReadValid("""
            { "name": "a", "workflows": [{ "name": "w", "kind": "http", "duration": "1s", "vus": 1,
              "steps": [{ "webSocket": { "url": "wss://h/a" } }] }] }
            """);

        Assert.Equal("https://h/a", job.Workflows[0].Http!.Url);
    }

    private static ScenarioSpec Read(string scenario)
    {
        var spec = ScenarioText.Read(Encoding.UTF8.GetBytes(scenario), out var fault);
        Assert.True(spec is not null, fault);
        return spec;
    }
}

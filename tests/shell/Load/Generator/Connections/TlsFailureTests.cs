using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.Generator.WebSockets;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Connections;

public sealed class TlsFailureTests
{
    [Theory]
    [InlineData(true, "485454502f312e31203430300d0a0d0a", TlsErrors.NoTls)]
    [InlineData(false, "485454502f312e31203430300d0a0d0a", TlsErrors.NoTls)]
    [InlineData(true, "15030300020246", TlsErrors.Alert + "'protocol version'")]
    [InlineData(false, "15030300020246", TlsErrors.Alert + "'protocol version'")]
    [InlineData(true, "", TlsErrors.Closed)]
    [InlineData(false, "", TlsErrors.Closed)]
    [NeedsLinux]
    public async Task A_failed_handshake_names_what_the_server_did(bool isDirect, string hex, string error)
    {
        var end = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var config = Loads.Counted($"https://{listener.LocalEndpoint}/", 1, vus: 1);
        var run = Loads.RunAsync(config, _ => { }, tls: Unchecked(isDirect));
        using var socket = await listener.AcceptSocketAsync(end);
        await socket.ReceiveAsync(new byte[16 * 1024], end);
        await socket.SendAsync(Convert.FromHexString(hex), end);
        socket.Shutdown(SocketShutdown.Send);

        Assert.Equal($"{error} 1", Loads.Errors(await run));
    }

    [Fact]
    public async Task A_message_behind_the_handshake_of_a_WebSocket_is_read_from_SslStream()
    {
        using var certificate = TlsTests.NewCertificate();
        using var target = new ScriptedTarget(
            request => new ScriptedResponse(
                "HTTP/1.1 101 Yes\r\nSec-WebSocket-Accept: "
                + WebSocketKey.AcceptOf(request.Text.Split("Key: ")[1].Trim())
                + $"\r\n\r\n\u0081\u007e\u0043\u0000{"welcome".PadLeft(0x4300)}"),
            certificate: certificate);
        var config = Loads.Counted(target.Url, 1, vus: 1) with
        {
            Scenario = $$"""
                { "steps": [{ "webSocket": { "url": "{{target.Url}}", "await": "welcome" } }] }
                """,
        };
        var standIn = new StandIn(null, Unchecked(isDirect: false), at => new(at.Host, at.Port));
        Assert.True(HttpLoad.TryCreate(config, new SystemHost(), out var load, out _, null, standIn));

        using (load) await load.RunAsync(TestContext.Current.CancellationToken);

        Assert.Equal((1, ""), (load.Snapshot().Stats.Requests, Loads.Errors(load.Snapshot().Stats)));
    }

    private static TlsSettings Unchecked(bool isDirect) =>
        new(new TlsSpec(null, null, null, IsUnchecked: true), name => name, isDirect);
}

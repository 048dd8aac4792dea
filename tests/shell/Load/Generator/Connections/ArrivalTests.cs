using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Connections;

public sealed class ArrivalTests
{
    private const int LossMilliseconds = 150;

    [Fact]
    public void Only_bytes_that_may_have_waited_for_a_gap_get_the_coarse_time()
    {
        var check = default(ArrivalCheck);

        Assert.Equal(10, check.ReadableAt(10, SegmentOrder.Kept, now: 20));
        Assert.Equal(38, check.ReadableAt(25, new SegmentOrder(1, 30, 38), now: 40));
        // It was counted before the last read, and its gap was filled after it.
        Assert.Equal(58, check.ReadableAt(39, new SegmentOrder(1, 50, 58), now: 60));
        Assert.Equal(72, check.ReadableAt(72, new SegmentOrder(1, 70, 78), now: 900));
    }

    [Fact]
    public void Checks_are_left_out_only_for_short_waits_on_a_socket_without_gaps()
    {
        var check = default(ArrivalCheck);

        Assert.Equal(30, Enumerable.Range(0, 48).Count(_ => check.Skips(waited: 999_999)));
        Assert.False(check.Skips(waited: 1_000_000));
        check.ReadableAt(1, new SegmentOrder(1, 1, 2), now: 3);
        Assert.False(check.Skips(waited: 1));
    }

    [Theory]
    [InlineData(29, 38)]
    [InlineData(31, 31)]
    public void A_kernel_that_counts_no_gaps_shows_them_by_its_times(long stamp, long readable) =>
        Assert.Equal(readable, default(ArrivalCheck).ReadableAt(stamp, new SegmentOrder(null, 30, 38), 40));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [NeedsNative]
    public async Task The_wait_for_a_lost_segment_of_a_response_or_a_handshake_is_latency(bool isTls)
    {
        using var certificate = isTls ? TlsTests.NewCertificate() : null;
        using var target = new ScriptedTarget(
            _ => ScriptedResponse.Status(200, new string('x', 900)), certificate: certificate);
        using var relay = new TcpListener(IPAddress.Loopback, 0);
        relay.Start();
        var url = $"{(isTls ? "https" : "http")}://{relay.LocalEndpoint}/";
        var run = OneIteration.OfAsync(
            $$"""{ "http": { "tls": { "unchecked": true } }, "steps": [{ "url": "{{url}}" }] }""");

        await RelayAsync(relay, target.Port, TestContext.Current.CancellationToken);
        var stats = await run;

        Assert.Equal((1, 0), (stats.Requests, stats.Errors));
        Assert.InRange(stats.Latency.Max.Milliseconds, LossMilliseconds - 20, 30_000);
    }

    // The server's first bytes go in two segments, and the client's socket drops the first for a while.
    private static async Task RelayAsync(TcpListener relay, int port, CancellationToken end)
    {
        using var client = await relay.AcceptTcpClientAsync(end);
        using var server = new TcpClient("127.0.0.1", port);
        client.NoDelay = true;
        var (near, far, first) = (client.GetStream(), server.GetStream(), new byte[16 * 1024]);
        var asking = near.CopyToAsync(far, end);
        var length = await far.ReadAsync(first, end);
        using var socket = Loss.SocketAt((IPEndPoint)client.Client.RemoteEndPoint!);
        Loss.DropOver(socket, 200);
        await near.WriteAsync(first.AsMemory(0, length - 10), end);
        await near.WriteAsync(first.AsMemory(length - 10, 10), end);
        await Task.Delay(LossMilliseconds, end);
        Loss.DropOver(socket, int.MaxValue);
        await Task.WhenAny(asking, far.CopyToAsync(near, end));
    }
}

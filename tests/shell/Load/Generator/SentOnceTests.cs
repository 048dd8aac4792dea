using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class SentOnceTests
{
    [Theory]
    [InlineData(null, 100)]
    [InlineData(2, null)]
    public void A_request_without_a_response_is_an_error_and_never_sent_again(int? vus, int? rate)
    {
        var target = new VirtualTarget(
            request => request.Number % 3 == 0 ? ScriptedResponse.None : ScriptedResponse.Ok);
        var config = Loads.Counted($"{target.Url}/pay", 12, vus, rate) with { Method = "POST" };
        var stats = target.Run(config);
        Assert.Equal(12, stats.Requests);
        Assert.Equal(target.Requests.Count, stats.Requests);
        Assert.Equal($"no answer {stats.Requests / 3}", Loads.Errors(stats));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_connection_that_the_server_closed_while_it_was_idle_is_replaced_without_an_error(
        bool isTls)
    {
        using var certificate = isTls ? TlsTests.NewCertificate() : null;
        using var target = new ScriptedTarget(
            _ => ScriptedResponse.Ok with { ClosesAfter = TimeSpan.FromMilliseconds(20) },
            certificate: certificate);
        var config = Loads.Counted(target.Url, 5, vus: 1) with
        {
            Scenario = $$"""{ "steps": [{ "url": "{{target.Url}}", "think": "100ms" }] }""",
        };
        // A request that meets the close on its way would be an error.
        var stats = await Loads.RunAsync(
            config, _ => Loads.HoldUntil(() => target.Closed >= target.Responses),
            tls: new TlsSettings(new TlsSpec(null, null, null, IsUnchecked: true), name => name));

        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(5, stats.Requests);
        Assert.Equal(stats.Requests, target.Requests.Count);
        Assert.Equal(stats.Requests, target.Connections);
    }

    [Fact]
    public void A_user_keeps_its_connection()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok);
        var stats = target.Run(Loads.Counted(target.Url, 100, vus: 3));
        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(target.Requests.Count, stats.Requests);
        Assert.Equal(3, target.Connections);
    }

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\nConnection: close\r\n\r\nuntil the end", "")]
    [InlineData("HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok", "")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 20\r\n\r\nok", "connection closed")]
    [InlineData("HTTP/1.1 200 O", "connection closed")]
    [InlineData("220 mail.example.org ESMTP\r\n", "invalid response")]
    public void A_response_counts_when_it_is_whole(string response, string error)
    {
        var target = new VirtualTarget(
            _ => new ScriptedResponse(response) { ClosesAfter = TimeSpan.Zero });
        var stats = target.Run(Loads.Counted(target.Url, 6, rate: 20));
        Assert.Equal(6, stats.Requests);
        Assert.Equal(stats.Requests, target.Requests.Count);
        Assert.Equal(error == "" ? "" : $"{error} {stats.Requests}", Loads.Errors(stats));
    }

    [Fact]
    public void Answers_in_pieces_count_the_bytes_of_their_bodies()
    {
        var target = new VirtualTarget(request => request.Number % 2 == 0
            ? ScriptedResponse.Chunked("hello", new string('x', 100_000))
            : ScriptedResponse.Status(200, new string('y', 5)).Split(7));
        var stats = target.Run(Loads.Counted(target.Url, 5, vus: 1));
        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(5, stats.Requests);
        Assert.Equal((5 * stats.Requests) + (100_000 * (stats.Requests / 2)), stats.BytesReceived);
    }

    [Fact]
    public void A_request_that_a_stop_cuts_off_is_a_request_and_no_error()
    {
        var target = new VirtualTarget(
            _ => ScriptedResponse.Ok with { Delay = TimeSpan.FromSeconds(60) });

        var stats = target.Run([Loads.Config(target.Url, 60_000, vus: 3)], stop: Duration.FromSeconds(1));

        Assert.Equal((3, 0, ""), (stats.Requests, stats.Errors, Loads.Errors(stats)));
    }

    [Fact]
    public async Task A_response_before_the_end_of_a_long_request_counts()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var config = Loads.Counted($"http://{listener.LocalEndpoint}/", 1, vus: 1) with
        {
            Method = "POST",
            Body = new string('x', 20 * 1024 * 1024),
        };
        var run = Loads.RunAsync(config);
        // Reads the first bytes only, and answers when the sender's buffers are full.
        using var socket = await AcceptRequestAsync(listener);
        await Task.Delay(200, TestContext.Current.CancellationToken);
        await socket.SendAsync("HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n"u8.ToArray());
        Assert.Equal("status 413 1", Loads.Errors(await run));
    }

    [Fact]
    public async Task A_request_longer_than_what_the_system_buffers_arrives_whole()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        var config = Loads.Counted(target.Url, 2, vus: 1) with
        {
            Method = "POST",
            Body = new string('x', 3 * 1024 * 1024),
        };
        var stats = await Loads.RunAsync(config);
        Assert.Equal("", Loads.Errors(stats));
        Assert.Equal(2, stats.Requests);
        Assert.All(target.Requests, request => Assert.EndsWith("\r\n\r\n" + config.Body, request.Text));
    }

    private static async Task<Socket> AcceptRequestAsync(TcpListener listener)
    {
        var socket = await listener.AcceptSocketAsync(TestContext.Current.CancellationToken);
        await socket.ReceiveAsync(new byte[1024]);
        return socket;
    }
}

using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class LoadThreadsTests
{
    [Fact]
    public async Task Loops_that_move_between_real_threads_lose_no_request_and_no_connection()
    {
        var cancellation = TestContext.Current.CancellationToken;
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, cancellation);
        var config = Loads.Config(target.Url, 2000, vus: 32);
        Assert.True(HttpLoad.TryCreate(config, new SizedHost(2), out var load, out var fault), fault);
        using var disposed = load;
        var (samples, used) = (0, new HashSet<int>());

        load.Begin();
        var run = load.Threads.RunAsync(() =>
        {
            used.Add(load.Threads.Groups.Count(group => !group.IsEmpty));
            return new(Own: 1, Idle: samples++ % 6 == 0 ? 1 : 0, Others: 1, Busiest: 1);
        });
        while (!run.IsCompleted && load.Snapshot().Stats.Errors == 0) await Task.Yield();
        await run;

        var stats = load.Snapshot().Stats;
        Assert.Superset(new HashSet<int> { 1, 2 }, used);
        Assert.Equal(
            (target.Served, "", 32), (stats.Requests, Loads.Errors(stats), stats.Traffic!.Connections));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(32, 8)]
    public void Processors_limit_the_threads_and_never_change_the_loops(int processors, int threads)
    {
        var config = Loads.Config("http://127.0.0.1:9/", 1000, vus: 400);
        Assert.True(HttpLoad.TryCreate(config, new SizedHost(processors), out var load, out _));
        using var disposed = load;

        Assert.Equal((8, threads), (load.Loops.Count, load.Threads.Groups.Count));
    }

    [Fact]
    public async Task A_response_that_waits_while_its_loop_moves_does_not_time_out()
    {
        const long timeout = 2_000_000_000;
        await Loads.WarmUpAsync();
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var host = new SizedHost(2);
        var config = Loads.Counted($"http://{server.LocalEndpoint}/", runs: 1, vus: 32);
        Assert.True(
            HttpLoad.TryCreate(config with { TimeoutNanoseconds = timeout }, host, out var load, out _));
        using var disposed = load;
        var (first, second) = (load.Threads.Groups[0], load.Threads.Groups[1]);
        load.Begin();
        load.Threads.OnSample(new(Own: 1, Idle: 1, Others: 0, Busiest: 1));
        while (!server.Pending()) second.Wait(second.Prepare()!.Value);
        using var socket = server.AcceptSocket();
        while (socket.Available == 0) second.Wait(second.Prepare()!.Value);

        socket.Send("HTTP/1.1 204 No Content\r\n\r\n"u8);
        for (var late = host.Nanoseconds + (timeout * 5 / 4); host.Nanoseconds < late;) first.Wait(late);
        while (!second.IsEmpty) load.Threads.OnSample(new(Own: 1, Idle: 0, Others: 1, Busiest: 1));
        while (first.Prepare() is { } until) first.Wait(until);

        var stats = load.Snapshot().Stats;
        Assert.Equal((1, ""), (stats.Requests, Loads.Errors(stats)));
    }

    private sealed class SizedHost(int processors) : SystemHost
    {
        public override int Processors => processors;
    }
}

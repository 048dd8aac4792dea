using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Plans;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.WorkloadPipe;
using Hyperscale.Det.Tests.Shell.Targets;

namespace Hyperscale.Det.Tests.Shell.Generator;

public sealed class RatePlanTests
{
    private const long Millisecond = 1_000_000;

    [Fact]
    public void Requests_are_due_evenly_from_the_start_on()
    {
        var times = new ArrivalTimes(RateMillis: 2500, Start: 1000 * Millisecond);
        Assert.Equal([1000, 1400, 1800], new long[] { 0, 1, 2 }.Select(i => times.DueAt(i) / Millisecond));
        Assert.Equal(
            [0, 1, 1, 2, 6],
            new long[] { 999, 1000, 1399, 1400, 3000 }.Select(at => times.CountAt(at * Millisecond)));
    }

    [Fact]
    public void Loops_share_all_without_a_gap()
    {
        for (var all = 0; all < 20; all++)
        {
            var shares = Enumerable.Range(0, 3).Select(index => new LoopShare(index, 3)).ToList();
            var numbers = shares.SelectMany(share =>
                Enumerable.Range(0, (int)share.Of(all)).Select(own => (int)share.NumberOf(own)));
            Assert.Equal(Enumerable.Range(0, all), numbers.Order());
        }
    }

    [Fact]
    public async Task A_delay_of_the_generator_is_lag_and_no_latency()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);
        // The first 200 ms had passed before the loop ran.
        var stats = await RunAsync(target.Url, rate: 100, connections: 100, lateMilliseconds: 200);
        Assert.Equal(40, stats.Requests + stats.Dropped);
        Assert.InRange(stats.Lag.Max.Milliseconds, 150, 1000);
        Assert.InRange(stats.Latency.Quantile(500_000).Milliseconds, 0, 50);
    }

    [Fact]
    public async Task What_is_more_than_a_second_late_is_dropped_and_named()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);
        // The first 2 s had passed before the loop ran.
        var stats = await RunAsync(target.Url, 10, connections: 100, lateMilliseconds: 2000, length: 2400);
        Assert.Equal((24, target.Requests.Count), (stats.Requests + stats.Dropped, stats.Requests));
        Assert.Equal(
            $"not sent: the load generator could not keep the rate {stats.Dropped}", Loads.Errors(stats));
        Assert.InRange(stats.Dropped, 10, 24);
    }

    [Fact]
    public async Task What_is_due_while_every_connection_is_busy_is_dropped_and_named()
    {
        using var target = new ScriptedTarget(
            _ => ScriptedAnswer.Ok with { Delay = TimeSpan.FromMilliseconds(60) });
        var stats = await RunAsync(target.Url, rate: 100, connections: 1, lateMilliseconds: 0);
        Assert.Equal(1, target.Connections);
        Assert.Equal(40, stats.Requests + stats.Dropped);
        Assert.Equal(target.Requests.Count, stats.Requests);
        Assert.InRange(stats.Requests, 1, 7);
        var named = Assert.Single(
            stats.ErrorKinds, kind => kind.Kind == "not sent: all 1 connections were busy");
        Assert.InRange(named.Count, 20, stats.Dropped);
        // A request that waited for the one before it would have taken twice as long. The target's timer may
        // end early.
        Assert.InRange(stats.Latency.Quantile(500_000).Milliseconds, 50, 110);
    }

    private static Task<RunStats> RunAsync(
        string url, int rate, int connections, int lateMilliseconds, int length = 400) =>
        Loads.RunAsync(Loads.Order(url, length, rate: rate), loop =>
        {
            var start = MonotonicClock.Nanoseconds - (lateMilliseconds * Millisecond);
            return new RatePlan(
                loop, new ArrivalTimes(rate * 1000, start), new LoopShare(0, 1), connections,
                RequestErrors.AllBusy(connections), start + (length * Millisecond));
        });
}

using System.Diagnostics;
using Hyperscale.Det.Loads;
using Hyperscale.Det.Results;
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
        await Loads.WarmUpAsync();
        var took = Stopwatch.StartNew();

        // All were due when the loop began, the first one 200 ms before.
        var stats = await RunAsync(target.Url, 100, 100, lateMilliseconds: 200, length: 20_000, runs: 10);
        Assert.Equal(10, stats.Requests);
        // A lag is rounded down by up to an eighth.
        Assert.InRange(stats.Lag.Max.Milliseconds, 170, 1100);
        Assert.InRange(stats.Latency.Max.Milliseconds, 0, took.ElapsedMilliseconds + 1);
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
        await Loads.WarmUpAsync();
        var took = Stopwatch.StartNew();

        var stats = await RunAsync(target.Url, 100, 1, lateMilliseconds: 0, length: 20_000, runs: 7);
        Assert.Equal(1, target.Connections);
        Assert.Equal((7, 7), (target.Requests.Count, stats.Requests));
        Assert.Equal(stats.Dropped, stats.ErrorKinds.Sum(kind => kind.Count));
        var named = Assert.Single(
            stats.ErrorKinds, kind => kind.Kind == "not sent: all 1 connections were busy");
        Assert.InRange(named.Count, 10, took.ElapsedMilliseconds / 10);
        // If a request waited for the one before it, their latencies would overlap. The target's timer may
        // end early, and the histogram rounds.
        Assert.InRange(stats.Latency.Mean.Milliseconds, 50, 1.1 * took.ElapsedMilliseconds / 7);
    }

    private static Task<RunStats> RunAsync(
        string url, int rate, int connections, int lateMilliseconds, int length, int? runs = null) =>
        Loads.RunAsync(
            Loads.Order(url, length, rate: rate) with { MaxVus = connections, Iterations = runs },
            _ =>
            {
                Thread.Sleep(lateMilliseconds);
                lateMilliseconds = 0;
            });
}

using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

/// <summary>A request takes its target's time and a round trip of 2 ms. A new connection takes another one.
/// </summary>
public sealed class LatencyTests
{
    [Fact]
    public void Latencies_of_errors_count_and_are_kept_apart()
    {
        var target = new VirtualTarget(request => request.Number % 5 > 0
            ? ScriptedResponse.Ok
            : ScriptedResponse.Status(504) with { Delay = TimeSpan.FromMilliseconds(300) });

        var stats = target.Run(Loads.Counted(target.Url, 50, vus: 1));

        Assert.Equal((40, 2, 4), Summary(stats.Succeeded));
        Assert.Equal((10, 302, 302), Summary(stats.Failed));
        Assert.Equal((50, 2, 302), Summary(stats.Latency));
    }

    [Fact]
    public void A_timeout_counts_with_the_time_that_its_user_has_waited()
    {
        var target = new VirtualTarget(_ => ScriptedResponse.Ok with { Delay = TimeSpan.FromSeconds(30) });

        var stats = target.Run(Loads.Counted(target.Url, 4, vus: 2));

        Assert.Equal("timeout 4", Loads.Errors(stats));
        Assert.Equal((4, 5000, 5000), Summary(stats.Latency));
    }

    [Fact]
    public void A_rate_meets_all_of_a_pause_of_its_target()
    {
        // The target stands still from request 81, which is due at 400 ms, until 550 ms.
        var target = new VirtualTarget(request => ScriptedResponse.Ok with
        {
            Delay =
                TimeSpan.FromMilliseconds(request.Number is > 80 and < 111 ? 555 - (5 * request.Number) : 0),
        });

        var stats = target.Run(Loads.Counted(target.Url, 200, rate: 200));

        Assert.Equal((200, 30), (stats.Requests, stats.Latency.CountAbove(new(5_000_000))));
    }

    private static (long Count, long Least, long Most) Summary(LatencyHistogram times) =>
        (times.Count, times.Min.Milliseconds, times.Max.Milliseconds);
}

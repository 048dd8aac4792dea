using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Network;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class LoopDelayTests
{
    [Fact]
    public void What_a_connection_and_its_response_wait_for_the_loop_is_lag_and_no_latency()
    {
        // Once while the connection is made, and once while the response is there.
        var target = new VirtualTarget(
            _ => ScriptedResponse.Ok with { Delay = TimeSpan.FromMilliseconds(10) },
            Stall(at: 1, milliseconds: 300), Stall(at: 305, milliseconds: 300));

        // The timeout is shorter than a stall.
        var stats =
            target.Run(Loads.Counted(target.Url, 1, vus: 1) with { TimeoutNanoseconds = 100_000_000 });

        Assert.Equal((1, 0, 14), (stats.Requests, stats.Errors, stats.Latency.Max.Milliseconds));
        // A lag is rounded down by up to an eighth.
        Assert.InRange(stats.Lag.Max.Milliseconds, 255, 300);
    }

    [Fact]
    public void No_answer_that_is_there_times_out_when_one_wait_cannot_tell_all()
    {
        var target = new VirtualTarget(
            _ => ScriptedResponse.Ok with { Delay = TimeSpan.FromMilliseconds(50) },
            Stall(at: 40, milliseconds: 900));
        var config = Loads.Counted(target.Url, 2000, vus: 2000) with { TimeoutNanoseconds = 500_000_000 };

        var stats = target.Run(config);

        Assert.Equal((2000, ""), (stats.Requests, Loads.Errors(stats)));
    }

    [Fact]
    public void A_response_that_ends_with_the_close_is_whole_after_a_stall()
    {
        var response = new ScriptedResponse("HTTP/1.1 200 OK\r\n\r\nok") { ClosesAfter = TimeSpan.Zero };
        var target = new VirtualTarget(
            _ => response with { Delay = TimeSpan.FromMilliseconds(50) }, Stall(at: 40, milliseconds: 900));
        var config = Loads.Counted(target.Url, 3, vus: 3) with { TimeoutNanoseconds = 500_000_000 };

        var stats = target.Run(config);

        Assert.Equal((3, ""), (stats.Requests, Loads.Errors(stats)));
    }

    private static LoadFault Stall(int at, int milliseconds) =>
        new(LoadFaultKind.Stall, Duration.FromMilliseconds(at), Duration.FromMilliseconds(milliseconds));
}

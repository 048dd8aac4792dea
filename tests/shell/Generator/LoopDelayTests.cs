using System.Diagnostics;
using Hyperscale.Det.Tests.Shell.Targets;

namespace Hyperscale.Det.Tests.Shell.Generator;

public sealed class LoopDelayTests
{
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(300);

    [Fact]
    public async Task What_a_connection_and_its_answer_wait_for_the_loop_is_no_latency()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);
        var (all, turns) = (new Stopwatch(), 0);

        var stats = await Loads.RunAsync(Loads.Counted(target.Url, 1, vus: 1), _ =>
        {
            all.Start();
            StandStill(turns++, target);
        });

        Assert.Equal((1, 0), (stats.Requests, stats.Errors));
        // However slow the machine is, neither of the two stalls counts.
        Assert.InRange(stats.Latency.Max.Milliseconds, 0, (all.Elapsed - (1.6 * Stall)).TotalMilliseconds);
        // They count as lag, also where the usual delay of timers does not.
        Assert.InRange(stats.Lag.Max.Milliseconds, 0.7 * Stall.TotalMilliseconds, 30_000);
    }

    // Once while the connection is made, and once while the answer is there.
    private static void StandStill(int turn, ScriptedTarget target)
    {
        if (turn > 1) return;
        Loads.HoldUntil(() => (turn == 0 ? target.Connections : target.Answers) > 0);
        Thread.Sleep(Stall);
    }
}

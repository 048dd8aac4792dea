using System.Diagnostics;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Plans;
using Hyperscale.Det.Tests.Shell.Targets;

namespace Hyperscale.Det.Tests.Shell.Generator;

public sealed class LoopDelayTests
{
    private static readonly TimeSpan Stall = TimeSpan.FromMilliseconds(300);

    [Fact]
    public async Task What_a_connection_and_its_answer_wait_for_the_loop_is_no_latency()
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);
        var all = new Stopwatch();

        var stats = await Loads.RunAsync(Loads.Order(target.Url, 1, vus: 1), loop =>
        {
            all.Start();
            return new StallingPlan(new OncePlan(loop), target);
        });

        Assert.Equal((1, 0), (stats.Requests, stats.Errors));
        // However slow the machine is, neither of the two stalls counts.
        Assert.InRange(stats.Latency.Max.Milliseconds, 0, (all.Elapsed - (1.6 * Stall)).TotalMilliseconds);
    }

    /// <summary>Stands still once while the connection is made, and once while the answer is there.</summary>
    private sealed class StallingPlan(ILoadPlan plan, ScriptedTarget target) : ILoadPlan
    {
        private int _stalls;

        public bool IsOver => plan.IsOver;

        public long Start(long now)
        {
            var next = plan.Start(now);
            var isDue = _stalls switch
            {
                0 => SpinWait.SpinUntil(() => target.Connections > 0, Stall),
                1 => SpinWait.SpinUntil(() => target.Requests.Count > 0, Stall),
                _ => false,
            };
            if (!isDue) return next;
            _stalls++;
            Thread.Sleep(Stall);
            return next;
        }

        public bool MaySend(long now) => plan.MaySend(now);

        public void Free(LoadUser user) => plan.Free(user);

        public void OnSetUp(LoadUser user, long now) => plan.OnSetUp(user, now);

        public void Retire(LoadUser user) => plan.Retire(user);

        public void Delay(LoadUser user, long pause, bool hasMissedSteps = false) => plan.Delay(user, pause);

        public void Refuse(LoadUser user, string limit) => plan.Refuse(user, limit);

        public void Dismiss(LoadUser user, string reason) => plan.Dismiss(user, reason);

        public void Stop() => plan.Stop();
    }
}

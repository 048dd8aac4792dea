using System.Globalization;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;
using Hyperscale.Det.Sim.Load.Servers;
using Hyperscale.Det.Sim.Load.World;

namespace Hyperscale.Det.Tests.Sim.Load;

public sealed class LoadWorldTests
{
    // Ten requests a second, for two seconds.
    private static readonly LoadPlan Steady = LoadPlan.Calm(1, new LoadJob(
        """
        { "name": "steady", "workflows": [{ "name": "w", "kind": "http", "rate": 10, "duration": "2s",
          "http": { "url": "${TARGET}/echo", "headers": { "X-Step": "w" } } }] }
        """,
        new Dictionary<string, string>()));

    [Fact]
    public void A_seed_repeats_its_run_with_and_without_a_trace()
    {
        var hashes = new HashSet<ulong>();
        for (var seed = 1UL; seed <= 3; seed++)
        {
            var hash = LoadWorld.Run(LoadPlan.Draw(seed)).Hash;
            using var trace = new StringWriter(CultureInfo.InvariantCulture);

            Assert.Equal(hash, LoadWorld.Run(LoadPlan.Draw(seed), trace).Hash);
            Assert.Contains("generator 0 ends", trace.ToString(), StringComparison.Ordinal);
            Assert.True(hashes.Add(hash));
        }
    }

    [Fact]
    public void A_calm_world_answers_every_request_after_its_latency_and_a_round_trip()
    {
        var outcome = LoadWorld.Run(Steady);

        Assert.True(outcome.IsLossless);
        Assert.Equal(JobConclusion.Passed, outcome.Report.Conclusion);
        Assert.Equal((20, 20L), (outcome.Log.Count, outcome.Report.Totals.Requests));
        Assert.All(outcome.Log, one => Assert.Equal(22, (one.Answered!.Value - one.Sent).Milliseconds));
    }

    [Fact]
    public void Requests_beyond_the_capacity_wait()
    {
        var outcome = LoadWorld.Run(Steady with { Servers = new ServerPlan { Capacity = 5 } });

        // The last of 20 is served after 3.8 s, and was sent after 1.9 s.
        Assert.Equal(0, outcome.Report.Totals.Errors);
        Assert.InRange(outcome.Report.Totals.Stats.Latency.Max.Milliseconds, 1900, 1930);
    }

    [Fact]
    public void Requests_beyond_the_capacity_of_a_server_that_sheds_load_get_503()
    {
        var outcome = LoadWorld.Run(Steady with { Servers = new() { Capacity = 5, ShedsLoad = true } });

        Assert.Equal([new ErrorCount("status 503", 10)], outcome.Report.Totals.Stats.ErrorKinds);
    }

    [Fact]
    public void A_cancel_stops_the_load()
    {
        var cancel = new LoadFault(LoadFaultKind.Cancel, Duration.FromMilliseconds(450), Duration.Zero);

        var outcome = LoadWorld.Run(Steady with { Faults = [cancel] });

        Assert.Equal(JobConclusion.Cancelled, outcome.Report.Conclusion);
        Assert.Equal(5, outcome.Log.Count);
    }

    [Fact]
    public void A_load_that_outlasts_its_duration_and_timeout_fails_the_run()
    {
        var stall = new LoadFault(LoadFaultKind.Stall, Duration.FromSeconds(1), Duration.FromMinutes(5));

        Assert.Throws<EndlessLoadException>(() => LoadWorld.Run(Steady with { Faults = [stall] }));
    }

    [Fact]
    public void Taking_smaller_plans_ends_in_a_calm_world()
    {
        var plan = LoadPlan.Draw(7);
        for (var steps = 0; steps < 100 && plan.Smaller().FirstOrDefault() is { } smaller; steps++)
            plan = smaller;

        Assert.Empty(plan.Smaller());
        Assert.Empty(plan.Faults);
        Assert.Equal((new NetworkPlan(), new MachinePlan()), (plan.Network, plan.Machines));
    }
}

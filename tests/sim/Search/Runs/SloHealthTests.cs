using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using static Hyperscale.Det.Tests.Sim.Search.Runs.SloWorld;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>The situations that health by latency and the prediction are for (AD-42). Each runs with and
/// without it, and counts the jobs that measure a slow datacenter in place of their target.</summary>
[Slow]
public sealed class SloHealthTests(ITestOutputHelper output)
{
    private static readonly string[] OtherHosts = ["other.test", "third.test"];

    [Fact]
    public void Health_keeps_jobs_on_a_new_target_out_of_a_datacenter_that_is_slow_for_two_others()
    {
        var never = Duration.FromMinutes(24 * 60);

        var with = HarmedBy(SlowForAll(Config));
        var without = HarmedBy(SlowForAll(Config with { Sustained = new(never, never, never) }));

        output.WriteLine($"{with} jobs ran in the slow datacenter; {without} without health by latency");
        Assert.Equal(0, with);
        Assert.Equal(1, without);
    }

    [Fact]
    public void The_prediction_keeps_jobs_off_crowded_hosts_before_any_has_been_slow()
    {
        var off = Config with { Prediction = PredictionConfig.Default with { IsEnabled = false } };

        var (with, without) = (HarmedBy(Crowded(Config)), HarmedBy(Crowded(off)));

        output.WriteLine($"{with} jobs ran on the crowded hosts; {without} without the prediction");
        Assert.Equal(0, with);
        Assert.InRange(without, 1, 60);
    }

    // Jobs in both datacenters give findings for two targets. Two minutes later, others load a third one.
    internal static Plan SlowForAll(SloConfig slo)
    {
        var plan = PlanOf(
            slo, [120, 126, 132], workerCores: 64, managers: 1, LearnsNothing, Slow(0, 140, First, 30));
        var measuring = OtherHosts.Select((host, second) => new PlannedOperation.Submit(
            At(second), Client: 0,
            Job($"both-{second}", [Http(1, 1)]) with { Datacenters = 2, Target = host },
            Watches: false));
        var others = OtherHosts.Select(host => PlannedTarget.Standard with { Host = host });
        return plan with
        {
            Targets = [PlannedTarget.Standard, .. others],
            Operations = [.. measuring, .. plan.Operations],
        };
    }

    // Another team's job takes most of the memory of the first datacenter's host, which slows all on it.
    internal static Plan Crowded(SloConfig slo)
    {
        var plan = PlanOf(
            slo, [.. Enumerable.Range(20, 60)], workerCores: 64, managers: 1, LearnsNothing,
            Slow(15, 80, First, 100));
        var neighbour = Job("neighbour", [.. Enumerable.Repeat(Http(1, 85), 7)]) with
        {
            Only = [First],
            Slo = null,
        };
        return plan with
        {
            Operations = [new PlannedOperation.Submit(At(0), 0, neighbour, false), .. plan.Operations],
        };
    }

    // The datacenter is slow for as long as such jobs come.
    private static int HarmedBy(Plan plan) => DecisionsOf(new World(plan, checkers: AllCheckers.Create()))
        .Count(decision => decision.Request is { Count: 1, Workload.HasSlo: true }
            && decision.Primaries.Single() == First);
}

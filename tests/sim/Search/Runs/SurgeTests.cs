using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using static Hyperscale.Det.Tests.Sim.Search.Runs.SloWorld;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>A surge of jobs that load what they measure, so that it answers slowly for as long as many are
/// there: what routing does about it must not keep it going (AD-42).</summary>
public sealed class SurgeTests
{
    private const int SurgeFrom = 30;
    private const int SurgeUntil = SurgeFrom + 50;

    // Of each of the two datacenters; a job takes one for a second and a little more.
    private const int Cores = 6;

    // Requests a second of the target. Two jobs a second do not make it slow for long, five do.
    private const int Capacity = 21_000;

    // Jobs that wait for cores by the end of the surge.
    private const int BackWithin = 240;

    [Theory(Explicit = true)]
    [InlineData(2)]
    [InlineData(10)]
    public void After_a_surge_goodput_health_and_routing_are_as_before(int times)
    {
        var surge = Enumerable.Range(SurgeFrom, SurgeUntil - SurgeFrom)
            .SelectMany(second => Enumerable.Repeat(second, times - 1));
        int[] seconds = [.. EachSecond(SurgeUntil + BackWithin + 100).Concat(surge).Order()];
        var plan = PlanOf(Config, seconds, Cores, managers: 1, LearnsNothing);
        var target = PlannedTarget.Standard with { RequestsPerSecondMax = Capacity, SaturatedTimes = 300 };
        var world = new World(plan with { Targets = [target] }, AllCheckers.Create());
        var decisions = DecisionsOf(world);

        // The target is slow for all, so no datacenter is to blame.
        Assert.DoesNotContain(decisions, decision => decision.Reason == RoutingReason.Finding);
        var after = decisions[^100..^1];
        Assert.All(after, decision => Assert.Equal(
            (DatacenterHealth.Healthy, DatacenterHealth.Healthy),
            (HealthOf(decision), HealthOf(decision, Second))));
        // Also without a surge, some jobs go around workers that are busy with the job before.
        var direct = after.FindAll(decision => decision.Reason == RoutingReason.Latency);
        Assert.InRange(direct.Count, 85, 99);
        Assert.All(direct, decision => Assert.Equal(direct[0].Primaries, decision.Primaries));
        var jobs = GateOf(world).Ledger.All.OrderBy(job => job.Submitted).ToList();
        Assert.All(jobs, job => Assert.Equal(JobState.Completed, job.State));
        Assert.All(jobs[^(BackWithin + 50)..], job => Assert.True(TimeOf(job) <= SecondLong * 3));
    }
}

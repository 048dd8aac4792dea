using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Targets;
using static Hyperscale.Det.Tests.Sim.Search.Runs.SloWorld;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>Jobs that come one after another to two datacenters that are as far away and as free, while what
/// they load is slow from one of them, or from both (AD-42).</summary>
[Slow]
public sealed class SloTests
{
    // Numbers of jobs: one comes each second.
    private const int SlowFrom = 30;
    private const int SlowUntil = 130;

    // Jobs that are sent before the result of an earlier one is in.
    private const int UnderWayMax = 2;

    [Fact]
    public void Jobs_leave_a_datacenter_that_their_target_answers_slowly_for_half_an_hour()
    {
        const int HalfAnHour = 1800;
        var later = Enumerable.Range(1, 100).Select(i => SlowUntil + (i * 25));
        var decisions = Run([.. EachSecond(SlowUntil), .. later], Slow(SlowFrom, SlowUntil, First, 100));

        Assert.All(decisions[..SlowFrom], decision => Assert.Equal([First], decision.Primaries));
        Assert.All(
            decisions[(SlowFrom + UnderWayMax)..(SlowUntil + (HalfAnHour / 25) - 5)],
            decision => Assert.Equal([Second], decision.Primaries));
        Assert.All(decisions[^20..], decision => Assert.Equal([First], decision.Primaries));
    }

    [Fact]
    public void A_target_that_is_slow_for_everybody_blames_no_datacenter()
    {
        var decisions = Run(
            [.. EachSecond(SlowUntil)], Slow(SlowFrom, SlowUntil, First, 100),
            Slow(SlowFrom, SlowUntil, Second, 100));

        Assert.All(decisions, decision => Assert.Empty(Candidate(decision).Findings));
        Assert.InRange(decisions.Count(decision => decision.Primaries.Single() == Second), 1, UnderWayMax);
    }

    [Fact]
    public void Jobs_without_an_slo_stay_where_their_target_is_only_slow()
    {
        var plan = PlanOf(
            Config, [.. EachSecond(SlowUntil)], workerCores: 64, managers: 1, GateConfig.Default,
            Slow(SlowFrom, SlowUntil, First, 20));
        var decisions = DecisionsOf(new World(plan with
        {
            Operations =
            [
                .. plan.Operations.Select(operation => operation is PlannedOperation.Submit submit
                    ? submit with { Job = submit.Job with { Slo = null } }
                    : operation),
            ],
        }, AllCheckers.Create()));

        Assert.All(decisions, decision => Assert.Equal([First], decision.Primaries));
    }

    [Fact]
    public void The_percentiles_of_64_workers_are_within_a_hundredth_of_the_exact_ranks()
    {
        var workflows = Enumerable.Repeat(Http(1, 3), 64);
        var calm = CalmPlan.Smallest.With(CalmPlan.Host with { InvariantsEvery = 100 });
        var world = new World(calm with
        {
            Topology = new PlanTopology(
                1, 1, [new PlanDatacenter(First, 1, [.. Enumerable.Repeat(1, 64)])], Clients: 1),
            Operations = [new PlannedOperation.Submit(
                FirstJob, Client: 0, Job("wide", [.. workflows]), Watches: false)],
        }, AllCheckers.Create());
        world.Run();

        var gate = (GateNode)world.HostOf("gate-1").Node!;
        var job = Assert.Single(gate.Ledger.All);
        var results = job.Slots[0].Outcome!.Workflows;
        Assert.Equal(64, results.Count);
        var total = AttemptStats.Sum(results.Select(result => result.Outcome.Stats)).Latency;
        var exact = results
            .Select(result => world.Processes.Of(
                new AttemptKey(new SlotKey(job.Id, 0, 1), result.Workflow, 1)))
            .SelectMany(processes => ResponseTimes.Of(0, Assert.Single(processes).Load.Requests))
            .OrderBy(pair => pair.Microseconds).ToList();

        Assert.Equal(exact.Sum(pair => pair.Count), total.Count);
        foreach (var perMillion in new[] { 500_000, 950_000, 990_000 })
        {
            var found = total.Quantile(perMillion).Nanoseconds / 1_000.0;
            // Buckets are 0.4% wide.
            var below = exact.Where(pair => pair.Microseconds < found * 0.996).Sum(pair => pair.Count);
            var upTo = exact.Where(pair => pair.Microseconds <= found * 1.004).Sum(pair => pair.Count);
            var wanted = perMillion / 1e6 * total.Count;
            Assert.InRange(wanted, below - (0.01 * total.Count), upTo + (0.01 * total.Count));
        }
    }

    private static List<RoutingDecision> Run(int[] seconds, params PlannedFault[] faults) =>
        DecisionsOf(WorldOf(Config, seconds, workerCores: 64, managers: 1, GateConfig.Default, faults));
}

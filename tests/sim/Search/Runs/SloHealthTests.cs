using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using static Hyperscale.Det.Tests.Sim.Search.Runs.SloWorld;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>The situations that health by latency and the prediction are for (AD-42). Each runs with and
/// without it, and counts the jobs that measure a slow datacenter in place of their target.</summary>
public sealed class SloHealthTests(ITestOutputHelper output)
{
    private const string OtherHost = "other.test";

    [Fact]
    public void Health_takes_jobs_from_a_preferred_datacenter_that_stays_slow_for_all_targets()
    {
        var never = Duration.FromMinutes(24 * 60);

        var with = HarmedBy(SlowForAll(Config));
        var without = HarmedBy(SlowForAll(Config with { Sustained = new(never, never, never) }));

        output.WriteLine($"{with} jobs ran in the slow datacenter; {without} without health by latency");
        // A datacenter is degraded after three minutes.
        Assert.InRange(without, 39, 40);
        Assert.InRange(with, 30, 33);
    }

    [Fact]
    public void The_prediction_keeps_jobs_off_crowded_hosts_before_any_has_been_slow()
    {
        var off = Config with { Prediction = PredictionConfig.Default with { IsEnabled = false } };

        var (with, without) = (HarmedBy(Crowded(Config)), HarmedBy(Crowded(off)));

        output.WriteLine($"{with} jobs ran on the crowded hosts; {without} without the prediction");
        Assert.Equal(0, with);
        Assert.InRange(without, 2, 60);
    }

    // Jobs in both datacenters give evidence for two targets. All other jobs prefer the slow one.
    internal static Plan SlowForAll(SloConfig slo)
    {
        var seconds = Enumerable.Range(0, 40).Select(i => i * 6).ToList();
        var plan =
            PlanOf(slo, seconds, workerCores: 64, managers: 1, LearnsNothing, Slow(0, 240, First, 100));
        var preferring = plan.Operations.Cast<PlannedOperation.Submit>()
            .Select(submit => submit with { Job = submit.Job with { Preferred = [First] } });
        var measuring = seconds.Take(2).Select(second => new PlannedOperation.Submit(
            At(second), Client: 0,
            Job($"both-{second}", [Http(1, 1)]) with
            {
                Datacenters = 2,
                Target = second == 0 ? OtherHost : PlannedTarget.StandardHost,
            },
            Watches: false));
        return plan with
        {
            Targets = [PlannedTarget.Standard, PlannedTarget.Standard with { Host = OtherHost }],
            Operations = [.. preferring.Concat(measuring).OrderBy(operation => operation.At)],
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

    private static int HarmedBy(Plan plan)
    {
        var spells = plan.Faults.OfType<PlannedFault.SlowTarget>().ToList();
        return DecisionsOf(new World(plan, checkers: AllCheckers.Create())).Count(decision =>
            decision.Request is { Count: 1, HasSlo: true } && decision.Primaries.Single() == First
            && spells.Exists(spell =>
                decision.At >= Instant.Zero + spell.At && decision.At < Instant.Zero + spell.Until));
    }
}

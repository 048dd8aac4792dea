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

    [Fact(Explicit = true)]
    public void Health_keeps_jobs_away_from_a_datacenter_that_is_slow_again_and_again()
    {
        var never = Duration.FromMinutes(24 * 60);
        PlannedFault[] spells =
            [.. Enumerable.Range(0, 6).Select(i => Slow(30 + (i * 130), 120 + (i * 130), First, 100))];

        var with = HarmedBy(Flapping(Config, spells));
        var without = HarmedBy(Flapping(Config with { Sustained = new(never, never, never) }, spells));

        output.WriteLine($"{with} jobs ran in the slow datacenter; {without} without health by latency");
        Assert.InRange(with, 0, without / 3);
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

    // Jobs in both datacenters keep measuring two targets, so each spell and each end of one is seen.
    private static Plan Flapping(SloConfig slo, PlannedFault[] spells)
    {
        var seconds = Enumerable.Range(0, 400).Select(i => i * 2).ToList();
        var plan = PlanOf(slo, seconds, workerCores: 64, managers: 1, LearnsNothing, spells);
        var measuring = seconds.Where(second => second % 4 == 0).Select(second => new PlannedOperation.Submit(
            At(second), Client: 0,
            Job($"both-{second}", [Http(1, 1)]) with
            {
                Datacenters = 2,
                Target = second % 8 == 0 ? OtherHost : PlannedTarget.StandardHost,
            },
            Watches: false));
        return plan with
        {
            Targets = [PlannedTarget.Standard, PlannedTarget.Standard with { Host = OtherHost }],
            Operations = [.. plan.Operations.Concat(measuring).OrderBy(operation => operation.At)],
        };
    }

    // Another team's job takes most of the memory of the first datacenter's host, which slows all on it.
    private static Plan Crowded(SloConfig slo)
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

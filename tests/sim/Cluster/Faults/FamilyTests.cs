using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Shrinking;
using static Hyperscale.Det.Tests.Sim.Cluster.Faults.FaultWorld;

namespace Hyperscale.Det.Tests.Sim.Cluster.Faults;

[Slow]
public sealed class FamilyTests
{
    private static readonly Profile Small = Profile.Smoke with
    {
        GatesMin = 3,
        DatacentersMax = 1,
        WorkersMin = 2,
        JobsMax = 3,
        FaultsEnd = Second * 15,
        Families = [],
    };

    public static TheoryData<FaultFamily> Families =>
        [.. Enum.GetValues<FaultFamily>().Except(Profile.Smoke.Families)];

    [Theory]
    [MemberData(nameof(Families))]
    public void A_family_alone_fires_and_breaks_no_rule(FaultFamily family)
    {
        var profile = Small with { AlwaysOn = [family], HasFiles = family == FaultFamily.ReadError };
        if (family == FaultFamily.TightLimits) profile = profile with { JobsMin = 10, JobsMax = 10 };

        var result = Plans(profile, 40).Where(plan => plan.Topology.LedgerGroups <= 4)
            .Select(plan => PlanRunner.Run(plan))
            .FirstOrDefault(run => run.Failure is not null || run.Coverage.Count(family) > 0);

        Assert.NotNull(result);
        Assert.Null(result.Failure?.Message);
    }

    [Theory]
    [MemberData(nameof(Families))]
    public void The_shrinker_keeps_the_family_that_matters_and_nothing_of_the_others(FaultFamily family)
    {
        var all = Small with { AlwaysOn = Enum.GetValues<FaultFamily>() };
        bool Fails(Plan plan) => (plan.Options.Gate.LiveJobsMax < 10 && family == FaultFamily.TightLimits)
            || plan.Faults.Any(fault => fault.Family == family)
            || plan.Operations.Any(operation => operation.PartOf == family);
        RunResult Run(Plan plan) => new(
            plan, Fails(plan) ? new RunFailure("rule", "", "") : null, 0, 0, plan.FaultsEnd,
            new CoverageBoard(), RunFigures.None);

        var shrunk = new PlanShrinker(TimeSpan.MaxValue, Run).Shrink(Plans(all, 40).First(Fails))!;

        Assert.Equal([family], shrunk.Plan.Options.Families);
        // A cancellation needs its job.
        Assert.InRange(shrunk.Items, 0, 2);
        Assert.Equal(family == FaultFamily.TightLimits, shrunk.Plan.Options.Gate.LiveJobsMax < 10);
    }

    [Fact]
    public void Each_family_is_on_in_about_half_of_the_harsh_seeds()
    {
        var plans = Plans(Profile.Harsh, 200).ToList();

        Assert.All(Profile.Harsh.Families, family =>
            Assert.InRange(plans.Count(plan => plan.Options.Has(family)), 70, 130));
        Assert.DoesNotContain(plans, plan => plan.Options.Has(FaultFamily.QuorumLoss));
    }

    [Fact]
    public void A_harsh_plan_runs_from_its_file_as_from_its_seed()
    {
        var plan = PlanGenerator.Generate(1, Small with { AlwaysOn = Profile.Harsh.Families });

        var first = PlanRunner.Run(plan);
        var second = PlanRunner.Run(PlanFile.Read(PlanFile.Write(plan), out _)!);

        Assert.Null(first.Failure?.Message);
        Assert.Equal(first.Hash, second.Hash);
    }

    [Fact]
    public void A_fault_with_impossible_values_is_refused()
    {
        var narrow = new PlannedFault.NarrowPath(Second, Second * 2, [Gate], [Manager], BytesPerSecond: 0);
        var backwards = new PlannedFault.ReadError(Second * 2, Second, Gate);

        Assert.Equal("faults[0].bytesPerSecond: at least 1 is needed", PlanCheck.Fault(PlanOf(narrow)));
        Assert.Equal("faults[0].until: must be after at", PlanCheck.Fault(PlanOf(backwards)));
    }

    private static IEnumerable<Plan> Plans(Profile profile, int count) =>
        Enumerable.Range(1, count).Select(seed => PlanGenerator.Generate((ulong)seed, profile));
}

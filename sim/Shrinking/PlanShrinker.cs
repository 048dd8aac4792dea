using System.Diagnostics;
using Hyperscale.Det.Sim.Plans;
using Hyperscale.Det.Sim.Runs;

namespace Hyperscale.Det.Sim.Shrinking;

/// <summary>Makes a failing plan smaller while the same rule stays broken.</summary>
/// <param name="run">Runs a plan.</param>
/// <param name="within">When this time is over, the smallest plan so far is the result.</param>
public sealed class PlanShrinker(Func<Plan, RunResult> run, TimeSpan within)
{
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private ShrunkPlan? _smallest;

    /// <summary>Plans that were run after the first.</summary>
    public int Runs { get; private set; }

    private Plan Smallest => _smallest!.Plan;

    /// <summary>The smallest plan that was found; null if the plan breaks no rule.</summary>
    public ShrunkPlan? Shrink(Plan plan)
    {
        if (run(plan) is not { Failure: { } failure } first) return null;
        _smallest = new ShrunkPlan(plan, failure);
        // What comes after the failure cannot have caused it.
        StillFails(PlanParts.Until(plan, first.Simulated));
        DropFamilies();
        int before;
        do
        {
            before = SizeOf(Smallest);
            DropFaults();
            DropOperations();
            DropNodes();
            SimplifyJobs();
        }
        while (SizeOf(Smallest) < before);

        ShortenDelays();
        return _smallest;
    }

    private void DropFamilies()
    {
        var plan = Smallest;
        var all = plan.Options.Families;
        ListReduction.Reduce(all, kept => StillFails(all.Except(kept).Aggregate(plan, PlanParts.Without)));
    }

    private void DropFaults()
    {
        var plan = Smallest;
        ListReduction.Reduce(plan.Faults, faults => StillFails(plan with { Faults = faults }));
    }

    private void DropOperations()
    {
        var plan = Smallest;
        ListReduction.Reduce(plan.Operations, kept => StillFails(PlanParts.WithOperations(plan, kept)));
    }

    private void DropNodes()
    {
        while (PlanParts.SmallerThan(Smallest.Topology)
            .Any(topology => StillFails(PlanParts.With(Smallest, topology))))
        {
            // With fewer nodes, one more may be superfluous.
        }
    }

    private void SimplifyJobs()
    {
        for (var i = 0; i < Smallest.Operations.Count; i++)
        {
            while (Smallest.Operations[i] is PlannedOperation.Submit submit
                && PlanParts.SimplerThan(submit).Any(simpler =>
                    StillFails(Smallest with { Operations = Replaced(Smallest.Operations, i, simpler) })))
            {
                // A simpler job may have a part less again.
            }
        }
    }

    private void ShortenDelays()
    {
        var plan = Smallest;
        ListReduction.Reduce(plan.Overrides, kept => StillFails(plan with { Overrides = kept }));
        for (var i = 0; i < plan.Faults.Count; i++)
        {
            while (FaultLengths.Halved(Smallest.Faults[i]) is var shorter && shorter != Smallest.Faults[i])
                if (!StillFails(Smallest with { Faults = Replaced(Smallest.Faults, i, shorter) })) break;
        }
    }

    private bool StillFails(Plan? candidate)
    {
        if (_clock.Elapsed > within) return false;
        if (candidate is null || PlanCheck.Fault(candidate) is not null) return false;
        Runs++;
        if (run(candidate).Failure is not { } found) return false;
        if (found.Checker != _smallest!.Failure.Checker) return false;
        _smallest = new ShrunkPlan(candidate, found);
        return true;
    }

    private static List<T> Replaced<T>(IReadOnlyList<T> list, int index, T item) =>
        new(list) { [index] = item };

    private static int SizeOf(Plan plan) => PlanParts.CountOf(plan) + WorldNames.Of(plan.Topology).Count();
}

/// <summary>A small plan and the rule that it breaks.</summary>
public sealed record ShrunkPlan(Plan Plan, RunFailure Failure)
{
    /// <summary>Faults, operations and overrides.</summary>
    public int Items => PlanParts.CountOf(Plan);
}

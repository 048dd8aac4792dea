using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Search.Shrinking;

/// <summary>Makes a failing plan smaller while the same rule stays broken.</summary>
/// <remarks>Large parts go first, because each one makes all later runs faster.</remarks>
/// <param name="within">When this time is over, the smallest plan so far is the result.</param>
/// <param name="run">Runs a plan instead of the simulator.</param>
public sealed class PlanShrinker(TimeSpan within, Func<Plan, RunResult>? run = null)
{
    /// <summary>A person can read a plan of this many faults and operations.</summary>
    public const int ReadableItemsMax = 15;

    // The search ends after so many random cuts in a row that lose the failure.
    private const int MissesMax = 1000;

    // A smaller plan may fail this much later.
    private static readonly Duration LaterMax = Duration.FromSeconds(15);

    // Not cut out, because the cluster forms in it.
    private static readonly Duration Beginning = Duration.FromSeconds(2);

    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private ShrunkPlan? _smallest;
    private Duration _failsAt;

    /// <summary>Plans that were run after the first.</summary>
    public int Runs { get; private set; }

    private Plan Smallest => _smallest!.Plan;

    private bool HasTime => _clock.Elapsed <= within;

    /// <summary>The smallest plan that was found; null if the plan breaks no rule.</summary>
    public ShrunkPlan? Shrink(Plan plan)
    {
        if (Run(plan, Instant.Never) is not { Failure: not null } first) return null;
        Keep(first);
        DropAroundNamedJobs();
        DropTime(parts: 2);
        DropNodes(PlanParts.MuchSmallerThan);
        DropItems(partsMax: 2);
        DropTime(parts: 4);
        DropAroundNamedJobs();
        DropAtRandom();
        int before;
        do
        {
            before = SizeOf(Smallest);
            DropItems(int.MaxValue);
            DropNodes(PlanParts.SmallerThan);
            DropTime(parts: 4);
            SimplifyJobs();
        }
        while (SizeOf(Smallest) < before);

        ShortenDelays();
        return _smallest;
    }

    /// <summary>A job that waits needs the few jobs before it, all at once. Halves and random cuts nearly
    /// always take one of those away. So this keeps the jobs that the failure names, and ever more of the
    /// jobs just before them.</summary>
    private void DropAroundNamedJobs()
    {
        var (plan, message) = (Smallest, _smallest!.Failure.Message);
        var submits =
            plan.Operations.OfType<PlannedOperation.Submit>().OrderByDescending(one => one.At).ToList();
        var named = submits.FindAll(one => message.Contains($"({one.Job.Name})", StringComparison.Ordinal));
        if (named.Count == 0) return;
        var before = submits.FindAll(one => one.At <= named[0].At && !named.Contains(one));
        // A job that runs for long may be in the way, however early it came.
        var longest = before.OrderByDescending(one => one.Job.Workflows.Max(work => work.Duration)).Take(2);
        // Without faults, the rules about waits hold from the start, so runs are much shorter.
        Plan[] worlds = [plan.Options.Families.Aggregate(plan, PlanParts.Without), plan];
        for (var count = 0; count <= before.Count; count += 1 + (count / 2))
        {
            var kept = named.Concat(before.Take(count)).Concat(count > 0 ? longest : []).ToList();
            foreach (var world in worlds.DistinctBy(one => one.Faults.Count))
            {
                var some = PlanParts.WithOperations(plan, [.. plan.Operations.Where(kept.Contains)]);
                if (StillFails(world with { Operations = some.Operations })) return;
            }
        }
    }

    private void DropTime(int parts)
    {
        var length = (Duration.Shorter(_failsAt, Smallest.FaultsEnd) - Beginning) / parts;
        for (var part = parts - 1; part >= 0 && length > Beginning; part--)
        {
            var from = Beginning + (length * part);
            StillFails(PlanTimes.Without(Smallest, from, from + length));
        }

        DropLate();
    }

    // What comes after the failure cannot have caused it.
    private void DropLate()
    {
        var early = PlanParts.Until(Smallest, _failsAt);
        if (PlanParts.CountOf(early) < PlanParts.CountOf(Smallest)) StillFails(early);
    }

    private void DropItems(int partsMax)
    {
        var plan = Smallest;
        var all = plan.Options.Families;
        ListReduction.Reduce(
            all, kept => StillFails(all.Except(kept).Aggregate(plan, PlanParts.Without)), partsMax);
        plan = Smallest;
        ListReduction.Reduce(plan.Faults, kept => StillFails(plan with { Faults = kept }), partsMax);
        plan = Smallest;
        ListReduction.Reduce(
            plan.Operations, kept => StillFails(PlanParts.WithOperations(plan, kept)), partsMax);
    }

    private void DropAtRandom()
    {
        var cuts = new RandomCuts(Smallest.Seed);
        while (_smallest!.Items > ReadableItemsMax && cuts.Misses < MissesMax && HasTime)
            if (cuts.Try(Smallest, StillFails)) DropLate();
    }

    private void DropNodes(Func<PlanTopology, IEnumerable<PlanTopology>> smallerThan)
    {
        var needed = 0;
        while (smallerThan(Smallest.Topology).ElementAtOrDefault(needed) is { } topology)
            if (!StillFails(PlanParts.With(Smallest, topology))) needed++;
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
            while (PlanTimes.Halved(Smallest.Faults[i]) is var shorter && shorter != Smallest.Faults[i])
                if (!StillFails(Smallest with { Faults = Replaced(Smallest.Faults, i, shorter) })) break;
        }
    }

    private bool StillFails(Plan? candidate)
    {
        if (!HasTime || candidate is null || PlanCheck.Fault(candidate) is not null) return false;
        Runs++;
        var result = Run(candidate, Instant.Zero + _failsAt + LaterMax);
        if (result.Failure is not { } found || found.Checker != _smallest!.Failure.Checker) return false;
        Keep(result);
        return true;
    }

    private void Keep(RunResult failed)
    {
        var met = Enum.GetValues<Probe>().Where(probe => failed.Coverage.Count(probe) > 0);
        _smallest = new ShrunkPlan(failed.Plan, failed.Failure!) { Situations = [.. met] };
        _failsAt = failed.Simulated;
    }

    private RunResult Run(Plan plan, Instant giveUpAt) =>
        run?.Invoke(plan) ?? PlanRunner.Run(plan, giveUpAt: giveUpAt);

    private static List<T> Replaced<T>(IReadOnlyList<T> list, int index, T item) =>
        new(list) { [index] = item };

    private static int SizeOf(Plan plan) => PlanParts.CountOf(plan) + WorldNames.Of(plan.Topology).Count();
}

/// <summary>A small plan and the rule that it breaks.</summary>
public sealed record ShrunkPlan(Plan Plan, RunFailure Failure)
{
    /// <summary>What its run meets before it fails.</summary>
    public IReadOnlyList<Probe> Situations { get; init; } = [];

    /// <summary>Faults, operations and overrides.</summary>
    public int Items => PlanParts.CountOf(Plan);
}

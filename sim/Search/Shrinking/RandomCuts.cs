using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Search.Shrinking;

/// <summary>Removes random parts of a plan, and learns which faults and operations to keep.</summary>
/// <remarks>Any cut shifts the timing of a run, so a race often vanishes although its causes are still there.
/// Delta debugging then keeps that part and tries ever smaller ones. Here a lost failure only makes the
/// removed items more likely to be needed.</remarks>
internal sealed class RandomCuts(ulong seed)
{
    // Guesses: how many items a failure needs, and how often it comes again if all of them are there.
    private const double Causes = 5;
    private const double Recurrence = 0.5;

    // The probability that an item is needed. Its time identifies it.
    private readonly Dictionary<Duration, double> _need = [];
    private readonly Rng _rng = Rng.Stream(seed, "cuts");

    /// <summary>How many cuts in a row lost the failure.</summary>
    public int Misses { get; private set; }

    /// <summary>Tries one cut; whether the rest still fails.</summary>
    public bool Try(Plan plan, Func<Plan?, bool> fails)
    {
        var topologies = PlanParts.SmallerThan(plan.Topology).ToList();
        var families = plan.Options.Families;
        var isHit = _rng.Below(8) switch
        {
            0 when topologies.Count > 0 => fails(PlanParts.With(plan, _rng.Pick(topologies))),
            1 when families.Count > 0 => fails(PlanParts.Without(plan, _rng.Pick(families))),
            _ => TryItems(plan, fails),
        };
        Misses = isHit ? 0 : Misses + 1;
        return isHit;
    }

    private bool TryItems(Plan plan, Func<Plan?, bool> fails)
    {
        var items = plan.Faults.Select(one => one.At).Union(plan.Operations.Select(one => one.At)).ToList();
        foreach (var item in items) _need.TryAdd(item, 1);
        // After many misses, all items would seem needed.
        var scale = Causes / items.Sum(item => _need[item]);
        foreach (var item in items) _need[item] = Math.Min(0.9, _need[item] * scale);

        var cut = new HashSet<Duration>();
        var harmless = 1.0;
        var drawn = items.Select(item => (Item: item, Key: _need[item] * _rng.Between(50, 100))).ToList();
        foreach (var (item, _) in drawn.OrderBy(one => one.Key))
        {
            // The cut grows while the expected number of removed items does.
            if ((cut.Count + 1) * (1 - _need[item]) <= cut.Count) break;
            cut.Add(item);
            harmless *= 1 - _need[item];
        }

        var rest = PlanParts.WithOperations(plan, [.. plan.Operations.Where(one => !cut.Contains(one.At))]);
        rest = rest with { Faults = [.. plan.Faults.Where(one => !cut.Contains(one.At))] };
        if (cut.Count > 0 && fails(rest)) return true;
        foreach (var item in cut) _need[item] /= 1 - (harmless * Recurrence);
        return false;
    }
}

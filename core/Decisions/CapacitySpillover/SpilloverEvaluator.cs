using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>A datacenter that spillover considers.</summary>
/// <param name="Capacity">Its estimated wait is for the job.</param>
/// <param name="RttMs">Predicted round trip from the gate.</param>
public readonly record struct SpilloverCandidate(DatacenterCapacity Capacity, double RttMs);

/// <summary>Decides whether a job leaves its primary for a shorter wait.</summary>
public static class SpilloverEvaluator
{
    /// <param name="candidates">The other datacenters that the job may use, in any order.</param>
    public static SpilloverDecision Evaluate(
        CapacityConfig config, in SpilloverCandidate primary, ReadOnlySpan<SpilloverCandidate> candidates)
    {
        var home = primary.Capacity;
        if (!config.IsSpilloverEnabled) return Stay(SpilloverReason.Disabled, home);
        if (!home.IsFresh) return Stay(SpilloverReason.CapacityStale, home);
        if (home.HasCores) return Stay(SpilloverReason.PrimaryHasCapacity, home);
        if (home.EstimatedWait <= config.MaxWait) return Stay(SpilloverReason.PrimaryWaitAcceptable, home);

        var best = Best(config, primary, candidates, out var wait);
        if (best < 0) return Stay(SpilloverReason.NoSpilloverWithCapacity, home);
        ref readonly var found = ref candidates[best];
        Invariant.Holds(found.Capacity.IsFresh);
        Invariant.Holds(found.Capacity.Health <= home.Health);
        Invariant.Holds(!(wait > home.EstimatedWait));
        var isEnough = Saved(home.EstimatedWait, wait) >= config.MinImprovementRatio;
        return new SpilloverDecision(
            isEnough,
            isEnough ? SpilloverReason.ImprovesWaitTime : SpilloverReason.ImprovementInsufficient,
            home.Datacenter,
            found.Capacity.Datacenter,
            home.EstimatedWait,
            wait,
            found.RttMs - primary.RttMs);
    }

    /// <summary>The candidate with the shortest wait, then the shortest round trip, then the first name; -1
    /// if none qualifies.</summary>
    private static int Best(
        CapacityConfig config,
        in SpilloverCandidate primary,
        ReadOnlySpan<SpilloverCandidate> candidates,
        out Duration bestWait)
    {
        var home = primary.Capacity;
        var longest = home.EstimatedWait is { } wait ? wait / 2 : CapacityLimits.WaitMax;
        var best = -1;
        var bestPenalty = 0.0;
        bestWait = Duration.Zero;
        for (var i = 0; i < candidates.Length; i++)
        {
            ref readonly var candidate = ref candidates[i];
            var there = candidate.Capacity;
            if (!there.IsFresh || there.Health > home.Health) continue;
            var penalty = candidate.RttMs - primary.RttMs;
            if (penalty > config.MaxLatencyPenaltyMs) continue;
            if (there.EstimatedWait is not { } its || its > longest) continue;
            if (best >= 0 && !IsBetter(its, penalty, there, bestWait, bestPenalty, candidates[best].Capacity))
                continue;
            (best, bestWait, bestPenalty) = (i, its, penalty);
        }

        return best;
    }

    private static bool IsBetter(
        Duration wait,
        double penalty,
        DatacenterCapacity there,
        Duration bestWait,
        double bestPenalty,
        DatacenterCapacity best)
    {
        if (wait != bestWait) return wait < bestWait;
        if (penalty < bestPenalty) return true;
        return !(penalty > bestPenalty) && string.CompareOrdinal(there.Datacenter, best.Datacenter) < 0;
    }

    /// <summary>The share of the wait that is saved; all of it if the wait would never end.</summary>
    private static double Saved(Duration? wait, Duration instead) =>
        wait is { Nanoseconds: > 0 } whole
            ? (double)(whole.Nanoseconds - instead.Nanoseconds) / whole.Nanoseconds
            : 1;

    private static SpilloverDecision Stay(SpilloverReason reason, DatacenterCapacity home) =>
        new(false, reason, home.Datacenter, null, home.EstimatedWait, null, 0);
}

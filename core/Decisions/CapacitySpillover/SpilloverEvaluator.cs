using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>A datacenter that spillover considers.</summary>
/// <param name="Capacity">Its estimated wait is for the job.</param>
/// <param name="RttMs">Predicted round trip from the gate.</param>
public readonly record struct SpilloverCandidate(DatacenterCapacity Capacity, double RttMs);

/// <summary>Decides whether a job leaves its preferred datacenter for a shorter wait.</summary>
public static class SpilloverEvaluator
{
    /// <param name="candidates">The other datacenters that the job may use, best first.</param>
    public static SpilloverDecision Evaluate(
        CapacityConfig config, in SpilloverCandidate primary, ReadOnlySpan<SpilloverCandidate> candidates)
    {
        var home = primary.Capacity;
        if (!config.IsSpilloverEnabled) return Stay(SpilloverReason.Disabled, home);
        if (!home.IsFresh) return Stay(SpilloverReason.CapacityStale, home);
        if (home.HasCores) return Stay(SpilloverReason.PrimaryHasCapacity, home);
        if (home.EstimatedWait <= config.MaxWait) return Stay(SpilloverReason.PrimaryWaitAcceptable, home);

        if (FindSoonest(config, primary, candidates) is not { Capacity.EstimatedWait: { } wait } found)
            return Stay(SpilloverReason.NoSpilloverWithCapacity, home);
        Invariant.Holds(!(wait >= home.EstimatedWait));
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

    /// <summary>The first of the near candidates with the shortest wait; null if none is shorter than the
    /// primary's.</summary>
    private static SpilloverCandidate? FindSoonest(
        CapacityConfig config, in SpilloverCandidate primary, ReadOnlySpan<SpilloverCandidate> candidates)
    {
        SpilloverCandidate? soonest = null;
        var shortest = primary.Capacity.EstimatedWait;
        foreach (var candidate in candidates)
        {
            if (candidate.RttMs - primary.RttMs > config.MaxLatencyPenaltyMs) continue;
            if (candidate.Capacity is not { IsFresh: true, EstimatedWait: { } wait } || wait >= shortest)
                continue;
            soonest = candidate;
            shortest = wait;
        }

        return soonest;
    }

    /// <summary>The share of the wait that is saved; all of it if the wait would never end.</summary>
    private static double Saved(Duration? wait, Duration instead) =>
        wait is { Nanoseconds: > 0 } whole
            ? (double)(whole.Nanoseconds - instead.Nanoseconds) / whole.Nanoseconds
            : 1;

    private static SpilloverDecision Stay(SpilloverReason reason, DatacenterCapacity home) =>
        new(false, reason, home.Datacenter, null, home.EstimatedWait, null, 0);
}

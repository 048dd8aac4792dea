using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Compares two datacenters by what AD-42 knows of them: evidence first, then a guess, then a
/// prediction.</summary>
internal static class DetourRule
{
    /// <summary>The worse of its own health and that of its latencies.</summary>
    public static DatacenterHealth HealthOf(DatacenterCandidate candidate) =>
        (DatacenterHealth)Math.Max(
            (int)CandidateFilter.BucketOf(candidate), (int)candidate.Signals.LatencyHealth);

    /// <summary>Why the job is better off in the other one; null if it is not.</summary>
    public static DetourReason? Between(
        DatacenterCandidate home, DatacenterCandidate other, RoutingRequest request)
    {
        // A degraded datacenter may never start the job, which is worse than any latency.
        var bucket = CandidateFilter.BucketOf(other);
        if (bucket > CandidateFilter.BucketOf(home) && bucket > DatacenterHealth.Busy) return null;
        if (HealthOf(other) > HealthOf(home)) return null;
        if (home.Targets != other.Targets) return other.Targets < home.Targets ? DetourReason.Slow : null;
        if (other.Signals.LatencyHealth < home.Signals.LatencyHealth) return DetourReason.LatencyHealth;
        if (other.Hint.Kind == HintKind.Bad) return null;
        var mustStay = (request.Prefers(home.Name) && !request.Prefers(other.Name))
            || request.Baseline.Contains(home.Name.Text);
        if (home.Hint.Kind == HintKind.Bad && other.Hint.Kind != HintKind.None && !mustStay)
            return DetourReason.Guess;
        if (home.Signals.Prediction is not { IsCrowded: true } predicted) return null;
        // A datacenter without a prediction counts as one that just meets its targets.
        var gain = predicted.Score - (other.Signals.Prediction?.Score ?? 1);
        return request.HasSlo && gain >= ResourceAwareSloPredictor.Margin ? DetourReason.Predicted : null;
    }
}

using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;

namespace Hyperscale.Det.Decisions.RouteLearning;

// Sends a single job to other datacenters than the usual ones, and only to those with free cores. So neither
// a preference nor a latency ever makes a job wait.
public sealed partial class GateJobRouter
{
    /// <summary>Whether the job starts there, whatever the scores are.</summary>
    private bool IsWanted(DatacenterCandidate candidate, RoutingRequest request) =>
        request.Prefers(candidate.Name) && (candidate.HasCoresFor(request) || !capacity.IsSpilloverEnabled)
        && HealthOf(candidate) < DatacenterHealth.Degraded;

    private static DatacenterHealth HealthOf(DatacenterCandidate candidate) =>
        (DatacenterHealth)Math.Max(
            (int)CandidateFilter.BucketOf(candidate), (int)candidate.Signals.LatencyHealth);

    /// <summary>Puts preferred datacenters first that have free cores and are not degraded. True if that
    /// changes the primaries.</summary>
    private bool TakePreferred(RoutingRequest request, RoutingView view, int eligible, int primaries)
    {
        var (wanted, isChanged) = (0, false);
        for (var i = 0; i < eligible && request.Preferred.Count > 0; i++)
        {
            var ranked = _ranked[i];
            if (!IsWanted(view.Datacenters[ranked.Index], request)) continue;
            isChanged |= i >= primaries && wanted < primaries;
            _ranked.AsSpan(wanted, i - wanted).CopyTo(_ranked.AsSpan(wanted + 1));
            _ranked[wanted++] = ranked;
        }

        return isChanged;
    }

    /// <summary>Replaces each primary that is slow, or is expected to be, with the next datacenter that is
    /// better.</summary>
    /// <remarks>If a datacenter cannot be compared with others, jobs with an slo go elsewhere until one has
    /// made the comparison. A job in several datacenters makes it by itself.</remarks>
    private List<LatencyDetour> AvoidSlow(
        RoutingRequest request, RoutingView view, int eligible, int primaries)
    {
        var detours = new List<LatencyDetour>();
        var mayCompare = request is { Count: 1, HasSlo: true, IsPlaced: false };
        for (var i = 0; i < primaries; i++)
        {
            var home = view.Datacenters[_ranked[i].Index];
            for (var j = primaries; j < eligible; j++)
            {
                var other = view.Datacenters[_ranked[j].Index];
                if (!other.HasCoresFor(request)) continue;
                if (IsWanted(home, request) && !IsWanted(other, request)) continue;
                if (DetourOf(home, other, request, mayCompare) is not { } why) continue;
                detours.Add(new(_ranked[i].Name, _ranked[j].Name, why));
                (_ranked[i], _ranked[j]) = (_ranked[j], _ranked[i]);
                break;
            }
        }

        return detours;
    }

    /// <summary>Why the job is better off in the other one; null if it is not.</summary>
    private static DetourReason? DetourOf(
        DatacenterCandidate home, DatacenterCandidate other, RoutingRequest request, bool mayCompare)
    {
        // A degraded datacenter may never start the job, which is worse than any latency.
        var bucket = CandidateFilter.BucketOf(other);
        if (bucket > CandidateFilter.BucketOf(home) && bucket > DatacenterHealth.Busy) return null;
        if (HealthOf(other) > HealthOf(home)) return null;
        var (isHomeSlow, isOtherSlow) =
            (home.Targets == TargetStanding.Slow, other.Targets == TargetStanding.Slow);
        if (isHomeSlow && !isOtherSlow) return DetourReason.Slow;
        if (isOtherSlow && !isHomeSlow) return null;
        if (other.Signals.LatencyHealth < home.Signals.LatencyHealth) return DetourReason.LatencyHealth;
        if (other.Targets == TargetStanding.Uncompared) return null;
        if (home.Targets == TargetStanding.Uncompared && mayCompare) return DetourReason.Uncompared;
        // A datacenter without a prediction counts as one that just meets its targets.
        var gain = home.Signals.Prediction?.Score - (other.Signals.Prediction?.Score ?? 1);
        return request.HasSlo && gain >= ResourceAwareSloPredictor.Margin ? DetourReason.Predicted : null;
    }
}

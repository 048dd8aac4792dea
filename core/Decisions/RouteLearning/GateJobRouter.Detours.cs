using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.SloHealth;

namespace Hyperscale.Det.Decisions.RouteLearning;

// Sends a single job to other datacenters than the usual ones. A preference, a latency or a guess leads only
// to free cores. A job waits only rather than go where its target is proven to fail.
public sealed partial class GateJobRouter
{
    /// <summary>Whether the job starts there, whatever the scores are.</summary>
    private bool IsWanted(DatacenterCandidate candidate, RoutingRequest request) =>
        request.Prefers(candidate.Name) && (candidate.HasCores || !capacity.IsSpilloverEnabled)
        && DetourRule.HealthOf(candidate) < DatacenterHealth.Degraded;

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

    /// <summary>Puts the datacenters last in which the job's target fails. Returns how many are left for the
    /// other rules.</summary>
    private int SetShunnedAside(
        RoutingRequest request, RoutingView view, int eligible, int primaries, List<LatencyDetour> detours)
    {
        if (!view.Datacenters.Any(one => one.IsShunnedBy(request))) return eligible;
        var before = _ranked[..eligible];
        Ranked[] after = [.. before.OrderBy(IsShunned)];
        after.CopyTo(_ranked, 0);
        foreach (var (left, chosen) in before[..primaries].Except(after[..primaries])
            .Zip(after[..primaries].Except(before[..primaries])))
            detours.Add(new(left.Name, chosen.Name, DetourReason.Slow));
        var usable = after.Count(one => !IsShunned(one));
        // If the target fails everywhere, the usual rules choose.
        return usable == 0 ? eligible : Math.Max(primaries, usable);

        bool IsShunned(Ranked one) => view.Datacenters[one.Index].IsShunnedBy(request);
    }

    /// <summary>Replaces each primary that is slow, or is expected to be bad, with the next datacenter that
    /// is better.</summary>
    private void AvoidSlow(
        RoutingRequest request, RoutingView view, int eligible, int primaries, List<LatencyDetour> detours)
    {
        for (var i = 0; i < primaries; i++)
        {
            var home = view.Datacenters[_ranked[i].Index];
            (int Place, DetourReason Why)? best = null;
            for (var j = primaries; j < eligible; j++)
            {
                var other = view.Datacenters[_ranked[j].Index];
                if (!other.HasCores) continue;
                if (IsWanted(home, request) && !IsWanted(other, request)) continue;
                if (DetourRule.Between(home, other, request) is not { } why) continue;
                // An untried datacenter comes after one where this work has done better.
                var isUntried = other.Hint.Kind == HintKind.Untried;
                if (best is null || !isUntried) best = (j, why);
                if (!isUntried) break;
            }

            if (best is not var (place, reason)) continue;
            detours.Add(new(_ranked[i].Name, _ranked[place].Name, reason));
            (_ranked[i], _ranked[place]) = (_ranked[place], _ranked[i]);
        }
    }
}

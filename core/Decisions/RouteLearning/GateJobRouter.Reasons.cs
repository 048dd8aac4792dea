using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

// Gives the reason of a decision, and makes exceptions from the ranking for a single job.
public sealed partial class GateJobRouter
{
    private RoutingReason ReasonOf(
        Incumbents incumbents, int eligible, int primaries, RoutingView view, Instant now)
    {
        if (eligible == 0) return RoutingReason.NoneEligible;
        if (incumbents.Count == 0) return RoutingReason.InitialSelection;
        for (var place = 0; place < incumbents.Count; place++)
        {
            var rank = RankOf(incumbents[place], eligible, view);
            if (rank < 0) return RoutingReason.ExclusionForced;
            if (rank >= primaries) return LossOf(_ranked[rank], _ranked[primaries - 1]);
        }

        return now - incumbents.SelectedAt(0) < hysteresis.HoldDown
            ? RoutingReason.HoldDownRetained
            : RoutingReason.BelowThresholdRetained;
    }

    /// <summary>Why an incumbent was replaced.</summary>
    private static RoutingReason LossOf(in Ranked lost, in Ranked last) =>
        lost.HomeBucket > last.HomeBucket
            ? RoutingReason.BucketDropForced
            : RoutingReason.ImprovementThresholdMet;

    private int RankOf(DatacenterName name, int eligible, RoutingView view)
    {
        for (var i = 0; i < eligible; i++)
            if (view.Datacenters[_ranked[i].Index].Name.Equals(name)) return i;
        return -1;
    }

    /// <summary>Sorts by the current state. True if this replaces a full incumbent for this job.</summary>
    private bool GoesAround(RoutingView view, int eligible, int primaries)
    {
        var ranked = _ranked.AsSpan(0, eligible);
        if (!IsAnyFull(ranked)) return false;
        var homes = ranked[..primaries].ToArray();
        // All others are already sorted.
        for (var i = eligible - 1; i >= 0; i--)
            if (IsFull(ranked[i])) Sink(ranked[i..]);
        foreach (var home in homes)
            if (ranked[primaries..].Contains(home)) RecordFull(home, ranked[primaries - 1], view);
        return IsAnyFull(ranked[primaries..]);
    }

    /// <summary>Records who has lost its place in the ranking only by being full, or by its delays.
    /// </summary>
    private void RecordOutranked(RoutingView view, int eligible, int primaries)
    {
        foreach (var left in _ranked.AsSpan(primaries..eligible))
        {
            ref readonly var loser = ref _scores[left.Index];
            foreach (var chosen in _ranked.AsSpan(0, primaries))
            {
                ref readonly var winner = ref _scores[chosen.Index];
                if (loser.IsFull && loser.Score < winner.Score) RecordFull(left, chosen, view);
                var hasLearned = loser.ObservedConfidence + winner.ObservedConfidence > 0;
                if (hasLearned && winner.Bucket == loser.Bucket && winner.Score < loser.Score
                    && RoutingScorer.WinsUnlearned(loser, winner, view.IsBootstrap))
                    Record(new PassedOver(left.Name, chosen.Name, PassReason.Delaying));
            }
        }
    }

    /// <summary>Records why a preferred datacenter has lost to one that is not.</summary>
    private void RecordPreferred(RoutingRequest request, RoutingView view, int eligible, int primaries)
    {
        if (request.Preferred.Count == 0) return;
        var other = Array.FindIndex(_ranked, 0, primaries, one => !request.Preferred.Contains(one.Name));
        if (other < 0) return;
        foreach (var left in _ranked.AsSpan(primaries..eligible))
        {
            if (!request.Preferred.Contains(left.Name)) continue;
            var passed = new PassedOver(left.Name, _ranked[other].Name, PassReason.Full);
            if (LacksCores(left, view))
                Record(passed with { SavedWait = GetSavedWait(left, _ranked[other], view) });
            else if (left.Bucket >= DatacenterHealth.Degraded)
                Record(passed with { Why = PassReason.Degraded });
        }
    }

    // A datacenter whose wait is no longer has not lost for its cores.
    private void RecordFull(in Ranked left, in Ranked chosen, RoutingView view)
    {
        var saved = GetSavedWait(left, chosen, view);
        if (LacksCores(left, view) && !(saved <= Duration.Zero))
            Record(new PassedOver(left.Name, chosen.Name, PassReason.Full) { SavedWait = saved });
    }

    private void Record(PassedOver passed)
    {
        // Those of one datacenter follow each other, and its first reason is enough.
        if (_passed is not [.., var last] || (last.Left, last.Why) != (passed.Left, passed.Why))
            _passed.Add(passed);
    }

    private static Duration? GetSavedWait(Ranked left, Ranked chosen, RoutingView view) =>
        view.Datacenters[left.Index].Capacity.EstimatedWait
        - (view.Datacenters[chosen.Index].Capacity.EstimatedWait ?? Duration.Zero);

    private static bool LacksCores(in Ranked ranked, RoutingView view) =>
        view.Datacenters[ranked.Index].Capacity is { IsFresh: true, HasCores: false };

    /// <summary>Moves the first one to its place among the others, which are sorted by their current
    /// state.</summary>
    private static void Sink(Span<Ranked> ranked)
    {
        var (first, to) = (ranked[0], 0);
        while (to + 1 < ranked.Length && Ranked.CompareNow(ranked[to + 1], first) < 0) to++;
        ranked[1..(to + 1)].CopyTo(ranked);
        ranked[to] = first;
    }

    private static bool IsFull(in Ranked ranked) => ranked.HomeBucket < ranked.Bucket;

    private static bool IsAnyFull(ReadOnlySpan<Ranked> ranked)
    {
        foreach (ref readonly var one in ranked)
            if (IsFull(one)) return true;
        return false;
    }

    /// <summary>Replaces each primary that has no cores soon with a datacenter that has. Replaced ones become
    /// the first fallbacks.</summary>
    private SpilloverDecision[] Spill(RoutingView view, int eligible, int primaries)
    {
        var decisions = new SpilloverDecision[primaries];
        var next = primaries;
        for (var i = 0; i < primaries; i++)
        {
            var primary = SpilloverOf(view, i);
            var others = 0;
            for (var j = next; j < eligible && !primary.Capacity.HasCores; j++)
                if (_ranked[j].Bucket <= _ranked[i].Bucket) _others[others++] = SpilloverOf(view, j);
            decisions[i] = SpilloverEvaluator.Evaluate(capacity, primary, _others.AsSpan(0, others));
            if (!decisions[i].ShouldSpill) continue;
            var there = next;
            while (_ranked[there].Name != decisions[i].SpilloverDatacenter) there++;
            var (home, other) = (_ranked[i], _ranked[there]);
            RecordFull(home, other, view);
            _ranked.AsSpan(next, there - next).CopyTo(_ranked.AsSpan(next + 1));
            (_ranked[i], _ranked[next++]) = (other, home);
        }

        return decisions;
    }

    private SpilloverCandidate SpilloverOf(RoutingView view, int rank)
    {
        var candidate = view.Datacenters[_ranked[rank].Index];
        return new SpilloverCandidate(candidate.Capacity, candidate.RttMs);
    }

    private RoutingOutcome OutcomeOf(ReadOnlySpan<DatacenterRoutingScore> primaries, RoutingView view)
    {
        if (primaries.Length == 0) return RoutingOutcome.Failed;
        var (worst, isQueued) = (DatacenterHealth.Healthy, false);
        for (var i = 0; i < primaries.Length; i++)
        {
            if (primaries[i].Bucket > worst) worst = primaries[i].Bucket;
            isQueued |= !view.Datacenters[_ranked[i].Index].Capacity.HasCores;
        }

        if (worst >= DatacenterHealth.Degraded) return RoutingOutcome.Degraded;
        return isQueued ? RoutingOutcome.Queued : RoutingOutcome.Routed;
    }
}

using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>Chooses the datacenters of jobs, in this order: filter, health, score, hysteresis,
/// preference, spillover, latencies, fallback.</summary>
/// <remarks>Equal inputs give equal decisions. A decision takes O(n log n) for n datacenters. The router
/// remembers only classes of jobs, not single jobs.</remarks>
[Fingerprinted]
public sealed partial class GateJobRouter(
    CapacityConfig capacity, HysteresisConfig hysteresis, IBlendedLatencies latencies)
{
    /// <summary>How many classes of jobs are remembered; the least recently used is dropped.</summary>
    public const int ClassesMax = 1024;

    [NotInFingerprint("has no state of its own")]
    private readonly RoutingScorer _scorer = new(latencies, hysteresis.Weights);
    private readonly LaneTable<JobClass, Incumbents> _classes = new(lanes: 1);
    [NotInFingerprint("always empty")]
    private readonly Incumbents _noIncumbents = new();

    // Reused by each decision.
    [NotInFingerprint("only used within a decision")]
    private DatacenterRoutingScore[] _scores = [];
    [NotInFingerprint("only used within a decision")]
    private Ranked[] _ranked = [];
    [NotInFingerprint("only used within a decision")]
    private SpilloverCandidate[] _others = [];
    [NotInFingerprint("only used within a decision")]
    private Exclusion[] _excluded = [];
    [NotInFingerprint("only used within a decision")]
    private readonly List<PassedOver> _passed = [];

    /// <summary>Routes a job and remembers the choice for its class.</summary>
    public RoutingDecision RouteJob(RoutingRequest request, RoutingView view, Instant now) =>
        Decide(request, view, IncumbentsOf(request.Class), isKept: true, now);

    /// <summary>What <see cref="RouteJob"/> would decide. Changes nothing.</summary>
    public RoutingDecision Preview(RoutingRequest request, RoutingView view, Instant now)
    {
        var slot = _classes.Find(request.Class);
        var incumbents = slot < 0 ? _noIncumbents : _classes.ValueAt(slot);
        return Decide(request, view, incumbents, isKept: false, now);
    }

    public void CheckInvariants()
    {
        _classes.CheckInvariants();
        Invariant.Holds(_classes.Count <= ClassesMax);
        Invariant.Holds(_noIncumbents.Count == 0);
    }

    private Incumbents IncumbentsOf(JobClass jobClass)
    {
        var slot = _classes.Find(jobClass);
        if (slot < 0)
        {
            if (_classes.Count == ClassesMax) _classes.Remove(_classes.OldestIn(0));
            slot = _classes.Add(jobClass, new Incumbents(), 0);
        }

        _classes.Move(slot, 0);
        return _classes.ValueAt(slot);
    }

    private RoutingDecision Decide(
        RoutingRequest request,
        RoutingView view,
        Incumbents incumbents,
        bool isKept,
        Instant now)
    {
        Reserve(view.Datacenters.Count);
        var (eligible, excluded) = Rank(request, view, incumbents, now);
        var primaries = Math.Min(request.Count, eligible);
        var reason = ReasonOf(incumbents, eligible, primaries, view, now);
        if (isKept) Keep(incumbents, primaries, view, now);
        // From here on, changes are only for this job.
        _passed.Clear();
        var detours = new List<LatencyDetour>();
        var usable = SetShunnedAside(request, view, eligible, primaries, detours);
        var isDetour = GoesAround(view, usable, primaries);
        RecordOutranked(view, usable, primaries);
        if (isDetour && reason is RoutingReason.HoldDownRetained or RoutingReason.BelowThresholdRetained)
            reason = RoutingReason.FullDetour;
        if (TakePreferred(request, view, usable, primaries)) reason = RoutingReason.Preferred;
        var toBeat = primaries == 0 ? (PlaceToBeat?)null : PlaceOf(_ranked[primaries - 1]);
        var spillovers = Spill(view, usable, primaries);
        AvoidSlow(request, view, usable, primaries, detours);
        if (detours.Count > 0) reason = RoutingReasons.Of(detours[^1].Why);
        RecordPreferred(request, view, eligible, primaries);
        var ranking = new DatacenterRoutingScore[eligible];
        for (var i = 0; i < eligible; i++) ranking[i] = _scores[_ranked[i].Index];
        CheckRanking(request, view, eligible, primaries);
        return new RoutingDecision(
            request,
            view,
            now,
            reason,
            OutcomeOf(ranking.AsSpan(0, primaries), view),
            ranking,
            primaries,
            _excluded.AsSpan(0, excluded).ToArray(),
            spillovers,
            toBeat)
        {
            Detours = detours,
            Passed = [.. _passed],
        };
    }

    /// <summary>Detours only change the order: a job gets different datacenters, and only allowed
    /// ones.</summary>
    private void CheckRanking(RoutingRequest request, RoutingView view, int eligible, int primaries)
    {
        for (var i = 0; i < primaries; i++)
        {
            var chosen = _ranked[i].Index;
            var exclusion = CandidateFilter.ExclusionOf(view.Datacenters[chosen], request);
            Invariant.Holds(exclusion == ExclusionReason.None);
            for (var other = i + 1; other < eligible; other++)
                Invariant.Holds(_ranked[other].Index != chosen);
        }
    }

    /// <summary>Scores and sorts the datacenters that can run the job: by health, then by score with a bonus
    /// for incumbents, then by name.</summary>
    private (int Eligible, int Excluded) Rank(
        RoutingRequest request, RoutingView view, Incumbents incumbents, Instant now)
    {
        var (eligible, excluded, best) = (0, 0, DatacenterHealth.Unhealthy);
        for (var i = 0; i < view.Datacenters.Count; i++)
        {
            var candidate = view.Datacenters[i];
            var exclusion = CandidateFilter.ExclusionOf(candidate, request);
            if (exclusion != ExclusionReason.None)
            {
                _excluded[excluded++] = new(candidate.Name.Text, exclusion, candidate.HealthReason);
                continue;
            }

            _scores[i] = _scorer.Score(candidate, request, view.IsBootstrap, now);
            var bucket = _scores[i].Bucket;
            if (bucket < best) best = bucket;
            _ranked[eligible++] = new(
                bucket, bucket, _scores[i].Score, IsKept: false, candidate.Name.Text, i);
        }

        for (var i = 0; i < eligible; i++) Stand(ref _ranked[i], view, incumbents, best, now);
        _ranked.AsSpan(0, eligible).Sort(Ranked.Compare);
        return (eligible, excluded);
    }

    /// <summary>Gives an incumbent its bonus.</summary>
    /// <param name="best">The best health of all.</param>
    private void Stand(
        ref Ranked ranked,
        RoutingView view,
        Incumbents incumbents,
        DatacenterHealth best,
        Instant now)
    {
        var place = incumbents.IndexOf(view.Datacenters[ranked.Index].Name);
        if (place < 0) return;
        ref readonly var score = ref _scores[ranked.Index];
        var heldUntil = incumbents.SelectedAt(place) + hysteresis.HoldDown;
        var isHeld = now < heldUntil;
        // Keep it now, because the datacenter may not stay an incumbent.
        ranked = ranked with
        {
            HeldUntil = isHeld ? heldUntil : null,
            HomeBucket = score.IsFull ? best : score.Bucket,
            // During the hold-down, incumbents come first and keep their order.
            Order = isHeld ? place - incumbents.Count : score.Score * hysteresis.SwitchBelow,
            IsKept = true,
        };
    }

    private void Keep(Incumbents incumbents, int primaries, RoutingView view, Instant now)
    {
        if (IsUnchanged(incumbents, primaries, view)) return;
        var chosen = new DatacenterName[primaries];
        for (var i = 0; i < primaries; i++) chosen[i] = view.Datacenters[_ranked[i].Index].Name;
        incumbents.Become(chosen, now);
    }

    private bool IsUnchanged(Incumbents incumbents, int primaries, RoutingView view)
    {
        if (incumbents.Count != primaries) return false;
        for (var i = 0; i < primaries; i++)
            if (!incumbents[i].Equals(view.Datacenters[_ranked[i].Index].Name)) return false;
        return true;
    }

    private PlaceToBeat PlaceOf(in Ranked last)
    {
        var score = _scores[last.Index].Score * (last.IsKept ? hysteresis.SwitchBelow : 1);
        return new(last.Bucket, score, last.HeldUntil);
    }

    private void Reserve(int datacenters)
    {
        if (_scores.Length >= datacenters) return;
        _scores = new DatacenterRoutingScore[datacenters];
        _ranked = new Ranked[datacenters];
        _others = new SpilloverCandidate[datacenters];
        _excluded = new Exclusion[datacenters];
    }

    /// <param name="HomeBucket">Its health for the class of jobs. A full incumbent keeps its place, so it
    /// counts as the best health.</param>
    /// <param name="Bucket">Its health for this job.</param>
    /// <param name="Order">The score with the bonus for incumbents.</param>
    /// <param name="IsKept">Whether it is an incumbent. Incumbents win ties.</param>
    /// <param name="Index">Index in the view.</param>
    private readonly record struct Ranked(
        DatacenterHealth HomeBucket,
        DatacenterHealth Bucket,
        double Order,
        bool IsKept,
        string Name,
        int Index)
    {
        /// <summary>When its hold-down ends; null without one.</summary>
        public Instant? HeldUntil { get; init; }

        /// <summary>Order for the class of jobs.</summary>
        public static int Compare(Ranked a, Ranked b) => a.HomeBucket != b.HomeBucket
            ? a.HomeBucket.CompareTo(b.HomeBucket)
            : CompareWithin(a, b);

        /// <summary>Order by the current state.</summary>
        public static int CompareNow(Ranked a, Ranked b) =>
            a.Bucket != b.Bucket ? a.Bucket.CompareTo(b.Bucket) : CompareWithin(a, b);

        private static int CompareWithin(in Ranked a, in Ranked b)
        {
            if (a.Order < b.Order) return -1;
            if (a.Order > b.Order) return 1;
            if (a.IsKept != b.IsKept) return a.IsKept ? -1 : 1;
            return string.CompareOrdinal(a.Name, b.Name);
        }
    }
}

using System.Globalization;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>Tells how latencies, free cores and earlier jobs have changed where a job goes.</summary>
/// <param name="chosen">The datacenters that it gets.</param>
public sealed class RoutingNotes(RoutingDecision decision, IReadOnlyList<string> chosen)
{
    private const int LearnedMax = 4;

    /// <summary>The datacenters that the job would have got if they had the cores.</summary>
    public IReadOnlyList<string> Spilled =>
    [
        .. from left in Others
           where chosen.Count > 0 && LacksCores(left.Datacenter)
               && (IsPreferred(left.Datacenter)
                   || (IsHome(left) && !(WaitIn(left.Datacenter) <= LongestWait)))
           select left.Datacenter,
    ];

    /// <summary>The datacenter that the job would have got if nothing was learned; null if it has got it.
    /// </summary>
    public string? Delaying => Others.FirstOrDefault(WouldWinUnlearned).Datacenter;

    private IEnumerable<DatacenterRoutingScore> Others =>
        decision.Ranking.Where(score => !chosen.Contains(score.Datacenter));

    private Duration LongestWait => chosen.Max(WaitIn) ?? Duration.Zero;

    private string Chosen => string.Join(", ", chosen);

    /// <summary>A job that waits in a datacenter moves to one that has the cores.</summary>
    /// <param name="saved">Null if the wait had no known end.</param>
    public static DecisionNote OfSpill(string from, string to, Duration? saved) => Note(
        DecisionNote.Spillover,
        $"spillover: {from} lacks free cores, so the job goes to {to}"
        + (saved > Duration.Zero ? $". That saves a wait of about {RoutingExplanation.Wait(saved)}" : ""));

    /// <summary>A job leaves a datacenter that is silent, has no workers or has refused it.</summary>
    public static DecisionNote OfFallback(string from, string to) =>
        Note(DecisionNote.Learning, $"fallback: {from} could not run the job, so it goes to {to}");

    /// <param name="withUnused">Also tell what was learned if it has not changed the choice.</param>
    public IReadOnlyList<DecisionNote> All(bool withUnused)
    {
        if (chosen.Count == 0) return [];
        IEnumerable<DecisionNote> notes =
        [
            .. OfLatencies(),
            .. Spilled.Select(left => OfSpill(left, Chosen, WaitIn(left) - LongestWait)),
            .. OfDegraded(),
            .. OfExcluded(),
            .. OfLearning(withUnused),
        ];
        return notes.Take(DecisionNote.StoredMax).ToArray();
    }

    /// <inheritdoc cref="All"/>
    public IEnumerable<DecisionNote> OfLearning(bool withUnused)
    {
        var learned = decision.Ranking.Where(score => score.ObservedConfidence > 0).ToList();
        if (learned.Count == 0) yield break;
        var beaten = Delaying;
        if (beaten is null && !withUnused) yield break;

        var times = learned.OrderByDescending(score => score.Datacenter == beaten).Take(LearnedMax)
            .OrderBy(score => score.Datacenter, StringComparer.Ordinal)
            .Select(DescribeDelay);
        yield return Note(
            DecisionNote.Learning,
            $"learning: {string.Join(", ", times)}. "
            + (beaten is null ? "That does not change the choice" : $"So {beaten} is not chosen first"));
    }

    private static DecisionNote Note(int ad, string text) =>
        new(ad, ClippedText.Of(text, DecisionNote.LengthMax));

    private static string DescribeDelay(DatacenterRoutingScore score) => string.Create(
        CultureInfo.InvariantCulture,
        $"{score.Datacenter} "
        + $"{(score.IsPenalized ? "was silent earlier, so its delay counts as" : "delays jobs by")} "
        + $"{score.ObservedLatencyMs:F0} ms "
        + $"({score.ObservedJobs} seen, the last {SlowTarget.DescribeAge(score.ObservedAge)})");

    private IEnumerable<DecisionNote> OfLatencies()
    {
        foreach (var name in decision.Order.Except(Spilled))
        {
            if (CandidateOf(name) is not { Targets: TargetStanding.Slow } slow) continue;
            var what = slow.SlowTargets is [var first, ..]
                ? first.Describe($"in {name}")
                : $"every target that was compared does worse in {name} than elsewhere";
            yield return Note(
                DecisionNote.Slo,
                $"slo: {what}"
                + (chosen.Contains(name)
                    ? ". The job runs there all the same"
                    : $", so {name} is not chosen first"));
        }
        foreach (var (left, to, why) in decision.Detours)
            if (why is DetourReason.Uncompared or DetourReason.Predicted && chosen.Contains(to))
                yield return Note(DecisionNote.Slo, $"slo: the job goes to {to} in place of {left}, "
                    + (why == DetourReason.Uncompared ? "to compare latencies" : "whose workers are busier"));
    }

    private IEnumerable<DecisionNote> OfDegraded() =>
        from left in Others
        where IsPreferred(left.Datacenter) && left.Bucket >= DatacenterHealth.Degraded
            && !LacksCores(left.Datacenter)
        select Note(
            DecisionNote.Learning, $"fallback: {left.Datacenter} is degraded, so the job goes to {Chosen}");

    private IEnumerable<DecisionNote> OfExcluded() =>
        from left in decision.Excluded
        where IsPreferred(left.Datacenter)
        select Note(
            DecisionNote.Learning,
            $"fallback: the job prefers {left.Datacenter}, but {RoutingTexts.Of(left)}. It goes to {Chosen}");

    // An incumbent comes first among the full ones. Without one, the better score would have won.
    private bool IsHome(DatacenterRoutingScore score) =>
        decision.Spillovers.Any(one => one.ShouldSpill && one.PrimaryDatacenter == score.Datacenter)
        || (decision.Reason == RoutingReason.FullDetour && Others.FirstOrDefault(one => one.IsFull) == score)
        || (score.IsFull
            && decision.Ranking.Any(one => chosen.Contains(one.Datacenter) && one.Score > score.Score));

    private bool IsPreferred(string datacenter) =>
        decision.Request.Preferred.Contains(datacenter) && !chosen.All(decision.Request.Preferred.Contains);

    private bool WouldWinUnlearned(DatacenterRoutingScore other) =>
        decision.Ranking.Take(decision.PrimaryCount).Any(primary =>
            chosen.Contains(primary.Datacenter) && primary.Bucket == other.Bucket
            && primary.Score < other.Score
            && RoutingScorer.WinsUnlearned(other, primary, decision.View.IsBootstrap));

    private DatacenterCandidate? CandidateOf(string name) =>
        decision.View.Datacenters.FirstOrDefault(candidate => candidate.Name.Text == name);

    /// <summary>Null if it has no known end.</summary>
    private Duration? WaitIn(string name) =>
        LacksCores(name) ? CandidateOf(name)?.Capacity.EstimatedWait : Duration.Zero;

    private bool LacksCores(string name) =>
        CandidateOf(name) is { Capacity.IsFresh: true } there && !there.HasCoresFor(decision.Request);
}

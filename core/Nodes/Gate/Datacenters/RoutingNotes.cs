using System.Globalization;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>Puts into words why the router has sent a job elsewhere than usual.</summary>
/// <param name="chosen">The datacenters that it gets.</param>
public sealed class RoutingNotes(RoutingDecision decision, IReadOnlyList<string> chosen)
{
    private const int LearnedMax = 4;

    /// <summary>The datacenters that the job would have got if they had the cores.</summary>
    public IReadOnlyList<string> Spilled => [.. ListFull().Select(place => place.Name)];

    private string Chosen => string.Join(", ", chosen);

    /// <summary>A job that waits in a datacenter moves to one that has the cores.</summary>
    /// <param name="saved">Null if the wait had no known end.</param>
    public static DecisionNote DescribeSpill(string from, string to, Duration? saved) => Note(
        DecisionNote.Spillover,
        $"spillover: {from} lacks free cores, so the job goes to {to}"
        + (saved > Duration.Zero ? $". That saves a wait of about {RoutingExplanation.Wait(saved)}" : ""));

    /// <summary>A job that waits in a datacenter leaves it, because a finding has begun.</summary>
    public static DecisionNote DescribeAvoided(string from, string to) => Note(
        DecisionNote.Slo, $"slo: a finding against {from} now applies to the job, so it goes to {to}");

    /// <param name="withUnused">Also tell what was learned if it has not changed the choice.</param>
    public IReadOnlyList<DecisionNote> All(bool withUnused)
    {
        if (chosen.Count == 0) return [];
        IEnumerable<DecisionNote> notes =
        [
            .. DescribeFindings(),
            .. DescribeDetours(),
            .. ListFull().Select(left => DescribeSpill(left.Name, Chosen, FindSavedWait(left))),
            .. DescribeFallbacks(),
            .. DescribeLearning(withUnused),
        ];
        return notes.Take(DecisionNote.StoredMax).ToArray();
    }

    /// <inheritdoc cref="All"/>
    public IEnumerable<DecisionNote> DescribeLearning(bool withUnused)
    {
        var learned = decision.Ranking.Select(place => place.Score)
            .Where(score => score.ObservedConfidence > 0).ToList();
        if (learned.Count == 0) yield break;
        var beaten = decision.Delaying is { } left && IsLeft(left) ? left.Name : null;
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
        + $"({score.ObservedJobs} seen, the last {BlamedTarget.DescribeAge(score.ObservedAge)})");

    /// <summary>Why rule 1 puts the datacenter last; null if it does not.</summary>
    private static string? FindLack(DatacenterCandidate candidate) =>
        candidate.IsTooSmall ? "it lacks the workers for a workflow"
        : candidate.MissingTool is { } tool ? $"its workers lack {tool}"
        : candidate.IsReady ? null
        : RoutingTexts.Of(CandidateFilter.ReasonOf(candidate));

    private IEnumerable<DecisionNote> DescribeFindings() =>
        from place in decision.Ranking
        from finding in place.Candidate.Findings.Take(1)
        let effect = chosen.Contains(place.Name) ? "runs there all the same" : $"goes to {Chosen}"
        select Note(DecisionNote.Slo, $"slo: {finding.Describe($"in {place.Name}")}. This job {effect}");

    private IEnumerable<DecisionNote> DescribeDetours()
    {
        foreach (var left in decision.ListPassedBy(RoutingReason.LastJob).Where(IsLeft))
        {
            if (left.Candidate.LastFault is not var (grade, age)) continue;
            yield return Note(
                DecisionNote.Slo,
                $"slo: the same work {(grade == PartGrade.Failing ? "failed" : "missed its slo")} in "
                + $"{left.Name} {BlamedTarget.DescribeAge(age)}, so the job goes to {Chosen}. "
                + "The target may have been bad for all");
        }

        foreach (var left in decision.ListPassedBy(RoutingReason.Prediction).Where(IsLeft))
            yield return Note(
                DecisionNote.Slo,
                $"slo: the job goes to {Chosen} in place of {left.Name}, whose workers are busier");
    }

    private IEnumerable<DecisionNote> DescribeFallbacks()
    {
        var preferred = decision.Request.Preferred;
        if (chosen.All(preferred.Contains)) return [];
        var unfit = decision.Ranking.Select(place => (place.Name, Why: FindLack(place.Candidate)));
        var excluded = decision.Excluded.Select(one => (one.Datacenter, (string?)RoutingTexts.Of(one)));
        return
            from left in unfit.Concat<(string Name, string? Why)>(excluded)
            where left.Why is not null && preferred.Contains(left.Name) && !chosen.Contains(left.Name)
            select Note(
                DecisionNote.Learning,
                $"fallback: the job prefers {left.Name}, but {left.Why}. It goes to {Chosen}");
    }

    private IEnumerable<RankedDatacenter> ListFull() =>
        decision.ListPassedBy(RoutingReason.Spillover, RoutingReason.ShortestWait).Where(IsLeft);

    private Duration? FindSavedWait(RankedDatacenter left) =>
        left.Candidate.Capacity.EstimatedWait - decision.LastPrimary.Candidate.Capacity.EstimatedWait;

    // A datacenter with a share gets the job, whatever the router says.
    private bool IsLeft(RankedDatacenter fallback) =>
        !chosen.Contains(fallback.Name) && chosen.Contains(decision.LastPrimary.Name);
}

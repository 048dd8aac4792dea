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

    // Those that lack the workers for one of the job's workflows.
    private readonly IReadOnlyList<string> _tooSmall = [];

    public RoutingNotes(EligibleDatacenters eligible, IReadOnlyList<string> chosen)
        : this(eligible.Decision, chosen) =>
        _tooSmall = [.. eligible.All.Where(there => there.IsTooSmall).Select(there => there.Name)];

    /// <summary>The datacenters that the job would have got if they had the cores.</summary>
    public IReadOnlyList<string> Spilled => [.. ListPassed(PassReason.Full).Select(one => one.Left)];

    /// <summary>The datacenter that the job would have got if nothing was learned; null if it has got it.
    /// </summary>
    public string? Delaying => ListPassed(PassReason.Delaying).FirstOrDefault().Left;

    private string Chosen => string.Join(", ", chosen);

    /// <summary>A job that waits in a datacenter moves to one that has the cores.</summary>
    /// <param name="saved">Null if the wait had no known end.</param>
    public static DecisionNote DescribeSpill(string from, string to, Duration? saved) => Note(
        DecisionNote.Spillover,
        $"spillover: {from} lacks free cores, so the job goes to {to}"
        + (saved > Duration.Zero ? $". That saves a wait of about {RoutingExplanation.Wait(saved)}" : ""));

    /// <param name="withUnused">Also tell what was learned if it has not changed the choice.</param>
    public IReadOnlyList<DecisionNote> All(bool withUnused)
    {
        if (chosen.Count == 0) return [];
        IEnumerable<DecisionNote> notes =
        [
            .. DescribeLatencies(),
            .. ListPassed(PassReason.Full).Select(one => DescribeSpill(one.Left, Chosen, one.SavedWait)),
            .. DescribeDegraded(),
            .. DescribeExcluded(),
            .. DescribeLearning(withUnused),
        ];
        return notes.Take(DecisionNote.StoredMax).ToArray();
    }

    /// <inheritdoc cref="All"/>
    public IEnumerable<DecisionNote> DescribeLearning(bool withUnused)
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

    private IEnumerable<DecisionNote> DescribeLatencies()
    {
        foreach (var name in decision.Order.Except(Spilled))
        {
            if (FindCandidate(name) is not { Targets: not TargetStanding.Unblamed } slow) continue;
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

        foreach (var (left, to, why) in decision.Detours.Where(one => chosen.Contains(one.For)))
        {
            if (why == DetourReason.Predicted)
                yield return Note(
                    DecisionNote.Slo,
                    $"slo: the job goes to {to} in place of {left}, whose workers are busier");
            if (why == DetourReason.Guess && FindCandidate(left)?.Hint is { } hint)
                yield return Note(
                    DecisionNote.Slo,
                    $"slo: the same work {(hint.HasFailed ? "failed" : "missed its slo")} in {left} "
                    + $"{SlowTarget.DescribeAge(hint.Age)}, so the job goes to {to}. This is a guess: "
                    + "the target may have been bad for all");
        }
    }

    private IEnumerable<DecisionNote> DescribeDegraded() =>
        from one in ListPassed(PassReason.Degraded)
        select Note(DecisionNote.Learning, $"fallback: {one.Left} is degraded, so the job goes to {Chosen}");

    private IEnumerable<DecisionNote> DescribeExcluded() =>
        from left in decision.Excluded.Select(one => (Name: one.Datacenter, Why: RoutingTexts.Of(one)))
            .Concat(_tooSmall.Except([.. chosen, .. Spilled])
                .Select(name => (Name: name, Why: "it lacks the workers for a workflow")))
        where IsPreferred(left.Name)
        select Note(
            DecisionNote.Learning,
            $"fallback: the job prefers {left.Name}, but {left.Why}. It goes to {Chosen}");

    // Shares and the sizes of workers can overrule the router.
    private IEnumerable<PassedOver> ListPassed(PassReason why) => decision.Passed
        .Where(one => one.Why == why && !chosen.Contains(one.Left) && chosen.Contains(one.For))
        .DistinctBy(one => one.Left);

    private bool IsPreferred(string datacenter) =>
        decision.Request.Preferred.Contains(datacenter) && !chosen.All(decision.Request.Preferred.Contains);

    private DatacenterCandidate? FindCandidate(string name) =>
        decision.View.Datacenters.FirstOrDefault(candidate => candidate.Name.Text == name);
}

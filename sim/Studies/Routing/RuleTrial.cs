using System.Globalization;
using System.Text;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>A result of a run that users notice. Less is better.</summary>
/// <param name="Least">Smaller differences do not matter.</param>
public sealed record TrialMeasure(string Name, Func<StudyMeasures, double> Of, double Least)
{
    public static readonly TrialMeasure Median = new("median overhead, ms", run => run.OverheadP50Ms, 1);
    public static readonly TrialMeasure P95 = new("p95 overhead, ms", run => run.OverheadP95Ms, 10);
    public static readonly TrialMeasure Mean = new("mean overhead, ms", run => run.OverheadMeanMs, 10);
    public static readonly TrialMeasure Lost = new("lost jobs", run => run.Lost, 1);
    public static readonly TrialMeasure Stuck = new("stuck jobs", run => run.Stuck, 0);
    public static readonly TrialMeasure Moves =
        new("other datacenter than before, %", run => run.MoveRate * 100, 1);

    public static IReadOnlyList<TrialMeasure> All { get; } = [Median, P95, Mean, Lost, Stuck, Moves];
}

/// <summary>Measures whether rules are useful: runs scenarios with many seeds, with and without
/// them.</summary>
/// <param name="options">For the first seed; the others follow.</param>
public sealed class RuleTrial(StudyOptions options, int seeds, Action<long, long>? progress = null)
{
    /// <summary>Every scenario without all of these rules, as Markdown.</summary>
    public string Without(IReadOnlyList<RankingRule> rules)
    {
        var scenarios = Enum.GetValues<RoutingScenario>();
        var measures = Measure(scenarios.SelectMany(scenario => PairsOf(scenario, rules)));
        var text = new StringBuilder();
        Say(text, $"# Without {string.Join(", ", rules.Select(rule => rule.Name))}\n\n");
        foreach (var rule in rules) Say(text, $"{rule.Sentence}\n");
        Say(text, $"\nMeans of {seeds} seeds.\n\n");
        text.Append("| scenario | | with | without | |\n|---|---|---:|---:|---|\n");
        var areNeeded = false;
        foreach (var scenario in scenarios)
        {
            foreach (var row in TrialMeasure.All)
            {
                var (with, without, isWorse) = Compare(PairsOf(scenario, rules), row, measures);
                if (with + without <= 0) continue;
                Say(text, $"| {$"{scenario}".ToLowerInvariant()} | {row.Name} | {with:F1} | {without:F1} | ");
                text.Append(isWorse ? "WORSE |\n" : "|\n");
                areNeeded |= isWorse;
            }
        }

        text.Append(areNeeded ? "\nUsers would miss this.\n" : "\nNobody would miss this.\n");
        return text.ToString();
    }

    /// <summary>Each rule in the scenario that it is for, as a Markdown table.</summary>
    public string Table(IReadOnlyList<RankingRule> rules)
    {
        var measures = Measure(rules.SelectMany(rule => PairsOf(rule.Scenario, [rule])));
        var text = new StringBuilder("| Rule | Scenario | Measure | With it | Without it | Gain |\n");
        text.Append("|---|---|---|---:|---:|---|\n");
        foreach (var rule in rules)
        {
            var (with, without, isWorse) = Compare(PairsOf(rule.Scenario, [rule]), rule.Measure, measures);
            Say(text, $"| {rule.Name} | {$"{rule.Scenario}".ToLowerInvariant()} | {rule.Measure.Name} | ");
            Say(text, $"{with:N0} | {without:N0} | {(isWorse ? "yes" : "no")} |\n");
        }

        return text.ToString();
    }

    private IEnumerable<(StudyRun With, StudyRun Without)> PairsOf(
        RoutingScenario scenario, IReadOnlyList<RankingRule> rules)
    {
        var gate = rules.Aggregate(options.Gate, (config, rule) => rule.Without(config));
        return Enumerable.Range(0, seeds)
            .Select(number => options with { Seed = options.Seed + (ulong)number })
            .Select(one => (new StudyRun(one, scenario), new StudyRun(one with { Gate = gate }, scenario)));
    }

    private IReadOnlyDictionary<StudyRun, StudyMeasures> Measure(
        IEnumerable<(StudyRun With, StudyRun Without)> pairs) =>
        StudyRun.MeasureAll(pairs.SelectMany(pair => new[] { pair.With, pair.Without }), progress);

    /// <summary>Means with and without the rules. Worse means by at least 2%, and by more than
    /// chance.</summary>
    private static (double With, double Without, bool IsWorse) Compare(
        IEnumerable<(StudyRun With, StudyRun Without)> pairs,
        TrialMeasure row,
        IReadOnlyDictionary<StudyRun, StudyMeasures> measures)
    {
        var runs = pairs
            .Select(pair => (With: row.Of(measures[pair.With]), Without: row.Of(measures[pair.Without])))
            .ToList();
        var (with, without) = (runs.Average(run => run.With), runs.Average(run => run.Without));
        var more = without - with;
        var deviations = runs.Select(run => run.Without - run.With - more);
        var error = Math.Sqrt(deviations.Average(deviation => deviation * deviation) / runs.Count);
        return (with, without, more > row.Least && more > with / 50 && more > error * 3);
    }

    private static void Say(StringBuilder text, FormattableString line) =>
        text.Append(line.ToString(CultureInfo.InvariantCulture));
}

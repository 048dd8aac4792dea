using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Sim.Search.Profiles;

/// <summary>The faults, situations and verdicts of many clusters.</summary>
internal sealed class ClusterTally : ITally
{
    private readonly CoverageBoard _coverage = new();
    private RunFigures _figures = RunFigures.None;

    public IReadOnlyDictionary<string, long> Faults =>
        Enum.GetValues<FaultFamily>().ToDictionary(family => $"{family}", _coverage.Count);

    public IReadOnlyDictionary<string, long> Situations =>
        Enum.GetValues<Probe>().ToDictionary(probe => $"{probe}", _coverage.Count);

    public IEnumerable<KeyValuePair<string, long>> Uses => Faults.Concat(_coverage.Uses);

    public IEnumerable<IEnumerable<object[]>> Tables =>
    [
        [["fault", "fired"], .. Faults.Select(ITally.RowOf)],
        [["excuse", "times"], .. Situations.Where(IsUsedExcuse).Select(ITally.RowOf)],
        [["rule or request", "judged or sent"], .. _coverage.Uses.Select(ITally.RowOf)],
        [["rule", "jobs", "excused"], .. ListExcuses([this])],
        [["not in full", "seeds"], .. ListSkips([this])],
        [["role", "input", "verdicts"], .. VerdictRows],
    ];

    public string Totals =>
        $"{_figures.Messages} messages, {_figures.Jobs} jobs, {_figures.Attempts} attempts";

    private IEnumerable<object[]> VerdictRows => _coverage.Verdicts.GroupBy(
        entry => (entry.Key.Role, entry.Key.Input),
        entry => FormattableString.Invariant($"{entry.Key.Verdict} {entry.Value:N0}"),
        (key, verdicts) => new object[] { key.Role, key.Input, string.Join(", ", verdicts) });

    /// <summary>Each rule that has an excuse, with its jobs and its excused share. The largest is first,
    /// and the sum is last.</summary>
    public static IEnumerable<object[]> ListExcuses(IEnumerable<ClusterTally> tallies) => tallies
        .SelectMany(tally => tally._coverage.Excuses)
        .SelectMany(rule => new[] { rule, new("all rules", rule.Value) })
        .AggregateBy(rule => rule.Key, default(ExcusedShare), (sum, rule) => sum.Add(rule.Value))
        .OrderBy(rule => rule.Key == "all rules").ThenByDescending(rule => rule.Value.Share)
        .Select(rule => new object[] { rule.Key, rule.Value.Jobs, $"{rule.Value.Share * 100:F0}%" });

    public static IEnumerable<object[]> ListSkips(IEnumerable<ClusterTally> tallies) => tallies
        .SelectMany(tally => tally._coverage.Skips)
        .AggregateBy(skip => skip.Key, 0L, (seeds, skip) => seeds + skip.Value)
        .OrderBy(skip => skip.Key, StringComparer.Ordinal).Select(ITally.RowOf);

    public void Add(WorldResult result)
    {
        var run = (RunResult)result;
        _coverage.Add(run.Coverage);
        _figures = _figures.With(run.Figures);
    }

    private static bool IsUsedExcuse(KeyValuePair<string, long> count) =>
        count.Value > 0 && count.Key.StartsWith("Excused", StringComparison.Ordinal);
}

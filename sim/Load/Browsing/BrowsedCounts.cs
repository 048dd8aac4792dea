using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Load.Browsing;

/// <summary>The least and the most time that something has taken.</summary>
internal readonly record struct Took(Duration Least, Duration Most)
{
    public static Took operator +(Took a, Took b) => new(a.Least + b.Least, a.Most + b.Most);
}

/// <summary>What the rows of a report must have: of steps, of assets, or of groups.</summary>
internal sealed class BrowsedCounts(string what)
{
    private readonly List<(string Row, bool HasFailed, Took Time)> _all = [];

    public void Add(string row, bool hasFailed, Took time = default) => _all.Add((row, hasFailed, time));

    /// <param name="unsure">How many more each row may have, because the load ended within them.</param>
    /// <param name="isTimed">Whether the log tells their times.</param>
    public IEnumerable<string> Compare(IReadOnlyList<StepStats> rows, int unsure = 0, bool isTimed = false)
    {
        foreach (var name in _all.Select(one => one.Row).Union(rows.Select(row => row.Name)))
        {
            var (own, row) =
                (_all.FindAll(one => one.Row == name), rows.FirstOrDefault(one => one.Name == name));
            var (count, errors) = (row?.Requests ?? 0, row?.Errors ?? 0);
            var failed = own.Count(one => one.HasFailed);
            if (count < own.Count || count > own.Count + unsure || errors < failed
                || errors > failed + unsure)
                yield return $"{what} '{name}': the report has {count} with {errors} errors, and the log "
                    + $"{own.Count} with {failed}";
            if (!isTimed || count == 0 || count != own.Count) continue;

            var least = own.Average(one => one.Time.Least.Nanoseconds);
            var most = own.Average(one => one.Time.Most.Nanoseconds);
            if (row!.Latency.Mean.Nanoseconds < least * 0.99 || row.Latency.Mean.Nanoseconds > most * 1.01)
                yield return $"{what} '{name}' takes {row.Latency.Mean} on average, but the log gives "
                    + $"{new Duration((long)least)} to {new Duration((long)most)}";
        }
    }
}

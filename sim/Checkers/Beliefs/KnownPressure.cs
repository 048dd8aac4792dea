using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Answers;

namespace Hyperscale.Det.Sim.Checkers.Beliefs;

/// <summary>The pressure that a gate must see in one datacenter (AD-41): that of the newest report, or the
/// highest if it cannot tell which is newer.</summary>
internal sealed class KnownPressure
{
    private const double High = 0.85;
    private const double LowAgain = 0.75;

    private readonly SortedMap<NodeId, (ClusterResources Told, Instant At)> _reports = [];

    /// <summary>Null if it depends on the order in which the gate compares three reports.</summary>
    public bool? IsHigh { get; private set; } = false;

    public void OnHeard(NodeId manager, ClusterResources told, Instant now)
    {
        _reports[manager] = (told, now);
        var pressure = GetPressure(now)!.Value;
        IsHigh = pressure.Least >= (IsHigh == true ? LowAgain : High) ? true
            : pressure.Most < (IsHigh == false ? High : LowAgain) ? false
            : null;
    }

    /// <summary>Compares a gate's belief with the model; null if it is right.</summary>
    /// <param name="seen">The used share of CPU or memory, whichever is higher.</param>
    public string? FindError(double? seen, bool isPressed, Instant now)
    {
        var right = GetPressure(now);
        var isRight = seen is { } known ? right?.Widen(1e-6).Contains(known) == true : right is null;
        return isRight && (right is null ? !isPressed : (IsHigh ?? isPressed) == isPressed)
            ? null
            : $"a pressure of {seen:0.###}, {(isPressed ? "high" : "low")}; right is {right}, high: {IsHigh}";
    }

    /// <summary>Null if no report is fresh.</summary>
    public Interval? GetPressure(Instant now)
    {
        var fresh = _reports.Values.Where(one => now - one.At <= KnownViews.Staleness).Select(one => one.Told)
            .ToList();
        if (fresh.Count == 0) return null;
        var newest =
            fresh.FindAll(one => !fresh.Exists(other => Includes(other, one) && !Includes(one, other)));
        if (newest.Count == 1 && fresh.TrueForAll(one => Includes(newest[0], one))) return Measure(newest[0]);
        // Two reports together can include a third one. Nothing includes one with news of its own.
        var least = newest.Where(HasOwnNews).Select(Measure).Append(newest.Min(Measure)).Max();
        return new Interval(least, fresh.Max(Measure));

        bool HasOwnNews(ClusterResources told) => told.Versions.Entries.Any(entry =>
            fresh.Count(one => one.Versions.Entries.Any(
                other => other.Node == entry.Node && other.Version >= entry.Version)) == 1);
    }

    private static double Measure(ClusterResources told) => Math.Max(
        Interval.Share(told.Used.CpuPercent, 100.0 * told.Cores),
        Interval.Share(told.Used.MemoryBytes, told.MemoryTotalBytes));

    private static bool Includes(ClusterResources newer, ClusterResources older) =>
        older.Versions.Entries.All(
        one => newer.Versions.Entries.Any(other => other.Node == one.Node && other.Version >= one.Version));
}

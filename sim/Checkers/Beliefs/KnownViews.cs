using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Answers;

namespace Hyperscale.Det.Sim.Checkers.Beliefs;

/// <summary>What a manager must know of the resources of its workers (AD-41): the newest report of each,
/// whether it came from the worker or by gossip.</summary>
internal sealed class KnownViews(NodeId self)
{
    public static readonly Duration Staleness = Duration.FromSeconds(30);

    private readonly SortedMap<NodeId, (BootId Boot, WorkerAggregate Report, Instant At)> _workers = [];
    private readonly SortedMap<NodeId, (ManagerLocalView View, Instant At)> _views = [];
    private StateVersion _version;

    public void OnReported(NodeId worker, BootId boot, long sequence, WorkerResourceReport told, Instant now)
    {
        if (_workers.TryGetValue(worker, out var last) && last.Boot == boot
            && sequence <= last.Report.Version && now - last.At <= Staleness)
            return;
        var isOver = told.OverBudget is not null;
        _workers[worker] =
            (boot, new(worker, sequence, told.Cores, told.Total, told.MemoryTotalBytes, isOver), now);
    }

    public void OnGossiped(IEnumerable<ManagerLocalView> views, Instant now)
    {
        foreach (var view in views.Where(view => view.Manager != self && view.Age <= Staleness))
        {
            var isKnown = _views.TryGetValue(view.Manager, out var last) && now - last.At <= Staleness;
            if (!isKnown || view.Version > last.View.Version) _views[view.Manager] = (view, now - view.Age);
        }
    }

    /// <summary>Compares what it tells other managers with the model; null if it is right.</summary>
    public string? FindError(IReadOnlyList<ManagerLocalView> told, Instant now)
    {
        if (told.FirstOrDefault(view => view.Manager == self) is not { } own || own.Version <= _version)
            return "no new view of its own";
        _version = own.Version;
        var right = ListViews(now).Append(own with { Workers = [.. ListOwnWorkers(now)], Age = default })
            .OrderBy(view => view.Manager).ToList();
        var isRight = told.Count == right.Count && told.Zip(right).All(pair =>
            pair.First with { Workers = pair.Second.Workers } == pair.Second
            && pair.First.Workers.SequenceEqual(pair.Second.Workers));
        return isRight ? null : $"{Describe(told)}; right is {Describe(right)}";
    }

    /// <summary>The same for what it tells the gates.</summary>
    public string? FindError(ClusterResources? told, Instant now)
    {
        var newest = ListViews(now).SelectMany(view => view.Workers).Concat(ListOwnWorkers(now))
            .GroupBy(report => report.Worker, (_, same) => same.MaxBy(report => report.Version)).ToList();
        if (told is null) return newest.Count == 0 ? null : $"nothing; it knows of {newest.Count} workers";
        var found = new Differences { Subject = "the sum of its workers, which" };
        found.Compare("workers", told.Workers, newest.Count);
        found.Compare("workers over their budget", told.OverBudget, newest.Count(one => one.IsOverBudget));
        found.Compare("cores", told.Cores, newest.Sum(one => one.Cores));
        found.Compare("memory", told.MemoryTotalBytes, newest.Sum(one => one.MemoryTotalBytes));
        Compare("used CPU", usage => usage.CpuPercent);
        Compare("used memory", usage => usage.MemoryBytes);
        Compare("a variance of CPU", usage => usage.CpuDeviation * usage.CpuDeviation);
        Compare("a variance of memory", usage => usage.MemoryDeviation * usage.MemoryDeviation);
        var versions = told.Versions.Entries.Where(entry => entry.Node != self);
        if (!versions.SequenceEqual(ListViews(now).Select(view => (view.Manager, view.Version))))
            found.Add("names other views than it has");
        return found.First;

        // Each message rounds the numbers again.
        void Compare(string what, Func<ResourceUsage, double> read)
        {
            var (sum, own) = (newest.Sum(one => read(one.Usage)), read(told.Used));
            if (Math.Abs(own - sum) > (sum / 1000) + newest.Count)
                found.Add($"has {what} of {own}, not {sum}");
        }
    }

    private static string Describe(IEnumerable<ManagerLocalView> views) =>
        string.Join("; ", views.Select(view =>
        $"{view.Manager} at {view.Version}, {view.Age} old, with "
        + string.Join(", ", view.Workers.Select(one => $"report {one.Version} of {one.Worker}"))));

    private IEnumerable<WorkerAggregate> ListOwnWorkers(Instant now) =>
        _workers.Values.Where(one => now - one.At <= Staleness).Select(one => one.Report);

    private IEnumerable<ManagerLocalView> ListViews(Instant now) => _views.Values
        .Where(one => now - one.At <= Staleness).Select(one => one.View with { Age = now - one.At });
}

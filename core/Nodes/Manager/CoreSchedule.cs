using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>Estimates when each worker will have free cores, from what runs there.</summary>
internal sealed class CoreSchedule
{
    private readonly SortedMap<NodeId, long[]> _freeAt = [];

    public void AddWorker(NodeId worker, int cores) => _freeAt.Add(worker, new long[cores]);

    /// <summary>Marks cores as used for <paramref name="left"/> from now on. Cores that the worker does not
    /// have are ignored.</summary>
    public void AddRunning(NodeId worker, int cores, Duration left)
    {
        var freeAt = _freeAt[worker];
        // The list is sorted: free cores come first.
        Array.Fill(freeAt, left.Nanoseconds, 0, Math.Min(cores, freeAt.Length));
        Array.Sort(freeAt);
    }

    /// <summary>The workers that first have their cores free at the same time, ties by name, and when.
    /// Null if too few are large enough.</summary>
    public (IReadOnlyList<NodeId> Workers, Duration At)? FirstFor(CoreNeed need)
    {
        var first = _freeAt
            .Where(worker => worker.Value.Length >= need.Cores && !need.Except.Contains(worker.Key))
            .Select(worker => (Worker: worker.Key, At: worker.Value[need.Cores - 1]))
            .OrderBy(free => free.At).ThenBy(free => free.Worker).Take(need.Workers).ToList();
        return first.Count < need.Workers
            ? null
            : ([.. first.Select(free => free.Worker)], new Duration(first[^1].At));
    }
}

using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>Tells whether the workers that a datacenter had under earlier managers have stopped their load.
/// </summary>
/// <remarks>New managers prove nothing, because the earlier hosts may only be cut off. Nor does a worker with
/// the same id. But a worker's process follows new managers only after its load has stopped.</remarks>
/// <param name="firstHeardAt">The gate knows nothing about the time before.</param>
[Fingerprinted]
public sealed partial class EarlierWorkers(Instant firstHeardAt)
{
    // The processes that have not followed other managers yet.
    private readonly SortedMap<ulong, (ClusterHistory History, Instant LeftAt)> _awaited = [];
    private ClusterHistory? _history;

    // The workers of the present managers; null if they have not named them all.
    private IReadOnlyList<ulong>? _present;
    private Instant? _changedAt;
    private Instant _unknownUntil = firstHeardAt;

    /// <summary>Whether the managers have changed since then, and no earlier worker can still send load.
    /// </summary>
    public bool HaveStopped(Instant since) =>
        _changedAt >= since && _unknownUntil <= since && _awaited.Values.All(worker => worker.LeftAt < since);

    /// <param name="history">Of the leader; null if it has told none.</param>
    public void OnLeaderHeard(ClusterHistory? history, ManagerReport? report, Instant now)
    {
        if (_history is { } earlier && earlier.Contradicts(history)) OnManagersChanged(earlier, now);
        _history = history ?? _history;
        if (report is not { ListsWorkers: true } || _history is null) return;

        // A silent worker loses its lease, and the gate waits for that in any case.
        var workers = report.Workers.Where(worker => !worker.ObeysOthers)
            .Where(worker => worker.State is not (NodeState.Silent or NodeState.Stopped)).ToList();
        List<ulong> boots = [.. workers.Select(worker => worker.Boot?.Value).OfType<ulong>()];
        var isComplete = boots.Count == workers.Count && report.Workers.Count < ManagerReport.WorkersMax;
        _present = isComplete ? boots : null;
        foreach (var boot in boots)
        {
            var hasFollowed = _awaited.TryGetValue(boot, out var was) && was.History.Contradicts(_history);
            if (hasFollowed) _awaited.Remove(boot);
        }
    }

    private void OnManagersChanged(ClusterHistory earlier, Instant now)
    {
        _changedAt = now;
        foreach (var boot in _present ?? []) _awaited[boot] = (earlier, now);
        if (_present is null || _awaited.Count > ManagerReport.WorkersMax)
        {
            _awaited.Clear();
            _unknownUntil = now;
        }

        _present = null;
    }
}

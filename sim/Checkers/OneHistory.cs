using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A ledger group has one committed history: all replicas commit the same entry at each
/// op.</summary>
/// <remarks>Each hash includes all earlier entries, so equal hashes mean equal histories.</remarks>
public sealed class OneHistory() : ReplicaChecker("one-history", CheckerViews.None)
{
    // The hash of each committed op. Op 0 is the empty log. Null if no log showed it so far.
    private readonly SortedMap<(string Home, int Group), List<ulong?>> _histories = [];

    // The replicas that were primaries after their last change.
    private readonly HashSet<VsrReplica> _primaries = [];

    protected override void OnMoved(SimHost host, VsrReplica replica, Outbox<NodeEffect> effects)
    {
        var key = LedgerOf(host, replica.Group);
        if (!_histories.TryGetValue(key, out var history))
            _histories.Add(key, history = [LogPosition.Start.Hash]);
        var log = replica.Log;
        var wasPrimary = _primaries.Remove(replica);
        if (replica.IsPrimary) _primaries.Add(replica);
        // A primary with a short log can commit entries, drop them and leave its view, all in one step.
        if (World.Plan.Build is not null || wasPrimary || replica.IsPrimary)
            while (history.Count <= log.Base.Op) history.Add(null);
        Require(log.Base.Op < history.Count,
            $"{host.Id} has a state of group {replica.Group} up to op {log.Base.Op}; "
            + $"committed were {history.Count - 1}");
        Same(host, replica, history, log.Base.Op);
        Same(host, replica, history, Math.Min(replica.Commit, history.Count - 1));
        for (long op = history.Count; op <= replica.Commit; op++) history.Add(log.At(op).Hash);
    }

    private void Same(SimHost host, VsrReplica replica, List<ulong?> history, long op)
    {
        var found = replica.Log.At(op).Hash;
        var known = history[(int)op] ??= found;
        Require(found == known,
            $"{host.Id} committed {found:x16} at op {op} of group {replica.Group} in view {replica.View}; "
            + $"{known:x16} was committed there");
    }
}

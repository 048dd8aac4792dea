using Hyperscale.Det.Foundations.Replication;

namespace Hyperscale.Det.Sim.Search.Small.Replicas;

/// <summary>The one log that a group stands for, and what each replica owes to it.</summary>
internal sealed class VsrTruth(Rules rules)
{
    public const string OneHistory = "one-history";
    public const string KeepsPromises = "keeps-promises";
    public const string ViewsKeepCommits = "views-keep-commits";
    public const string RecoveryIsWhole = "recovery-is-whole";
    public const string StateSent = "a state is sent";

    // Each entry, with the view of the replica that applied it first.
    private readonly List<(ulong Hash, long View)> _log = [];
    private readonly Dictionary<int, (int Op, long View)> _owed = [];

    public int Committed => _log.Count;

    /// <summary>Any entry that is committed by now may rest on that disk.</summary>
    public void OnDiskLost(int i) => _owed[i] = (Committed, _log.Count == 0 ? 0 : _log.Max(one => one.View));

    public void OnApplied(int i, VsrNode node, VsrEntry entry)
    {
        if (entry.Op == Committed + 1) _log.Add((entry.Hash, node.Replica!.View));
        rules.Require(
            OneHistory, entry.Follows(node.Applied) && IsCommitted(new LogPosition(entry.Op, entry.Hash)),
            () => $"{i} applies another entry at op {entry.Op} than the group has committed");
    }

    public void OnRestored(int i, VsrNode node) => rules.Require(
        OneHistory, IsCommitted(node.Applied),
        () => $"{i} takes a state at op {node.Applied.Op} that the group has not committed");

    public void OnViewStarted(int i, VsrReplica replica, bool isPrimary)
    {
        if (isPrimary)
        {
            var op = _log.FindLastIndex(one => one.View < replica.View) + 1;
            var holds = op <= replica.Commit || replica.Log.Holds(new LogPosition(op, _log[op - 1].Hash));
            rules.Require(ViewsKeepCommits, holds, () => $"{i} starts view {replica.View} without op {op}");
        }

        if (!_owed.Remove(i, out var owed)) return;
        rules.Require(
            RecoveryIsWhole, replica.View >= owed.View && replica.Op >= owed.Op,
            () => $"{i} has recovered op {replica.Op} in view {replica.View}; before its disk was lost, op "
                + $"{owed.Op} was committed in view {owed.View}");
    }

    /// <param name="before">The replica's numbers before the step.</param>
    public void OnStep(int i, VsrNode node, (long View, long LastNormalView, long Commit) before)
    {
        var replica = node.Replica!;
        var rises = replica.View >= Math.Max(before.View, node.VotedIn) && replica.Commit >= before.Commit
            && replica.LastNormalView >= Math.Max(before.LastNormalView, node.Promised.View);
        rules.Require(
            KeepsPromises,
            rises && (node.Promised.View != replica.LastNormalView || node.Promised.Op <= replica.Op),
            () => $"{i} has voted in view {node.VotedIn} and acknowledged op {node.Promised.Op} in view "
                + $"{node.Promised.View}; it has op {replica.Op} of view {replica.LastNormalView} in view "
                + $"{replica.View}, and had {before}");
    }

    private bool IsCommitted(LogPosition position) =>
        position.Op == 0 || (position.Op <= Committed && _log[(int)position.Op - 1].Hash == position.Hash);
}

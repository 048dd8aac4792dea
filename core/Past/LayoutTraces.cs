using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Layouts;

/// <summary>What a log shows about the layout that it was written with, for directories without a
/// record.</summary>
/// <remarks>A log names no members, so it does not show every change. The handshake notices added
/// members.</remarks>
public sealed class LayoutTraces
{
    // With few groups, the messages of other nodes can leave the same records as a start without them.
    private const int GroupsForProofMin = 8;

    private readonly SortedMap<int, VsrDurable> _held;
    private readonly List<GroupRecord> _records = [];

    // By group: where in the records it last joined a view.
    private readonly SortedMap<int, int> _joinedAt = [];

    private LayoutTraces(SortedMap<int, VsrDurable> held) => _held = held;

    public bool HasEntries => _held.Values.Any(replica => replica.Log.Op > 0);

    /// <summary>A node without other replicas starts a view in all its groups in one step. Each takes three
    /// records: it joins the view, installs its log, and appends the first entry.</summary>
    private bool WasAlone =>
        _held.Count >= GroupsForProofMin && _joinedAt.Count == _held.Count
        && _joinedAt.Values.Select((at, place) => at - (3 * place)).Distinct().Count() == 1
        && _joinedAt.Values.All(at =>
            Follows<VsrRecord.LogInstalled>(at, 1) && Follows<VsrRecord.Appended>(at, 2));

    /// <summary>A view that started later than the node joined it has needed the votes of others.</summary>
    private bool WorkedWithOthers => _joinedAt.Any(joined =>
        _held[joined.Key].LastNormalView == _held[joined.Key].View
        && !Follows<VsrRecord.LogInstalled>(joined.Value, 1));

    /// <summary>Null if the directory has no log that can be read.</summary>
    public static LayoutTraces? In(IReadOnlyList<DiskFile> files) =>
        DiskCopy.Open(files, out _) is var (_, log) ? Of(log) : null;

    /// <inheritdoc cref="In"/>
    public static LayoutTraces? Of(RecoveredLog log)
    {
        var payloads = log.Records.Select(record => record.Payload);
        if (LedgerCopies.Read(log.Snapshot, payloads) is not { Count: > 0 } held) return null;
        var traces = new LayoutTraces(held);
        var reader = new RecordReader();
        foreach (var payload in payloads)
        {
            if (!reader.TryTake(payload.Span, out var record) || record is null) continue;
            if (record.Record is VsrRecord.ViewJoined) traces._joinedAt[record.Group] = traces._records.Count;
            traces._records.Add(record);
        }

        return traces;
    }

    /// <summary>Why the node cannot have written the log with this layout; null if it can.</summary>
    public string? Contradiction(NodeId node, DataLayout layout)
    {
        foreach (var group in _held.Keys)
        {
            if (!layout.ReplicasOf(group).Contains(node))
                return $"it has ledger group {group}, which the node file does not give to {node}";
        }

        // A node stores nothing of a group before it has met a quorum, unless it is the first leader. So this
        // also refuses a few clusters that never had enough gates up. But removed gates show no other way.
        var hasMetAll = _held.Values.All(replica => replica.LastNormalView > 0);
        for (var group = 0; group < layout.LedgerGroups; group++)
        {
            var replicas = layout.ReplicasOf(group);
            if (!_held.ContainsKey(group) && replicas.Contains(node) && (hasMetAll || replicas[0] == node))
                return $"it lacks ledger group {group}, which the node file gives to {node} (if the file is "
                    + "unchanged, start all gates once with the earlier release)";
        }

        var copies = layout.ReplicasOf(0).Count;
        if (copies > 1 && WasAlone)
            return $"{node} kept its jobs alone, but the node file gives each job to {copies} gates";
        return copies == 1 && WorkedWithOthers
            ? $"{node} shared its ledger with other nodes, but by the node file it keeps the ledger alone"
            : null;
    }

    private bool Follows<T>(int at, int distance)
        where T : VsrRecord =>
        at + distance < _records.Count
        && _records[at + distance] is { Record: T } next && next.Group == _records[at].Group;
}

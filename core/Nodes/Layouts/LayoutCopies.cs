using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Layouts;

/// <summary>Decides whether copies of gates' directories are enough for a new cluster, which may have other
/// gates; and whether copies of managers fit a datacenter.</summary>
public sealed class LayoutCopies
{
    private readonly List<WalIdentity> _owners = [];
    private readonly List<DataLayout> _layouts = [];
    private readonly List<LayoutOrigin> _origins = [];

    public void Add(WalIdentity owner, IReadOnlyList<DiskFile> files)
    {
        _owners.Add(owner);
        if (LayoutFile.In(files) is { } recorded) _layouts.Add(recorded.Layout);
        _origins.Add(LayoutDecision.OriginOf(files));
    }

    /// <summary>Why the copies cannot become a cluster of this topology; null if they can.</summary>
    public string? Refusal(Topology topology, LedgerCopies ledgers)
    {
        if (_owners.Any(owner => owner.ClusterId != _owners[0].ClusterId))
            return "the copies are of different clusters";
        if (_layouts.Exists(layout => layout.Managers.Count > 0))
            return "a copy is of a manager; restore gates only from copies of gates";
        // So nodes that still have newer data refuse to work with the restored ones.
        if (_owners[0].ClusterId == topology.ClusterId)
            return $"the copies are of cluster '{topology.ClusterId}'; write another clusterId into the "
                + $"files of all nodes, such as '{topology.ClusterId}-2'. Nodes with newer data then stay "
                + "apart";
        // The empty log of an added gate can have a higher view than the log with the jobs.
        if (_layouts.Any(layout => layout.ChangesTo(_layouts[0]).Count > 0)
            || (_origins.Contains(LayoutOrigin.Inherited) && _origins.Contains(LayoutOrigin.New)))
            return "the copies are of gates that never worked together; leave out the copies of gates that "
                + "were added later";
        var groups = GroupsOf(ledgers);
        if (groups > topology.LedgerGroups)
            return $"the copies have ledger group {groups - 1}, but the files say \"ledgerGroups\": "
                + $"{topology.LedgerGroups}; use the number that the cluster had";

        return _layouts.Count > 0 ? MissingGroup(_layouts[0], ledgers) : MissingGroup(ledgers);
    }

    /// <summary>Why the copies cannot become the data of this manager; null if they can.</summary>
    public string? RefusalFor(NodeId manager, Topology topology, LedgerCopies ledgers)
    {
        var managers = topology.ReplicasOf(manager, group: 0);
        foreach (var owner in _owners)
        {
            if (owner.ClusterId == topology.ClusterId && managers.Contains(owner.Node)) continue;
            return $"a copy is of {owner.Node} in cluster '{owner.ClusterId}'; restore {manager} only from "
                + $"copies of {string.Join(", ", managers)} in cluster '{topology.ClusterId}'";
        }

        return ledgers.Groups.Count > 0
            ? null
            : "the copies have no data; run 'hyperscale init' for all managers of the datacenter instead";
    }

    /// <summary>What the new cluster will not keep; null if it keeps everything.</summary>
    public string? Warning(Topology topology, LedgerCopies ledgers)
    {
        var groups = GroupsOf(ledgers);
        if (groups >= topology.LedgerGroups) return null;
        if (groups == 0)
            return "the copies have no jobs; if the cluster had some, restore copies of its other gates";
        // Without a record, missing last groups look like groups that never existed.
        var kept = _layouts.Count > 0
            ? "All jobs are kept, but submitting"
            : $"The copies do not record this number. If the cluster had more than {groups} groups, jobs are "
                + "missing: restore again with copies of all its gates. Submitting";
        return $"ledgerGroups rises from {groups} to {topology.LedgerGroups}. {kept} again with an earlier "
            + "idempotency key can make a second job";
    }

    private string? MissingGroup(DataLayout earlier, LedgerCopies ledgers)
    {
        for (var group = 0; group < earlier.LedgerGroups; group++)
        {
            if (ledgers.Groups.Contains(group)) continue;
            var keepers = earlier.ReplicasOf(group);
            if (ledgers.IsLost(group) || !_owners.Any(owner => keepers.Contains(owner.Node)))
                return $"no copy has ledger group {group}; add a copy of {string.Join(" or ", keepers)}";
        }

        return null;
    }

    // Without a record, the earlier gates are unknown. The new topology says nothing about them.
    private string? MissingGroup(LedgerCopies ledgers)
    {
        var shown = GroupsOf(ledgers);
        for (var group = 0; group < ProtocolLimits.GroupsMax; group++)
        {
            if (ledgers.IsLost(group) || (group < shown && !ledgers.Groups.Contains(group)))
                return $"no copy has ledger group {group}; add copies of the other gates that the cluster "
                    + "had. If none is missing, start all of them once and back them up again";
        }

        return null;
    }

    private int GroupsOf(LedgerCopies ledgers) => Math.Max(
        _layouts.FirstOrDefault()?.LedgerGroups ?? 0, ledgers.Groups.DefaultIfEmpty(-1).Max() + 1);
}

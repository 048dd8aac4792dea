using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Layouts;

/// <summary>The gates, or the managers of one datacenter, whose directories must be written anew.</summary>
/// <param name="Sources">The directories with the earlier layout.</param>
/// <param name="Copies">The newest log of each group among them.</param>
public sealed record LedgerMove(
    DataLayout From, DataLayout To, IReadOnlyList<StoppedNode> Sources, LedgerCopies Copies)
{
    public IReadOnlyList<NodeId> Members => To.Managers.Count > 0 ? To.Managers : To.Gates;
}

/// <summary>Decides whether the directories of a stopped cluster are enough to give it other gates or
/// managers.</summary>
/// <remarks>Each group needs a majority of its earlier replicas, because only a majority surely has every
/// committed entry. All new members are written in one run: two runs with other sources could put different
/// logs into one view.</remarks>
/// <param name="Refusal">What is wrong, and what to do; null if the moves are safe.</param>
public sealed record ResizeDecision(string? Refusal, IReadOnlyList<LedgerMove> Moves)
{
    /// <param name="topology">What the node files say now.</param>
    /// <param name="given">The gates and managers whose directories can be written.</param>
    /// <param name="found">Their directories, and those of removed nodes.</param>
    public static ResizeDecision Of(
        Topology topology, IReadOnlyList<NodeId> given, IReadOnlyList<StoppedNode> found)
    {
        foreach (var node in found)
            if (Misfit(node, topology, found) is { } misfit) return Refused(misfit);
        var moves = new List<LedgerMove>();
        var ledgers = topology.Datacenters.Select(datacenter => datacenter.Managers).Prepend(topology.Gates);
        foreach (var members in ledgers.Where(members => members.Any(given.Contains)))
        {
            var wanted = DataLayout.Of(topology, members[0]);
            var own = found.Where(node => GetRecord(node).Layout.Datacenter == wanted.Datacenter).ToList();
            var sources = own.FindAll(node => GetRecord(node).Layout.ChangesTo(wanted).Count > 0);
            if (own.Count == 0)
                return Refused(
                    $"no directory has data of {Names(members)}; check where the directories are. If these "
                    + "nodes are of a new datacenter, run 'hyperscale init' for them first");
            if (sources.Count == 0) continue;
            var move = new LedgerMove(GetRecord(sources[0]).Layout, wanted, sources, new LedgerCopies());
            if ((Mixture(move, own) ?? LeftOut(move, topology, given) ?? TooFew(move)) is { } refusal)
                return Refused(refusal);
            foreach (var source in sources) source.AddTo(move.Copies);
            moves.Add(move);
        }

        return new ResizeDecision(null, moves);
    }

    private static ResizeDecision Refused(string refusal) => new(refusal, []);

    private static string? Misfit(StoppedNode node, Topology topology, IReadOnlyList<StoppedNode> found)
    {
        if (node.Owner.ClusterId != topology.ClusterId)
            return $"{node.Place} is of cluster '{node.Owner.ClusterId}', not of '{topology.ClusterId}'";
        if (found.FirstOrDefault(other => other != node && other.Owner.Equals(node.Owner)) is { } twin)
            return $"{node.Place} and {twin.Place} are both of {node.Owner.Node}; use only the newer one";
        if (node.Record?.Layout is not { } layout)
            return $"{node.Place} has not recorded its topology; start {node.Owner.Node} once with this "
                + "release and its earlier file";
        if (layout.LedgerGroups != topology.LedgerGroups)
            return $"{node.Place} has ledgerGroups {layout.LedgerGroups}, but the files say "
                + $"{topology.LedgerGroups}; this number cannot change here, because it places the "
                + "idempotency keys";
        return layout.Datacenter != "" && topology.Datacenter(layout.Datacenter) is null
            ? $"{node.Place} is of datacenter '{layout.Datacenter}', which the files do not have"
            : null;
    }

    // The empty log of a node that was made later can have a higher view than the log with the jobs.
    private static string? Mixture(LedgerMove move, List<StoppedNode> own)
    {
        var first = move.Sources[0];
        if (own.Find(node => !node.IsUnused && !move.Sources.Contains(node)) is { } early)
            return $"{early.Place} has data of the new topology already, but {first.Place} has not. Move the "
                + "directory away that does not have the cluster's jobs";
        if (StoppedNode.FindStrangers(move.Sources) is { } strangers) return strangers;
        var odd = move.Sources.FirstOrDefault(one => GetRecord(one).Layout.ChangesTo(move.From).Count > 0);
        if (odd is not null)
            return $"{odd.Place} and {first.Place} were made for different topologies; move the outdated one "
                + "away";
        return move.Sources.Any(node => GetRecord(node).Origin == LayoutOrigin.Inherited)
            && move.Sources.FirstOrDefault(node => GetRecord(node).Origin == LayoutOrigin.New) is { } added
                ? $"{added.Place} was made later than the others and never worked with them; move it away"
                : null;
    }

    // Managers record the gates too, so other gates concern every directory.
    private static string? LeftOut(LedgerMove move, Topology topology, IReadOnlyList<NodeId> given)
    {
        var isOfAll = move.From.ChangesTo(move.To).Any(change => change.Field != "managers");
        var needed = isOfAll ? topology.Members.Select(member => member.Node) : move.Members;
        return needed.Where(node => !given.Contains(node)).ToList() is { Count: > 0 } missing
            ? $"this change also concerns {Names(missing)}; name the files of all of them in one command"
            : null;
    }

    private static string? TooFew(LedgerMove move)
    {
        for (var group = 0; group < move.From.LedgerGroups; group++)
        {
            var keepers = move.From.ReplicasOf(group);
            var missing = keepers
                .Where(keeper => !move.Sources.Any(one => one.Owner.Node == keeper && one.Remembers(group)))
                .ToList();
            var (held, needed) = (keepers.Count - missing.Count, (keepers.Count / 2) + 1);
            if (keepers.Count == 0 || held >= needed) continue;
            return $"too few copies: ledger group {group} has {held} of {keepers.Count}, and needs {needed}. "
                + $"The directories of {Names(missing)} are missing, damaged or not yet recovered. Name "
                + "those of removed nodes with --removed";
        }

        return null;
    }

    /// <summary>The layout file of a directory that <see cref="Misfit"/> has accepted.</summary>
    private static LayoutFile GetRecord(StoppedNode node)
    {
        Invariant.Holds(node.Record is not null);
        return node.Record;
    }

    private static string Names(IEnumerable<NodeId> nodes) => string.Join(", ", nodes);
}

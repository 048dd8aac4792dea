using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Repairs;

/// <summary>Makes new gates, or new managers of a datacenter, from backups.</summary>
public sealed class RestorePlan(IReadOnlyList<RepairTarget> targets, IReadOnlyList<FoundDirectory> backups)
    : IRepairPlan
{
    private readonly LedgerCopies _ledgers = new();
    private readonly LayoutCopies _layouts = new();
    private readonly List<string> _warnings = [];

    public string Command => "restore";

    public IReadOnlyList<string> Places => [.. targets.Select(target => target.Place)];

    public IReadOnlyList<NodeId> Nodes => [.. targets.Select(target => target.Node)];

    /// <summary>What the restored cluster has.</summary>
    public JobCount Count { get; private set; }

    /// <summary>The jobs that were open. The new gates hold them.</summary>
    public IReadOnlyList<JobSummary> Held { get; private set; } = [];

    /// <summary>The files that jobs need, and that no backup has intact.</summary>
    public IReadOnlyList<FileId> Missing { get; private set; } = [];

    public IReadOnlyList<string> Warnings => _warnings;

    private bool IsOfManagers => targets[0].Layout.Managers.Count > 0;

    public RepairDecision Decide(IReadOnlyList<FoundDirectory> found)
    {
        if ((AddBackups() ?? FindUsed(found)) is { } refusal) return RepairDecision.Refuse(refusal);
        var jobs = IsOfManagers
            ? CopiedJobs.ReadManagers(_ledgers)
            : CopiedJobs.ReadGates(_ledgers, targets[0].Topology.LedgerGroups);
        if (jobs is null) return RepairDecision.Refuse("this release cannot read the jobs in the copies");

        jobs.Hold(_ledgers);
        Held = jobs.Open;
        Missing = JobFileCopies.ListMissing(jobs.Files, backups);
        Count = jobs.Count(Missing);

        var contents = new List<NewContents>();
        foreach (var (target, directory) in targets.Zip(found))
        {
            var state = DiskIdentity.Rebuild(target.Start, ListRecords(target), isRestore: true);
            if (state.Fault is { } fault) return RepairDecision.Refuse(fault.Message);
            var files = JobFileCopies.Plan(jobs.ListFiles(target.Groups), backups);
            var log = target.WithLayout(state, LayoutOrigin.New);
            contents.Add(new NewContents(directory, [.. files, .. log]));
        }

        return new RepairDecision(null, contents);
    }

    /// <summary>A directory with which no node has started has nothing to lose.</summary>
    private static string? FindUsed(IReadOnlyList<FoundDirectory> found)
    {
        var used = found.FirstOrDefault(directory => directory.DataNames.Count > 0
            && !DiskIdentity.IsUnused(directory.Files) && !DiskIdentity.IsJustRestored(directory.Files));
        return used is null
            ? null
            : $"{used.Place} already belongs to a node; stop it, and move the directory away";
    }

    private string? AddBackups()
    {
        var nodes = new List<StoppedNode>();
        foreach (var backup in backups)
        {
            if (NodeCopy.OpenBackup(backup, out var fault) is not { } node)
                return $"{backup.Place} is not a whole backup: {fault}";
            if (!BackupManifest.IsIn(backup))
                _warnings.Add($"{backup.Place} is of an earlier release, and has no checksums; check the "
                    + "number of jobs");
            node.AddTo(_ledgers);
            _layouts.Add(node.Owner, backup.Files);
            nodes.Add(node);
        }

        if (!IsOfManagers && _layouts.Warning(targets[0].Topology, _ledgers) is { } warning)
            _warnings.Add(warning);
        return FindMisfit() ?? StoppedNode.FindStrangers(nodes);
    }

    private string? FindMisfit()
    {
        if (!IsOfManagers) return _layouts.Refusal(targets[0].Topology, _ledgers);
        return targets.Select(target => _layouts.RefusalFor(target.Node, target.Topology, _ledgers))
            .FirstOrDefault(refusal => refusal is not null);
    }

    private IEnumerable<ReadOnlyMemory<byte>> ListRecords(RepairTarget target)
    {
        if (!IsOfManagers) return _ledgers.RecordsOf(target.Groups);

        var place = target.Layout.Managers.ToList().IndexOf(target.Node);
        var mark = StartDecision.DrawLife(target.Now, target.Nonce);
        return _ledgers.RecordsOfManager(ClusterHistory.Of(place, mark));
    }
}

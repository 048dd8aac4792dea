using System.Text;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Repairs;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Disk;

namespace Hyperscale.Det.Tests.Sim.Cluster.Disk;

/// <summary>Three stopped gates with two open jobs that need a file, and a manager.</summary>
internal sealed class RepairBench(ulong seed)
{
    public const string Backup = "backup";

    private static readonly byte[] Script = Encoding.UTF8.GetBytes("echo load");
    private static readonly NodeId Manager = NodeId.Of("east/manager-1");
    private static readonly Topology Three = CreateTopology("shop", [1, 2, 3]);

    private readonly Rng _rng = new(seed);
    private readonly SortedKeys<string> _written = [];

    public static FileId File { get; } = new(FileId.HashOf(Script), Script.Length);

    public SimDisks Disks { get; } = new(new Rng(seed));

    /// <summary>Gives the disks what the command needs, and returns a maker of its plans.</summary>
    public Func<IRepairPlan> Prepare(string command)
    {
        if (command != "init")
            foreach (var gate in Three.Gates) WriteGate(gate, jobs: 2, mark: 1);
        if (command == "resize") Disks.Run(new InitPlan([CreateTarget(Manager, Three)], keepsUsed: false));
        if (command == "restore") BackUp("gate-1", Backup);

        Func<IRepairPlan> createPlan = command switch
        {
            "init" => () => new InitPlan(CreateTargets(Three, Three.Gates), keepsUsed: false),
            "recover" => () => new RecoverPlan(CreateTarget(Three.Gates[0], Three), asked: null),
            "backup" => () => new BackupPlan(Take("gate-1"), Backup),
            "restore" => () => PlanRestore(Backup),
            _ => PlanResize,
        };
        _written.UnionWith(createPlan().Places);
        return createPlan;
    }

    /// <param name="mark">What the gate has drawn at its first start.</param>
    public void WriteGate(NodeId gate, int jobs, long mark, long view = 1)
    {
        var start = new DiskStart(
            new WalIdentity(Three.ClusterId, gate), _rng.Next(), default, Replicas: 3, EmptyDisk.Unknown);
        var directory = Disks[gate.Name] = new SimDirectory();
        var layout = new LayoutFile(DataLayout.Of(Three, gate), LayoutOrigin.New);
        var state = DiskIdentity.Rebuild(start, CreateRecords(jobs, mark, view), isRestore: false);
        foreach (var command in state.Commands.Concat(layout.Write())) directory.Execute(command);
        directory.Put(WalFiles.JobFiles, []);
        directory.Put($"{WalFiles.JobFiles}/{File.Name}", Script);
    }

    public void BackUp(string gate, string into) =>
        Assert.Equal(RepairVerdict.Done, Disks.Run(new BackupPlan(Take(gate), into)));

    public RestorePlan PlanRestore(params string[] backups)
    {
        var topology = CreateTopology("shop-2", [4, 5]);
        return new RestorePlan(CreateTargets(topology, topology.Gates), [.. backups.Select(Disks.Read)]);
    }

    /// <summary>One gate stays, one is added, and two leave.</summary>
    public ResizePlan PlanResize()
    {
        var topology = CreateTopology("shop", [1, 4]);
        return new ResizePlan(CreateTargets(topology, [.. topology.Gates, Manager]), ["gate-2", "gate-3"]);
    }

    /// <summary>The jobs and files that each directory of the command has.</summary>
    public string DescribeAll() => string.Join('\n', _written.Select(place =>
    {
        var directory = Disks.Read(place);
        var copy = NodeCopy.Take(directory, out var fault);
        var gates = string.Join(", ", copy?.Node.Record?.Layout.Gates ?? []);
        return $"{place}: {copy?.Count.ToString() ?? fault}; {gates}; {directory.IntactFiles.Count} files";
    }));

    private static Topology CreateTopology(string cluster, int[] gates) => new(
        cluster, [.. gates.Select(number => NodeId.Of($"gate-{number}"))],
        [new DatacenterTopology("east", [Manager])], LedgerGroups: 1, ReplicasPerGroup: gates.Length);

    private static IEnumerable<ReadOnlyMemory<byte>> CreateRecords(int jobs, long mark, long view)
    {
        var text = $$"""
            { "name": "kept",
              "files": [{ "name": "run.sh", "sha256": "{{File.Sha256}}", "bytes": {{File.Bytes}} }],
              "workflows": [{ "name": "main", "kind": "exec", "duration": "1s",
                              "exec": { "command": ["sh"] } }] }
            """;
        var spec = JobSpecReader.Read(Encoding.UTF8.GetBytes(text), target: null, faults: []);
        Assert.NotNull(spec);
        var terms = GateConfig.Default.TermsOf(spec);
        var created = JobCommandCodec.Encode(new JobCommand.JobCreated(spec, null, terms));
        var entries = new List<VsrEntry>();
        for (var end = LogPosition.Start; entries.Count < jobs; end = new(entries.Count, entries[^1].Hash))
            entries.Add(VsrEntry.After(end, view, new WallTime(1), created));

        VsrRecord[] records =
        [
            new VsrRecord.LogInstalled(view, LogPosition.Start, default, null, entries, jobs),
            new VsrRecord.HistoryKnown(new ClusterHistory([mark, mark, 1], [])),
        ];
        foreach (var record in records)
        {
            var writer = new FieldWriter();
            GroupRecord.Write(writer, new GroupRecord(0, record));
            yield return writer.ToArray();
        }
    }

    private NodeCopy Take(string gate)
    {
        var copy = NodeCopy.Take(Disks.Read(gate), out _);
        Assert.NotNull(copy);
        return copy;
    }

    private List<RepairTarget> CreateTargets(Topology topology, IEnumerable<NodeId> nodes) =>
        [.. nodes.Select(node => CreateTarget(node, topology))];

    private RepairTarget CreateTarget(NodeId node, Topology topology) =>
        new(node, topology, node.Name, _rng.Next(), new WallTime(1_800_000_000_000));
}

using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Gate.Archive;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Disk;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Plays the operator who makes a new cluster from the data of an old one. The decisions are those
/// of the commands <c>backup</c>, <c>restore</c> and <c>resize</c>.</summary>
internal sealed class ClusterRebuild(World old, PlannedRebuild planned)
{
    public const string Rule = "rebuild-keeps-jobs";

    private static readonly Duration Second = Duration.FromSeconds(1);

    private readonly List<IReadOnlyList<DiskFile>> _backups = [];
    private readonly SimJobFiles _files = new();

    /// <summary>Runs the old cluster until its faults end, and then stops it in order.</summary>
    public void RunAndStop()
    {
        var stopAt = old.Plan.FaultsEnd - Second;
        if (planned is { BackupAt: { } at, Survivor: null })
            BackUp(Instant.Zero + Duration.Shorter(at, stopAt));
        old.RunUntil(Instant.Later(old.Now, Instant.Zero + stopAt));
        var nodes = old.Hosts.Where(host => host.Place.Role != NodeRole.Client).ToList();
        var giveUpAt = old.Now + NodeProcess.FlushWithin + (Second * 5);
        foreach (var host in nodes) host.StaysDown = true;
        while (nodes.Find(host => host.State != HostState.Down) is { } up)
        {
            if (old.Now > giveUpAt) throw Fail($"{up.Id} does not stop");
            foreach (var host in nodes)
                old.Faults.Inject(new PlannedFault.Stop(stopAt, host.Id.Name, Second, Restart: default));
            old.RunUntil(old.Now + (Second * 2));
        }

        if (planned.Survivor is not null) BackUp(old.Now);
    }

    /// <summary>The new cluster has no faults. Its users submit their jobs again, with the same keys.
    /// </summary>
    public Plan PlanNext()
    {
        var topology = old.Plan.Topology;
        var again = old.Plan.Operations.OfType<PlannedOperation.Submit>().Where(one => one.Key is not null)
            .Select(submit => submit with { At = Second * 8 });
        return old.Plan with
        {
            Seed = Rng.Mix(old.Plan.Seed),
            Topology = topology with
            {
                Gates = planned.Gates,
                Datacenters =
                    [.. topology.Datacenters.Select(one => one with { Managers = planned.Managers })],
            },
            FaultsEnd = Second * 20,
            Faults = [],
            Operations = [.. again],
            Overrides = [],
            Rebuild = null,
            Story = null,
        };
    }

    /// <summary>Writes the directories of the new cluster. Returns the jobs that a restore holds.</summary>
    public IReadOnlyList<JobId> Prepare(World next)
    {
        foreach (var host in next.Hosts) host.Clock.SetWall((old.Now - Instant.Zero).Milliseconds);
        if (planned.BackupAt is not null) return Restore(next);
        Resize(next);
        return [];
    }

    /// <summary>Backs the survivor up, and gives all managers of its datacenter new directories.</summary>
    public static void RestoreManagers(World world, SimHost survivor)
    {
        var ledgers = new LedgerCopies();
        var log = DiskCopy.Open(survivor.Directory.Read(), out var fault)?.Log
            ?? throw Fail($"no backup: {fault?.Message}");
        if (!ledgers.TryAdd(log.Snapshot, log.Records.Select(record => record.Payload)))
            throw Fail($"the backup of {survivor.Id} cannot be read");
        foreach (var (place, id) in world.Topology.ReplicasOf(survivor.Id, group: 0).Index())
        {
            var host = world.HostOf(id.Name);
            host.LoseDisk(new(world.Now - Instant.Zero, id.Name, DiskLossKind.MadeAnew, Second));
            var nonce = Rng.Draw(world.Plan.Seed, "restore", id.Name);
            var mark = StartDecision.DrawLife(host.Clock.WallAt(world.Now), nonce);
            host.WriteLog(ledgers.RecordsOfManager(ClusterHistory.Of(place, mark)));
        }
    }

    private static CheckFailedException Fail(string message) => new(Rule, message);

    /// <summary>A real node records its layout when it starts.</summary>
    private IReadOnlyList<DiskFile> ReadWithLayout(SimHost host)
    {
        var layout = new SimDirectory();
        foreach (var command in new LayoutFile(DataLayout.Of(old.Topology, host.Id), LayoutOrigin.New)
            .Write())
            layout.Execute(command);
        return [.. host.Directory.Read(), .. layout.Read()];
    }

    /// <summary>Copies one gate after the other, while they work.</summary>
    private void BackUp(Instant at)
    {
        foreach (var gate in old.Hosts.Where(host => host.Place.Role == NodeRole.Gate))
        {
            if (planned.Survivor is { } only && gate.Id.Name != only) continue;
            old.RunUntil(Instant.Later(at, old.Now + Second));
            var plan = DiskCopy.Write(ReadWithLayout(gate));
            if (plan.Fault is { } fault) throw Fail($"{gate.Id} cannot be copied: {fault.Message}");
            var copy = new SimDirectory();
            foreach (var command in plan.Commands) copy.Execute(command);
            _backups.Add(copy.Read());
            _files.CopyFrom(gate.Files);
        }
    }

    private List<JobId> Restore(World next)
    {
        var ledgers = new LedgerCopies();
        var layouts = new LayoutCopies();
        foreach (var backup in _backups)
        {
            var (owner, log) =
                DiskCopy.Open(backup, out var fault) ?? throw Fail($"no backup: {fault?.Message}");
            if (!ledgers.TryAdd(log.Snapshot, log.Records.Select(record => record.Payload)))
                throw Fail($"the backup of {owner.Node} cannot be read");
            layouts.Add(owner, backup);
        }

        var topology = next.Topology with { ClusterId = "restored" };
        next.Topology = topology;
        if (layouts.Refusal(topology, ledgers) is { } refusal) throw Fail($"restore refuses: {refusal}");
        var (held, _) = CopiedJobs.Hold(
            ledgers, () => new GateNode(topology.Gates[0], topology, GateConfig.Default).Ledger)
            ?? throw Fail("restore cannot read the jobs");
        foreach (var gate in topology.Gates.Select(id => next.HostOf(id.Name)))
        {
            var groups = Enumerable.Range(0, topology.LedgerGroups)
                .Where(group => topology.ReplicasOfGroup(group).Contains(gate.Id));
            gate.WriteLog(ledgers.RecordsOf([.. groups]));
            gate.Files.CopyFrom(_files);
        }

        return [.. held.Select(job => job.Id)];
    }

    private void Resize(World next)
    {
        var found = old.Hosts.Where(host => host.Place.HasDisk)
            .Select(host => StoppedNode.Of(host.Id.Name, ReadWithLayout(host))).OfType<StoppedNode>();
        var members = next.Hosts.Where(host => host.Place.HasDisk).ToList();
        var decision = ResizeDecision.Of(next.Topology, [.. members.Select(host => host.Id)], [.. found]);
        if (decision.Refusal is { } refusal) throw Fail($"resize refuses: {refusal}");
        foreach (var host in members)
        {
            var move = decision.Moves.FirstOrDefault(one => one.Members.Contains(host.Id));
            if (move is null) host.Inherit(old.HostOf(host.Id.Name).Directory);
            else host.WriteLog(move.Copies.RecordsOf(move.GroupsOf(host.Id)));
            foreach (var source in move?.Sources.Select(one => one.Place) ?? [host.Id.Name])
                host.Files.CopyFrom(old.HostOf(source).Files);
        }
    }
}

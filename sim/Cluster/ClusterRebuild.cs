using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Plays the operator who makes a new cluster from the data of an old one. It runs the code of
/// <c>backup</c>, <c>restore</c> and <c>resize</c>, and strikes some of their writes.</summary>
internal sealed class ClusterRebuild(World old, PlannedRebuild planned)
{
    public const string Rule = "rebuild-keeps-jobs";

    private static readonly Duration Second = Duration.FromSeconds(1);

    private readonly SimRepairs _repairs = new(old);
    private readonly List<string> _backups = [];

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
        _repairs.Resize(next);
        return [];
    }

    /// <summary>Backs the survivor up, and gives all managers of its datacenter new directories.</summary>
    public static void RestoreManagers(World world, SimHost survivor)
    {
        var repairs = new SimRepairs(world);
        var backup = repairs.BackUp(survivor);
        var managers = world.Topology.ReplicasOf(survivor.Id, group: 0).Select(id => world.HostOf(id.Name))
            .ToList();
        foreach (var host in managers)
            host.LoseDisk(new(world.Now - Instant.Zero, host.Id.Name, DiskLossKind.MadeAnew, Second));
        repairs.Restore(world, managers, [backup]);
    }

    private static CheckFailedException Fail(string message) => new(Rule, message);

    /// <summary>Copies one gate after the other, while they work.</summary>
    private void BackUp(Instant at)
    {
        foreach (var gate in old.Hosts.Where(host => host.Place.Role == NodeRole.Gate))
        {
            if (planned.Survivor is { } only && gate.Id.Name != only) continue;
            old.RunUntil(Instant.Later(at, old.Now + Second));
            _backups.Add(_repairs.BackUp(gate));
        }
    }

    private List<JobId> Restore(World next)
    {
        next.Topology = next.Topology with { ClusterId = "restored" };
        var gates = next.Hosts.Where(host => host.Place.Role == NodeRole.Gate).ToList();
        return [.. _repairs.Restore(next, gates, _backups).Held.Select(job => job.Id)];
    }
}

using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Nodes.Repairs;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Disk;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Runs an operator's commands on copies of the hosts' disks, and gives the hosts the result.
/// </summary>
internal sealed class SimRepairs(World old)
{
    private const int StrikesMax = 3;

    /// <summary>About as many commands as the repair of one directory has.</summary>
    private const int CommandsEach = 30;

    private readonly SimDisks _disks = new(Rng.Stream(old.Plan.Seed, "repair disks"));
    private readonly Rng _rng = Rng.Stream(old.Plan.Seed, "repairs");

    /// <summary>Returns the place of the backup.</summary>
    public string BackUp(SimHost host)
    {
        var place = $"backups/{host.Id}";
        var copy = NodeCopy.Take(_disks.Read(Collect(host, $"running/{host.Id}")), out var fault)
            ?? throw new CheckFailedException(ClusterRebuild.Rule, $"{host.Id} cannot be copied: {fault}");
        Run(() => new BackupPlan(copy, place));
        return place;
    }

    public RestorePlan Restore(World world, List<SimHost> hosts, IReadOnlyList<string> backups)
    {
        var plan = Run(() => new RestorePlan(CreateTargets(world, hosts), [.. backups.Select(_disks.Read)]));
        foreach (var host in hosts) Install(host);
        return plan;
    }

    public void Resize(World next)
    {
        var earlier = old.Hosts.Where(host => host.Place.HasDisk).Select(host => Collect(host, host.Id.Name));
        var members = next.Hosts.Where(host => host.Place.HasDisk).ToList();
        var removed = earlier.Except(members.Select(host => host.Id.Name)).ToList();
        Run(() => new ResizePlan(CreateTargets(next, members), removed));
        foreach (var host in members) Install(host);
    }

    private TPlan Run<TPlan>(Func<TPlan> createPlan) where TPlan : IRepairPlan
    {
        var commands = CommandsEach * createPlan().Places.Count;
        var strikes = new List<Strike>();
        for (var left = _rng.Below(StrikesMax + 1); left > 0; left--)
            strikes.Add(new Strike((int)_rng.Below(commands), _rng.Pick(Enum.GetValues<StrikeKind>())));
        return (TPlan)new StruckRepair(_disks, () => createPlan()).Run(strikes);
    }

    private List<RepairTarget> CreateTargets(World world, List<SimHost> hosts) => hosts.ConvertAll(host =>
        new RepairTarget(host.Id, world.Topology, host.Id.Name, _rng.Next(), host.Clock.WallAt(world.Now)));

    /// <summary>Puts the host's log, layout and files of jobs into one directory, as a real node has them.
    /// </summary>
    private string Collect(SimHost host, string place)
    {
        var directory = _disks[place];
        foreach (var file in host.Directory.Read().Where(file => WalFiles.IsState(file.Name)))
            directory.Put(file.Name, file.Bytes.Span);
        var layout = new LayoutFile(DataLayout.Of(old.Topology, host.Id), LayoutOrigin.New);
        foreach (var command in layout.Write()) directory.Execute(command);
        foreach (var file in host.Files.Kept)
            directory.Put($"{WalFiles.JobFiles}/{file.Name}", host.Files.ContentOf(file));
        return place;
    }

    private void Install(SimHost host)
    {
        var repaired = _disks.Read(host.Id.Name);
        var log = new SimDirectory();
        foreach (var file in repaired.Files.Where(file => WalFiles.IsState(file.Name)))
            log.Put(file.Name, file.Bytes.Span);
        host.Inherit(log);
        foreach (var file in repaired.IntactFiles)
            host.Files.Put(file, _disks[host.Id.Name].ContentOf($"{WalFiles.JobFiles}/{file.Name}"));
    }
}

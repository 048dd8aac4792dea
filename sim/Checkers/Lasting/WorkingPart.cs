using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary>The part of a world that works: a quorum of gates, and the workers that it reaches.</summary>
/// <remarks>It looks at machines and links, and never at what nodes believe.</remarks>
internal sealed class WorkingPart
{
    private readonly World _world;
    private readonly bool _hasHalfBroken;
    private readonly SortedDictionary<string, List<SimHost>> _workers = new(StringComparer.Ordinal);

    public WorkingPart(World world, bool hasHalfBroken = false)
    {
        _world = world;
        _hasHalfBroken = hasHalfBroken;
        var gates = world.Hosts.Where(host => host.Place.Role == NodeRole.Gate).ToList();
        foreach (var quorum in QuorumsOf(gates))
        {
            var reached = world.Topology.Datacenters
                .Select(datacenter => (datacenter.Name, Workers: WorkersOf(datacenter.Name, quorum)))
                .Where(datacenter => datacenter.Workers is not null).ToList();
            if (Gates.Count > 0 && reached.Count <= _workers.Count) continue;

            Gates = quorum;
            _workers.Clear();
            foreach (var (name, workers) in reached) _workers.Add(name, workers!);
        }
    }

    /// <summary>Empty without a quorum.</summary>
    public IReadOnlyList<SimHost> Gates { get; } = [];

    /// <summary>Whether a quorum of the datacenter's managers works, and reaches these gates.</summary>
    public bool Reaches(string datacenter) => _workers.ContainsKey(datacenter);

    public bool Has(SimHost worker) => WorkersIn(worker.Place.Datacenter).Contains(worker);

    /// <summary>All cores of each worker that works.</summary>
    public int[] SizesIn(string datacenter) => [.. WorkersIn(datacenter).Select(host => host.Place.Cores)];

    /// <summary>Their idle cores.</summary>
    public int[] IdleIn(string datacenter) =>
    [
        .. WorkersIn(datacenter).Select(host =>
            host.Place.Cores - _world.Processes.RunningOn(host.Place.Index).Sum(one => one.Workflow.Cores)),
    ];

    private List<SimHost> WorkersIn(string datacenter) => _workers.GetValueOrDefault(datacenter) ?? [];

    /// <summary>Null if no quorum of its managers reaches the gates.</summary>
    private List<SimHost>? WorkersOf(string datacenter, List<SimHost> gates)
    {
        var nodes = _world.Hosts.Where(host => host.Place.Datacenter == datacenter)
            .ToLookup(host => host.Place.Role);
        return QuorumsOf([.. nodes[NodeRole.Manager]])
            .Where(managers => managers.TrueForAll(manager => Links(manager, gates)))
            .Select(
                managers => nodes[NodeRole.Worker].Where(one => Works(one) && Links(one, managers)).ToList())
            .MaxBy(workers => workers.Sum(worker => worker.Place.Cores));
    }

    /// <summary>All members, or all but one. Each of their ledger groups then has a quorum.</summary>
    private IEnumerable<List<SimHost>> QuorumsOf(List<SimHost> members) => members
        .Where(_ => members.Count >= 3).Select(left => members.FindAll(member => member != left))
        .Prepend(members)
        .Where(quorum => quorum.TrueForAll(member => Works(member) && Links(member, quorum)));

    private bool Works(SimHost host) =>
        host.IsRunning && !_world.Faults.Lasting.Has(host) && !host.IsDiskLost
        && (_hasHalfBroken || _world.Faults.Lasting.FindDefect(host) is null or Defect.Unreadable);

    private bool Links(SimHost host, List<SimHost> others) => others.TrueForAll(other =>
        !_world.Network.IsBlocked(host.Place.Index, other.Place.Index)
        && !_world.Network.IsBlocked(other.Place.Index, host.Place.Index));
}

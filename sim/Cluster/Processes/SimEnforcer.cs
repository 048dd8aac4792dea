using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>How a host measures and throttles process trees.</summary>
/// <param name="ReadsProcesses">Whether it lists processes. If not, it uses a control group.</param>
/// <param name="Pauses">Whether it throttles with pauses. If not, it uses quotas.</param>
/// <param name="LeakPermille">Share of a throttle that has no effect; 1000 if the host cannot
/// throttle.</param>
/// <param name="MissPerThousand">How often SIGKILL misses a process that starts at the same moment.</param>
public sealed record EnforcerKind(
    bool ReadsProcesses, bool Pauses, int LeakPermille = 0, int MissPerThousand = 0)
{
    public string Name =>
        $"simulated {(ReadsProcesses ? "processes" : "group")}, {(Pauses ? "pause" : "quota")}";
}

/// <summary>Measures and throttles the process trees of a simulated machine.</summary>
public sealed class SimEnforcer(SimMachine machine, EnforcerKind kind, Func<Instant> now, Rng rng)
{
    private readonly List<SimHeldTree> _trees = [];

    public string Name => kind.Name;

    public EnforcerKind Kind => kind;

    /// <summary>Takes control of a tree before its root starts anything.</summary>
    /// <param name="holdsRoot">Whether the root is throttled too. A supervisor is not.</param>
    public SimHeldTree Hold(int root, bool holdsRoot)
    {
        var tree = new SimHeldTree(this, machine.Find(root)!.Family, holdsRoot);
        _trees.Add(tree);
        return tree;
    }

    /// <summary>Updates the data for all trees, and waits for ended processes that nobody else waits
    /// for.</summary>
    public void Refresh()
    {
        machine.AdvanceTo(now());
        foreach (var tree in _trees) tree.Look(machine);
        foreach (var entry in machine.Entries.Where(IsAdoptedZombie).ToList()) machine.Reap(entry);
    }

    internal void Throttle(SimHeldTree tree, ThrottleOrder? order)
    {
        var hold = Sim.Cluster.Processes.Hold.None;
        if (order is { } given)
        {
            hold = kind.Pauses
                ? new Hold(given.RunPermille, null, kind.LeakPermille)
                : new Hold(1000, given.CpuPercent, kind.LeakPermille);
        }

        machine.Hold(tree.Family, hold, now());
    }

    internal int Kill(SimHeldTree tree)
    {
        machine.AdvanceTo(now());
        var (all, root) = (tree.Family.Living.ToList(), tree.Family.Root);
        if (rng.Chance(kind.MissPerThousand, 1000)
            && all.Find(entry => entry.StartsMore) is { } parent && machine.Fork(parent) is not null)
            tree.Missed++;
        var found = all.FindAll(entry => entry != root);
        foreach (var entry in found) machine.End(entry);
        return found.Count;
    }

    internal void Forget(SimHeldTree tree)
    {
        _trees.Remove(tree);
        // The worker has waited for the root and for its orphans.
        var left = machine.Entries.Where(entry => entry.Family == tree.Family && entry.IsZombie).ToList();
        foreach (var entry in left) machine.Reap(entry);
    }

    private static bool IsAdoptedZombie(ProcessEntry entry) =>
        entry is { IsZombie: true, Parent: SimMachine.Worker } && entry != entry.Family.Root;
}

/// <summary>A controlled process tree.</summary>
public sealed class SimHeldTree(SimEnforcer enforcer, ProcessFamily family, bool holdsRoot) : IDisposable
{
    private const int LooksMax = 4096;

    private readonly SortedMap<Instant, TreeTruth> _looks = [];
    private IReadOnlyList<ProcessReading> _processes = [];
    private GroupReading _group;

    public ProcessFamily Family => family;

    /// <summary>How many SIGKILL passes missed a process.</summary>
    public int Missed { get; internal set; }

    /// <summary>The tree's resource use at the last update; null if it could not be read.</summary>
    public TreeReading? Read(Instant at)
    {
        if (_group.Processes == 0) return null;
        _looks[at] = new TreeTruth(_group, family.Started);
        if (_looks.Count > LooksMax) _looks.Remove(_looks.First().Key);
        return enforcer.Kind.ReadsProcesses
            ? new TreeReading(at, _processes)
            : new TreeReading(at, [], _group);
    }

    /// <summary>What the kernel knew about the tree at this time.</summary>
    public TreeTruth TruthAt(Instant at) => _looks[at];

    /// <summary>Throttles the tree; null removes the throttle.</summary>
    public void Throttle(ThrottleOrder? order) => enforcer.Throttle(this, order);

    /// <summary>Kills all processes of the tree except for its root. Returns their number.</summary>
    public int Kill() => enforcer.Kill(this);

    public void Dispose() => enforcer.Forget(this);

    internal void Look(SimMachine machine)
    {
        var living = family.Living;
        // A supervisor's memory and open files do not count for the workload's budget; its CPU time does.
        var (memory, descriptors) = (family.MemoryBytes, family.Descriptors);
        if (!holdsRoot)
        {
            memory -= family.Root.MemoryBytes;
            descriptors -= family.Root.Descriptors;
        }

        _group = new GroupReading(family.CpuNanoseconds, memory, descriptors, living.Count);
        if (!enforcer.Kind.ReadsProcesses) return;
        _processes = [.. machine.Entries.Where(entry => entry.Family == family).Select(Reading)];
    }

    private ProcessReading Reading(ProcessEntry entry)
    {
        var isHeld = holdsRoot || entry != family.Root;
        return new ProcessReading(
            entry.Id,
            entry.StartTicks,
            SimMachine.WholeTicks(entry.CpuNanoseconds),
            SimMachine.WholeTicks(entry.ReapedCpuNanoseconds),
            isHeld ? entry.MemoryBytes : 0,
            isHeld ? entry.Descriptors : 0,
            entry.IsZombie);
    }
}

/// <summary>What the kernel knows about a tree.</summary>
/// <param name="Started">How many processes were started in all.</param>
public readonly record struct TreeTruth(GroupReading Group, int Started);

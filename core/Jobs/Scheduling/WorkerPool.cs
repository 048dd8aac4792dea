using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>A registered worker, read-only.</summary>
/// <param name="FreeCores">Cores without a live or proposed attempt; 0 if the worker takes no work.</param>
/// <param name="Standing">Whether it takes work, and with which priority.</param>
public readonly record struct WorkerView(
    NodeId Id,
    BootId Boot,
    int Cores,
    int FreeCores,
    WorkerStanding Standing = WorkerStanding.Well);

/// <summary>The workers of a primary manager and their free cores.</summary>
/// <remarks>Workers that drain, are silent or are over their budget get no work.</remarks>
[Fingerprinted]
internal sealed partial class WorkerPool
{
    private readonly SortedMap<NodeId, Member> _members = [];
    [NotInFingerprint("follows from _members")]
    private readonly SortedMap<int, int> _bySize = [];
    [NotInFingerprint("follows from _members")]
    private readonly SortedMap<int, int> _workingBySize = [];

    public int Count => _members.Count;

    /// <summary>Whether a worker has come or gone, or takes work in another way.</summary>
    public bool HasChanged { get; private set; }

    [field: NotInFingerprint("follows from _members")]
    public int CoresTotal { get; private set; }

    /// <summary>All cores of the workers that take work, busy or not.</summary>
    public int CoresWorking => _workingBySize.Sum(size => size.Key * size.Value);

    /// <summary>Cores of the largest worker; 0 without one.</summary>
    public int LargestCores => _bySize.KeyMax;

    /// <summary>The cores of each worker, largest first.</summary>
    public IEnumerable<int> Sizes =>
        _bySize.Reverse().SelectMany(size => Enumerable.Repeat(size.Key, size.Value));

    public IEnumerable<WorkerView> Views =>
        _members.Select(m => new WorkerView(
            m.Key, m.Value.Boot, m.Value.Cores, m.Value.Free, m.Value.Standing));

    /// <summary>Whether other workers are preferred to this one.</summary>
    public bool StandsBack(NodeId worker) =>
        _members.TryGetValue(worker, out var member) && member.Standing != WorkerStanding.Well;

    public bool Contains(NodeId worker) => _members.ContainsKey(worker);

    /// <summary>Whether the worker is registered and not over its budget.</summary>
    public bool TakesWork(NodeId worker) =>
        _members.TryGetValue(worker, out var member) && member.TakesWork;

    public bool Contains(NodeId worker, BootId boot) =>
        _members.TryGetValue(worker, out var member) && member.Boot == boot;

    public int UsedOn(NodeId worker) => _members.TryGetValue(worker, out var member) ? member.Used : 0;

    /// <summary>Registers a boot of a worker; replaces an earlier one.</summary>
    /// <param name="used">Cores of the attempts that it already has, from any boot.</param>
    public void Register(NodeId worker, BootId boot, int cores, int used)
    {
        Invariant.Holds(cores > 0);
        Invariant.Holds(used >= 0);
        Remove(worker);
        _members.Add(worker, new Member(boot, cores) { Used = used });
        Tally(_bySize, cores, 1);
        Tally(_workingBySize, cores, 1);
        CoresTotal += cores;
        HasChanged = true;
    }

    public void Remove(NodeId worker)
    {
        if (!_members.Remove(worker, out var member)) return;
        Tally(_bySize, member.Cores, -1);
        if (member.TakesWork) Tally(_workingBySize, member.Cores, -1);
        CoresTotal -= member.Cores;
        HasChanged = true;
        Invariant.Holds(CoresTotal == 0 == (Count == 0));
    }

    /// <summary>Marks cores as used, or as free with a negative number. Ignores unregistered
    /// workers.</summary>
    public void Use(NodeId worker, int cores)
    {
        if (!_members.TryGetValue(worker, out var member)) return;
        member.Used += cores;
        Invariant.Holds(member.Used >= 0);
    }

    /// <summary>Updates how a worker's resources affect placement.</summary>
    public void Judge(NodeId worker, WorkerStanding standing)
    {
        if (!_members.TryGetValue(worker, out var member) || member.Standing == standing) return;
        if (member.TakesWork) Tally(_workingBySize, member.Cores, -1);
        member.Standing = standing;
        if (member.TakesWork) Tally(_workingBySize, member.Cores, 1);
        HasChanged = true;
    }

    /// <summary>The boot of the worker that new attempts are for.</summary>
    public BootId BootOf(NodeId worker) => _members[worker].Boot;

    /// <summary>The workers that take work; null if nothing has changed since the last call.</summary>
    public PlanInput.WorkersChanged? TakeChange()
    {
        if (!HasChanged) return null;
        HasChanged = false;
        var working = _members.Where(one => one.Value.TakesWork).Select(one =>
            new WorkerCores(one.Key, one.Value.Cores, one.Value.Standing == WorkerStanding.Pressed));
        return new PlanInput.WorkersChanged([.. working]);
    }

    /// <summary>Whether there are enough workers that are large enough, however busy they are.</summary>
    public bool IsLargeEnoughFor(CoreNeed need) => Meets(_bySize, need);

    /// <summary>The same, among the workers that take work.</summary>
    public bool CanWorkOn(CoreNeed need) => Meets(_workingBySize, need);

    public void CheckInvariants()
    {
        Invariant.Holds(CoresTotal == _members.Values.Sum(m => m.Cores));
        Invariant.Holds(LargestCores == _members.Values.Select(m => m.Cores).DefaultIfEmpty(0).Max());
        Invariant.Holds(CoresWorking == _members.Values.Where(m => m.TakesWork).Sum(m => m.Cores));
        Invariant.Holds(_members.Values.All(member => member.Used >= 0));
    }

    private static void Tally(SortedMap<int, int> bySize, int cores, int change)
    {
        if ((bySize[cores] = bySize.GetValueOrDefault(cores) + change) == 0) bySize.Remove(cores);
    }

    private static bool Meets(SortedMap<int, int> bySize, CoreNeed need)
    {
        var large = 0;
        foreach (var (cores, count) in bySize)
            if (cores >= need.Cores) large += count;
        return large >= need.Workers;
    }

    private sealed class Member(BootId boot, int cores)
    {
        public BootId Boot { get; } = boot;

        public int Cores { get; } = cores;

        public int Used { get; set; }

        public WorkerStanding Standing { get; set; }

        // A worker that restarted with fewer cores may briefly have more work than cores.
        public int Free => TakesWork ? Math.Max(0, Cores - Used) : 0;

        public bool TakesWork => Standing < WorkerStanding.OverBudget;
    }
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes;

/// <summary>A registered worker, read-only.</summary>
/// <param name="FreeCores">Cores without a live or proposed attempt; 0 if the worker takes no work.</param>
/// <param name="Standing">Whether it takes work, and with which priority.</param>
public readonly record struct WorkerView(
    NodeId Id,
    BootId Boot,
    int Cores,
    int FreeCores,
    WorkerStanding Standing = WorkerStanding.Well);

/// <summary>How a worker's resources affect placement.</summary>
public enum WorkerStanding : byte
{
    Well,

    /// <summary>Under high pressure: other workers come first.</summary>
    Pressed,

    /// <summary>Over its own budget: it takes no work.</summary>
    OverBudget,

    /// <summary>It is about to stop: it takes no work.</summary>
    Draining,
}

/// <summary>The workers of a primary manager and their free cores.</summary>
/// <remarks>Work goes to the worker with the most free cores, then by name. This spreads load generators over
/// hosts, because they disturb each other's measurements. Workers under high pressure come last. Those
/// that drain or are over their budget get nothing. <see cref="Held"/> reserves workers for one workflow that
/// does not fit yet, so that it does not starve.</remarks>
internal sealed class WorkerPool
{
    private readonly SortedMap<NodeId, Member> _members = [];
    [NotInFingerprint("follows from _members")]
    private readonly SortedKeys<FreeEntry> _byFree = [];
    [NotInFingerprint("follows from _members")]
    private readonly SortedMap<int, int> _bySize = [];
    private readonly SortedKeys<NodeId> _held = [];

    public int Count => _members.Count;

    [field: NotInFingerprint("follows from _members")]
    public int CoresTotal { get; private set; }

    [field: NotInFingerprint("follows from _members")]
    public int CoresFree { get; private set; }

    /// <summary>All cores of the workers that take work.</summary>
    public int CoresOffered =>
        CoresTotal - _members.Values.Where(m => !m.TakesWork).Sum(m => Math.Max(0, m.Cores - m.Used));

    /// <summary>Cores of the largest worker; 0 without one.</summary>
    public int LargestCores => _bySize.KeyMax;

    /// <summary>The workers that are reserved for the workflow that has waited longest.</summary>
    public IReadOnlyCollection<NodeId> Held => _held;

    public bool IsHeld(NodeId worker) => _held.Contains(worker);

    /// <summary>Free cores that nobody else gets, as their workers are set aside.</summary>
    public int CoresSetAside => _held.Sum(worker => _members[worker].Free);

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
        Remove(worker);
        var member = new Member(boot, cores) { Used = used };
        _members.Add(worker, member);
        _byFree.Add(member.EntryOf(worker));
        _bySize[cores] = _bySize.GetValueOrDefault(cores) + 1;
        CoresTotal += cores;
        CoresFree += member.Free;
    }

    public void Remove(NodeId worker)
    {
        if (!_members.Remove(worker, out var member)) return;
        _held.Remove(worker);
        _byFree.Remove(member.EntryOf(worker));
        if (--_bySize[member.Cores] == 0) _bySize.Remove(member.Cores);
        CoresTotal -= member.Cores;
        CoresFree -= member.Free;
    }

    /// <summary>Marks cores as used, or as free with a negative number. Ignores unregistered
    /// workers.</summary>
    public void Use(NodeId worker, int cores)
    {
        if (!_members.TryGetValue(worker, out var member)) return;
        Change(worker, member, () => member.Used += cores);
        Invariant.Holds(member.Used >= 0);
    }

    /// <summary>Updates how a worker's resources affect placement. False if nothing changed.</summary>
    public bool Judge(NodeId worker, WorkerStanding standing)
    {
        if (!_members.TryGetValue(worker, out var member) || member.Standing == standing) return false;
        Change(worker, member, () => member.Standing = standing);
        return true;
    }

    /// <summary>The boot of the worker that new attempts are for.</summary>
    public BootId BootOf(NodeId worker) => _members[worker].Boot;

    /// <summary>Reserves these workers instead of the earlier ones.</summary>
    public void Hold(IReadOnlyCollection<NodeId> workers)
    {
        _held.Clear();
        _held.UnionWith(workers);
    }

    /// <summary>The workers with the most free cores, if they are enough; else null. Held workers count only
    /// for their own workflow.</summary>
    public IReadOnlyList<NodeId>? MostFree(CoreNeed need, bool mayUseHeld)
    {
        var found = new List<NodeId>(need.Workers);
        foreach (var entry in _byFree)
        {
            // Workers under pressure come later in this order, and may have more free cores.
            if (entry.Free < need.Cores && entry.IsPressed) return null;
            if (entry.Free < need.Cores || need.Except.Contains(entry.Worker)) continue;
            if (!mayUseHeld && _held.Contains(entry.Worker)) continue;
            found.Add(entry.Worker);
            if (found.Count == need.Workers) return found;
        }

        return null;
    }

    /// <summary>Whether there are enough workers that are large enough, however busy they are.</summary>
    public bool IsLargeEnoughFor(CoreNeed need)
    {
        var large = 0;
        foreach (var (cores, count) in _bySize)
            if (cores >= need.Cores) large += count;
        foreach (var worker in need.Except)
            if (_members.TryGetValue(worker, out var one) && one.Cores >= need.Cores) large--;
        return large >= need.Workers;
    }

    /// <summary>Whether the workflows fit at the same time if all workers are idle.</summary>
    public bool FitTogether(IEnumerable<CoreNeed> workflows)
    {
        var free = new SortedKeys<(int Cores, int Worker)>(_members.Values.Select((m, i) => (m.Cores, i)));
        foreach (var need in workflows)
        {
            var most = free.Reverse().Take(need.Workers).ToList();
            if (most.Count < need.Workers || most[^1].Cores < need.Cores) return false;
            free.ExceptWith(most);
            free.UnionWith(most.Select(one => (one.Cores - need.Cores, one.Worker)));
        }

        return true;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_byFree.Count == _members.Count);
        Invariant.Holds(CoresTotal == _members.Values.Sum(m => m.Cores));
        Invariant.Holds(CoresFree == _members.Values.Sum(m => m.Free));
        Invariant.Holds(LargestCores == _members.Values.Select(m => m.Cores).DefaultIfEmpty(0).Max());
        Invariant.Holds(_held.All(_members.ContainsKey));
        foreach (var (id, member) in _members)
        {
            Invariant.Holds(member.Used >= 0);
            Invariant.Holds(member.Free <= member.Cores);
            Invariant.Holds(_byFree.Contains(member.EntryOf(id)));
        }
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add((long)_members.Count);
        fingerprint.Add((long)_held.Count);
        foreach (var worker in _held) fingerprint.Add(worker);
        foreach (var (id, member) in _members)
        {
            fingerprint.Add(id);
            fingerprint.Add(member.Boot.Value);
            fingerprint.Add((long)member.Cores);
            fingerprint.Add((long)member.Used);
            fingerprint.Add((ulong)member.Standing);
        }
    }

    private void Change(NodeId worker, Member member, Action change)
    {
        _byFree.Remove(member.EntryOf(worker));
        CoresFree -= member.Free;
        change();
        CoresFree += member.Free;
        _byFree.Add(member.EntryOf(worker));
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

        public FreeEntry EntryOf(NodeId id) => new(Standing == WorkerStanding.Pressed, Free, id);
    }

    private readonly record struct FreeEntry(bool IsPressed, int Free, NodeId Worker) : IComparable<FreeEntry>
    {
        public int CompareTo(FreeEntry other)
        {
            if (IsPressed != other.IsPressed) return IsPressed ? 1 : -1;
            return Free != other.Free ? other.Free.CompareTo(Free) : Worker.CompareTo(other.Worker);
        }
    }
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>The process table of a machine.</summary>
/// <remarks>It works like a kernel. If a parent ends, the nearest subreaper above it adopts its children, or
/// else the worker. An ended process is a zombie until somebody waits for it, and its parent then gets its
/// CPU time. Ids are reused. Time passes only when the table is used.</remarks>
/// <param name="idsMax">Limit for the processes.</param>
public sealed class SimMachine(int idsMax)
{
    /// <summary>Id of the worker's own process.</summary>
    public const int Worker = 1;

    private const long TickNanoseconds = 10_000_000;

    // The last free entries are reserved for the worker.
    private const int Reserved = 16;

    private readonly SortedMap<int, ProcessEntry> _table = [];
    private readonly List<ProcessFamily> _families = [];
    private readonly bool[] _wasUsed = new bool[idsMax + 2];
    private int _newest = Worker;
    private Instant _now = Instant.Zero;

    /// <summary>All processes, including zombies.</summary>
    public IReadOnlyCollection<ProcessEntry> Entries => _table.Values;

    /// <summary>How many starts failed because the table was full.</summary>
    public long RefusedStarts { get; private set; }

    /// <summary>How many ids were reused.</summary>
    public long IdsUsedAgain { get; private set; }

    /// <summary>How many processes lost their parent.</summary>
    public long Adopted { get; private set; }

    /// <summary>Rounds CPU time down to whole ticks, as kernels do.</summary>
    public static long WholeTicks(long nanoseconds) => nanoseconds / TickNanoseconds * TickNanoseconds;

    /// <summary>Starts the first process of a family, as a child of the worker with its own
    /// session.</summary>
    public ProcessFamily? Start(ProcessProgram program, Instant now)
    {
        AdvanceTo(now);
        var family = new ProcessFamily(now);
        if (Add(family, null, program) is not { } root) return null;
        family.Root = root;
        _families.Add(family);
        return family;
    }

    /// <summary>Null if there is no process with this id.</summary>
    public ProcessEntry? Find(int id) => _table.GetValueOrDefault(id);

    /// <summary>Carries out all actions up to this time.</summary>
    public void AdvanceTo(Instant now)
    {
        _now = Instant.Later(_now, now);
        foreach (var family in _families)
        {
            while (family.At < now)
            {
                family.Pass(now);
                while (family.DueAt is { } due && due <= family.Running) Happen(family, due);
            }
        }

        _families.RemoveAll(family => family.Living.Count == 0);
    }

    /// <summary>Throttles a family from now on.</summary>
    public void Hold(ProcessFamily family, Hold hold, Instant now)
    {
        AdvanceTo(now);
        family.Held = hold;
        if (hold.IsPaused) return;
        foreach (var entry in family.Living.Where(entry => entry.IsTermPending).ToList()) End(entry);
    }

    /// <summary>Sends SIGTERM. A paused process reacts later.</summary>
    public void Terminate(ProcessEntry entry)
    {
        if (entry.IsZombie || entry.Program.IgnoresTerm) return;
        if (entry.Family.Held.IsPaused) entry.IsTermPending = true;
        else End(entry);
    }

    /// <summary>Starts the next child of a process early.</summary>
    /// <returns>Null if the table is full.</returns>
    public ProcessEntry? Fork(ProcessEntry parent) => Add(parent.Family, parent, parent.TakeBirth());

    /// <summary>Ends a process. Its children lose their parent.</summary>
    public void End(ProcessEntry entry)
    {
        if (entry.IsZombie) return;
        entry.End();
        entry.Family.Remove(entry);
        var adopter = AdopterOf(entry);
        foreach (var child in _table.Values.Where(child => child.Parent == entry.Id).ToList())
        {
            child.Parent = adopter;
            Adopted++;
            if (child.IsZombie && adopter != Worker) Reap(child);
        }

        if (Find(entry.Parent) is { IsZombie: false, Program.Waits: true }) Reap(entry);
    }

    /// <summary>Removes a zombie that somebody waited for.</summary>
    public void Reap(ProcessEntry entry)
    {
        Invariant.Holds(entry.IsZombie);
        if (Find(entry.Parent) is { } parent)
            parent.ReapedCpuNanoseconds += entry.CpuNanoseconds + entry.ReapedCpuNanoseconds;
        _table.Remove(entry.Id);
    }

    /// <summary>Removes all processes.</summary>
    public void Clear()
    {
        foreach (var entry in _table.Values.Where(entry => !entry.IsZombie))
        {
            entry.End();
            entry.Family.Remove(entry);
        }

        _table.Clear();
        _families.Clear();
    }

    private void Happen(ProcessFamily family, Duration due)
    {
        var entry = family.Living.First(one => one.DueAt == due);
        if (entry.IsEndDue) End(entry);
        else Fork(entry);
    }

    private int AdopterOf(ProcessEntry entry)
    {
        for (var above = Find(entry.Parent); above is not null; above = Find(above.Parent))
            if (above is { IsZombie: false, Program.IsSubreaper: true }) return above.Id;
        return Worker;
    }

    private ProcessEntry? Add(ProcessFamily family, ProcessEntry? parent, ProcessProgram program)
    {
        if (_table.Count >= (parent is null ? idsMax : idsMax - Reserved))
        {
            RefusedStarts++;
            return null;
        }

        var id = _newest;
        do id = id > idsMax ? Worker + 1 : id + 1;
        while (_table.ContainsKey(id));
        if (_wasUsed[id]) IdsUsedAgain++;
        _wasUsed[id] = true;
        _newest = id;
        var leads = parent is null || program.LeadsSession;
        var entry = new ProcessEntry(
            id, parent?.Id ?? Worker, family.At.Nanoseconds / TickNanoseconds, family, program,
            family.Running)
        {
            Session = leads ? id : parent!.Session,
            Group = leads ? id : parent!.Group,
        };
        _table.Add(id, entry);
        family.Add(entry);
        return entry;
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>What a gate is doing about the jobs of the groups that it leads. It can be lost and rebuilt from
/// the ledger.</summary>
[Fingerprinted]
internal sealed partial class JobWorks(GateConfig config, NodeReplicas replicas)
{
    private readonly ArrivalTable<JobId, JobWork> _works = new();

    [NotInFingerprint("empty between steps")]
    private readonly SortedKeys<JobId> _changed = [];

    /// <summary>When to look at each slot again.</summary>
    public SlotTimers Timers { get; } = new(config);

    public IEnumerable<JobId> Jobs => _works.Keys;

    public IEnumerable<JobWork> All => _works.Values;

    /// <summary>Jobs with a change that is not told to those who watch them.</summary>
    public IReadOnlyCollection<JobId> Changed => _changed;

    /// <summary>The life of a slot that has a command or an entry on its way.</summary>
    public SlotLife this[SlotId slot] => _works[slot.Job].Slots[slot.Slot];

    /// <summary>The work on a job, begun now if there was none.</summary>
    public JobWork GetOrAdd(LedgerJob job)
    {
        if (_works.TryGetValue(job.Id, out var work)) return work;
        work = new JobWork(job);
        _works.Add(job.Id, work);
        return work;
    }

    /// <summary>The slot with its life. It begins the work on the job if there was none.</summary>
    public LedSlot GetSlot(LedgerJob job, int slot) => new(job, job.Slots[slot], GetOrAdd(job).Slots[slot]);

    public IEnumerable<LedSlot> GetSlots(LedgerJob job) => job.Slots.Select(slot => GetSlot(job, slot.Slot));

    /// <summary>The work on a job; null if there is none.</summary>
    public JobWork? Find(JobId job) => _works.GetValueOrDefault(job);

    /// <summary>A status that has only the state of the job and its newest numbers.</summary>
    public JobStatus GetNumbers(LedgerJob job) =>
        job.ToNumbers(slot => Find(job.Id)?.Slots[slot.Slot].Workflows ?? []);

    /// <summary>The same for dashboards. Nobody knows how many users a silent datacenter has.</summary>
    public JobStatus GetGauges(LedgerJob job, Instant now) =>
        job.ToNumbers(slot => Find(job.Id)?.Slots[slot.Slot] switch
    {
        null => [],
        var work when work.IsSilent(now) =>
            [.. work.Workflows.Select(one => one with { Stats = one.Stats with { Users = null } })],
        var work => work.Workflows,
    });

    public void Remove(JobId job) => _works.Remove(job);

    /// <summary>Another gate goes on with the job.</summary>
    public JobWork Release(JobId job)
    {
        Invariant.Holds(_works.Remove(job, out var work));
        for (var slot = 0; slot < work.Slots.Count; slot++) Timers.Remove(new SlotId(job, slot));
        _changed.Remove(job);
        return work;
    }

    /// <summary>Proposes an entry about a job. False if too many are waiting for the disk.</summary>
    public bool Propose(JobId job, JobCommand command, Turn turn)
    {
        // The ledger refuses an entry in another job's group, and the proposer would wait for ever.
        Invariant.Holds(AppliedEntry.JobOf(command) == job);
        // Only the leader's ledger is current, and only the leader concludes an entry.
        Invariant.Holds(replicas.Leads(job.Group));
        return replicas.Propose(job.Group, JobCommandCodec.Encode(command), turn);
    }

    /// <summary>Proposes an entry about a slot. The slot has no other one, and its timer stops until this one
    /// is committed.</summary>
    /// <param name="reporter">The manager whose result the entry stores.</param>
    public bool Propose(LedSlot slot, JobCommand command, Turn turn, NodeId? reporter = null)
    {
        var epoch = command is JobCommand.SlotAssigned ? slot.Key.Epoch + 1 : slot.Key.Epoch;
        Invariant.Holds((command as IAboutSlot)?.Slot == slot.Key with { Epoch = epoch });
        if (!Propose(slot.Job.Id, command, turn)) return false;
        slot.Life.OnProposed(SlotProposal.From(command, reporter));
        Timers.Remove(slot.Id);
        return true;
    }

    /// <summary>Proposes an entry unless one of its kind is on its way. True if one is now.</summary>
    public bool ProposeOnce(LedgerJob job, JobEntry kind, JobCommand command, Turn turn)
    {
        var work = GetOrAdd(job);
        if (work.IsProposed(kind)) return true;
        if (!Propose(job.Id, command, turn)) return false;
        work.OnProposed(kind);
        return true;
    }

    /// <summary>The ledger's state of the job changed.</summary>
    /// <param name="after">Null if the job is gone.</param>
    public void NoteEntry(JobId job, LedgerJob? after, Instant now)
    {
        _changed.Add(job);
        if (after is not null) Find(job)?.OnStored(after, now);
    }

    /// <summary>Something visible changed that is not in the ledger.</summary>
    public void NoteChange(JobId job)
    {
        _works[job].CountChange();
        _changed.Add(job);
    }

    public void ClearChanged() => _changed.Clear();

    public void CheckInvariants()
    {
        Timers.CheckInvariants();
        Invariant.Holds(_changed.Count == 0);
        Invariant.Holds(_works.Keys.All(job => replicas.Leads(job.Group)));
    }
}

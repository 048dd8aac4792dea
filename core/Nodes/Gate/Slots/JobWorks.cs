using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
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

    /// <summary>The work on a job, begun now if there was none.</summary>
    public JobWork Of(LedgerJob job)
    {
        if (_works.TryGetValue(job.Id, out var work)) return work;
        _works.Add(job.Id, work = new JobWork());
        work.Follow(job);
        return work;
    }

    /// <inheritdoc cref="Of(LedgerJob)"/>
    public SlotWork Of(LedgerJob job, LedgerSlot slot) => Of(job).Slots[slot.Slot];

    /// <summary>The work on a job; null if there is none.</summary>
    public JobWork? Find(JobId job) => _works.GetValueOrDefault(job);

    /// <summary>A status that has only the state of the job and its newest numbers.</summary>
    public JobStatus NumbersOf(LedgerJob job) =>
        job.ToNumbers(slot => Find(job.Id)?.Slots[slot.Slot].Workflows ?? []);

    /// <summary>The same for dashboards. Nobody knows how many users a silent datacenter has.</summary>
    public JobStatus GaugesOf(LedgerJob job, Instant now) =>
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
        for (var slot = 0; slot < work.Slots.Count; slot++) Timers.Remove(new SlotPlace(job, slot));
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
    public bool Propose(SlotProposal kind, LedgerJob job, LedgerSlot slot, JobCommand command, Turn turn)
    {
        var work = Of(job, slot);
        Invariant.Holds(work.Proposed == SlotProposal.None);
        Invariant.Holds(command is IAboutSlot about && about.Slot == slot.KeyIn(job.Id));
        if (!Propose(job.Id, command, turn)) return false;
        work.Proposed = kind;
        Timers.Remove(new SlotPlace(job.Id, slot.Slot));
        return true;
    }

    /// <summary>The entry about the slot is committed. Returns the slot's work; null if the job has
    /// none.</summary>
    public SlotWork? EndProposal(SlotKey key)
    {
        if (Find(key.Job)?.Slots[key.Slot] is not { } slot) return null;
        slot.Proposed = SlotProposal.None;
        slot.ProposedDatacenter = "";
        return slot;
    }

    /// <summary>The ledger's state of the job changed.</summary>
    /// <param name="after">Null if the job is gone.</param>
    public void NoteEntry(JobId job, LedgerJob? after)
    {
        _changed.Add(job);
        if (after is not null) Find(job)?.Follow(after);
    }

    /// <summary>Something visible changed that is not in the ledger.</summary>
    public NodeVerdict NoteChange(JobId job)
    {
        _works[job].Changes++;
        _changed.Add(job);
        return NodeVerdict.Accepted;
    }

    public void ClearChanged() => _changed.Clear();

    public void CheckInvariants()
    {
        Timers.CheckInvariants();
        Invariant.Holds(_changed.Count == 0);
        Invariant.Holds(_works.Keys.All(job => replicas.Leads(job.Group)));
    }
}

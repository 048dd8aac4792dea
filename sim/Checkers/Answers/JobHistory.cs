using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Checkers.Answers;

/// <summary>What has happened to one job in the world: its requests, messages and signals. Its processes
/// and its target know the rest.</summary>
internal sealed class JobHistory
{
    public SortedMap<AttemptKey, AttemptHistory> Attempts { get; } = [];

    public SortedMap<SlotKey, SlotHistory> Slots { get; } = [];

    /// <summary>The retries that managers have asked the gates for. Handovers do not count in their numbers.
    /// </summary>
    public SortedKeys<AttemptKey> Asked { get; } = [];

    /// <summary>Those that the gates have granted.</summary>
    public SortedKeys<AttemptKey> Granted { get; } = [];

    /// <summary>Null until a datacenter is asked to run it.</summary>
    public JobSpec? Spec { get; set; }

    public bool IsCancelAsked { get; set; }

    /// <summary>Whether a client was told that the job is being cancelled.</summary>
    public bool IsCancelPromised { get; set; }

    /// <summary>When a gate first had it as ended.</summary>
    public Instant EndedAt { get; set; } = Instant.Never;

    public AttemptHistory this[AttemptKey key] => Attempts.GetValueOrDefault(key) ?? (Attempts[key] = new());

    public SlotHistory this[SlotKey key] => Slots.GetValueOrDefault(key) ?? (Slots[key] = new());

    /// <summary>A slot can wait in several datacenters, but it starts in one.</summary>
    public SlotKey FindKey(JobId job, int slot) => Attempts.Keys.Select(attempt => attempt.Slot)
        .Concat(Slots.Keys.Reverse()).FirstOrDefault(key => key.Slot == slot, new SlotKey(job, slot, 0));

    /// <summary>Each attempt is a retry, except the first and one that follows a handover.</summary>
    public IEnumerable<AttemptKey> ListRetries() =>
        from attempt in Attempts
        let before = Attempts.GetValueOrDefault(attempt.Key with { Attempt = attempt.Key.Attempt - 1 })
        where attempt.Value.IsGranted || (attempt.Key.Attempt > 1 && attempt.Value.OfferedAt != Instant.Never
            && before?.Finished?.IsHandedOver != true)
        select attempt.Key;
}

internal sealed class AttemptHistory
{
    public bool IsGranted { get; set; }

    public Instant OfferedAt { get; set; } = Instant.Never;

    /// <summary>When its worker first got it.</summary>
    public Instant ArrivedAt { get; set; } = Instant.Never;

    public bool IsRefused { get; set; }

    /// <summary>When its worker told its process to end, by the worker's clock.</summary>
    public Instant? StoppedAt { get; set; }

    /// <summary>When its process began, by the same clock.</summary>
    public Instant StartedAt { get; set; }

    public bool IsKilledByGuard { get; set; }

    /// <summary>The end that its worker has reported.</summary>
    public AttemptOutcome? Finished { get; set; }

    /// <summary>The requests of the last report that reached the leading manager, and that manager's term.
    /// </summary>
    public (long Requests, int Term) Heard { get; set; }
}

internal sealed class SlotHistory
{
    /// <summary>When its datacenter first told that it had its cores, or would have them.</summary>
    public Instant ReservedAt { get; set; } = Instant.Never;

    public Instant StartedAt { get; set; } = Instant.Never;

    /// <summary>The requests of each report that a gate has taken, and the gates' term. If the gate
    /// was busy with an entry, that may have been the job's end.</summary>
    public List<(Instant At, long Requests, int Term, bool WasBusy)> Taken { get; } = [];

    /// <summary>When a gate took the last report, if a workflow waited for cores in it; otherwise null.
    /// </summary>
    public Instant? WaitsSince { get; set; }

    /// <summary>How long that was so before the job's end, up to the last report.</summary>
    public Duration Waited { get; set; }

    /// <summary>The result that its datacenter has sent.</summary>
    public SlotOutcome? Finished { get; set; }

    /// <summary>Whether a gate has taken that result.</summary>
    public bool IsTaken { get; set; }

    /// <summary>Whether that result came after the job's end.</summary>
    public bool IsLate { get; set; }
}

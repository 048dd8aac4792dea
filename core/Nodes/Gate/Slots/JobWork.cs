using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>A gate's work on a job. It can be lost and rebuilt from the ledger.</summary>
[Fingerprinted]
internal sealed partial class JobWork
{
    private readonly List<SlotLife> _slots;
    private readonly List<JobEntry> _proposed = [];
    private readonly List<Caller> _cancelCallers = [];
    private Instant? _cancelsUntil;
    private Instant _thresholdsDueAt;

    // These are computed once, because a job's workflows never change.
    [NotInFingerprint("follows from the job")]
    private RoutingRequest? _request;

    [NotInFingerprint("follows from the job")]
    private JobDemand? _demand;

    [NotInFingerprint("follows from the job")]
    private Duration? _term;

    public JobWork(LedgerJob job) => _slots = [.. job.Slots.Select(slot => new SlotLife(slot))];

    public IReadOnlyList<SlotLife> Slots => _slots;

    /// <summary>Callers that wait for the cancellation to be committed.</summary>
    public IReadOnlyList<Caller> CancelCallers => _cancelCallers;

    /// <summary>What the first of them has asked. It names this job, or the one whose steps it runs.
    /// </summary>
    public ClientRequest.CancelJob? Cancel { get; private set; }

    /// <summary>Counts visible changes that are not in the ledger.</summary>
    public long Changes { get; private set; }

    /// <summary>How many of its own and its slots' entries are proposed and not committed.</summary>
    public int Proposed => _proposed.Count + _slots.Count(slot => slot.Proposed is not null);

    public RoutingRequest GetRequest(LedgerJob job, DatacenterChoice choice)
    {
        var request = _request ??= RoutingRequests.Of(job.Spec, job.Owner, GetDemand(job).Needs);
        var (count, preferred, only) = choice.AtStart();
        return request with
        {
            Count = count,
            Preferred = preferred,
            Only = only,
            Earlier = job.Once?.Before?.Datacenter is { } before ? [before] : request.Earlier,
        };
    }

    public JobDemand GetDemand(LedgerJob job) =>
        _demand ??= new JobDemand(job.Submitted, job.Spec.Datacenters, new JobNeeds(job.Spec.Workflows));

    /// <summary>How long the job may run.</summary>
    public Duration GetTerm(LedgerJob job, GateConfig config) =>
        _term ??= JobDeadline.Of(job.Spec, job.Terms, config.DefaultDeadlineAllowance);

    /// <summary>A committed entry has changed the job.</summary>
    public void OnStored(LedgerJob job, Instant now)
    {
        foreach (var slot in job.Slots)
        {
            if (slot.Slot < _slots.Count) _slots[slot.Slot].OnStored(slot, now);
            else _slots.Add(new SlotLife(slot));
        }
    }

    public bool IsProposed(JobEntry entry) => _proposed.Contains(entry);

    public void OnProposed(JobEntry entry)
    {
        Invariant.Holds(!IsProposed(entry));
        _proposed.Add(entry);
    }

    public void OnCommitted(JobEntry entry)
    {
        _proposed.Remove(entry);
        if (entry == JobEntry.Cancel) _cancelCallers.Clear();
    }

    public void AddCancelCaller(Caller caller, ClientRequest.CancelJob asked)
    {
        Invariant.Holds(IsProposed(JobEntry.Cancel));
        _cancelCallers.Add(caller);
        Cancel ??= asked;
    }

    public void CountChange() => Changes++;

    /// <summary>Begins to tell datacenters that the job has ended, if it has not yet. Returns when to give
    /// up.</summary>
    public Instant BeginCancelTerm(Instant now) => _cancelsUntil ??= now + BestEffortManager.CancelTerm;

    /// <summary>False if the last check of its thresholds began within the interval.</summary>
    public bool TryBeginThresholdCheck(Duration interval, Instant now)
    {
        if (now < _thresholdsDueAt) return false;
        _thresholdsDueAt = now + interval;
        return true;
    }
}

/// <summary>Entries about a whole job. At most one of each kind is on its way.</summary>
internal enum JobEntry : byte { Cancel, Unplaceable, Resume }

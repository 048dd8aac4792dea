using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate.Datacenters;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Nodes.Gate.Slots;

/// <summary>The slots of a gate: it connects the parts that have datacenters run them, and tells those parts
/// what a committed entry or a change of leader means for them.</summary>
[Fingerprinted]
internal sealed partial class GateSlots
{
    [NotInFingerprint("the gate covers it")]
    private readonly JobLedger _jobs;
    private readonly JobWithdrawals _withdrawals;
    private readonly JobRetries _retries;
    private readonly SlotMoves _moves;
    private readonly SlotLosses _losses;
    [NotInFingerprint("has no state")]
    private readonly SlotDriver _driver;

    public GateSlots(
        NodeId id, Topology topology, GateConfig config, JobLedger jobs, NodeReplicas replicas,
        DatacenterBoard board, DatacenterRouting routing, PeerReleases releases)
    {
        _jobs = jobs;
        Works = new JobWorks(config, replicas);
        var clocks = new BestEffortManager(config.BestEffort, config.ResendInterval, SlotContact.SilentAfter);
        LoadEnds = new LoadEnds(replicas, clocks);
        _withdrawals = new JobWithdrawals(config, jobs, replicas, Works);
        Deadlines = new JobDeadlines(clocks, config, jobs, replicas, Works, LoadEnds, _withdrawals, routing);
        _losses = new SlotLosses(topology, config, jobs, replicas, Works, board, routing, releases);
        _retries = new JobRetries(jobs, replicas, Works, _losses);
        _moves = new SlotMoves(id, topology, jobs, replicas, Works, _withdrawals, board, routing);
        var starts = new SlotStarts(config, Works, routing);
        _driver = new SlotDriver(
            topology, config, jobs, replicas, Works, Deadlines, _withdrawals, _retries, _moves, starts,
            _losses, board, routing);
        Reports = new ManagerReports(
            topology, config, jobs, replicas, Works, Deadlines, _retries, _moves, starts, _driver, board,
            routing, new ThresholdWatch(replicas, Works, Deadlines), _losses, releases);
    }

    public JobWorks Works { get; }

    public JobDeadlines Deadlines { get; }

    public LoadEnds LoadEnds { get; }

    [field: NotInFingerprint("has no state")]
    public ManagerReports Reports { get; }

    public Instant NextDeadline => Instant.Sooner(
        Instant.Sooner(_driver.NextDeadline, _losses.NextDeadline),
        Instant.Sooner(Deadlines.NextDeadline, _withdrawals.NextDeadline));

    /// <summary>Entries that are not committed yet.</summary>
    public int Proposed =>
        Works.All.Sum(work => work.Proposed) + Deadlines.Proposed + _withdrawals.Proposed + _retries.Proposed;

    /// <summary>This gate now leads the group. A job that has ended is taken over too while a datacenter may
    /// still hold cores for it.</summary>
    public void Lead(int group, Instant now)
    {
        foreach (var job in _jobs.In(group))
            if (!job.IsEnded || job.Slots.Any(slot => slot.IsOpen)) _driver.Inherit(job, now);
    }

    /// <summary>Another gate leads the group. Returns the work that this one leaves undone.</summary>
    public List<JobWork> Leave(int group, Turn turn)
    {
        _retries.Step(new BudgetInput.LeadLost(group), turn);
        return [.. Works.Jobs.Where(id => id.Group == group).ToList()
            .Select(id => _driver.Release(id, turn.Now))];
    }

    /// <summary>The part that proposed the entry stops waiting for it, whatever its verdict.</summary>
    public void Conclude(AppliedEntry applied, Turn turn)
    {
        var (id, command, verdict, before, after) = applied;
        switch (applied.IsIndirect ? null : command)
        {
            case JobCommand.SlotAssigned assigned:
                if (verdict == JobVerdict.Applied)
                    turn.Tell(new TelemetryEvent.SlotAssigned(assigned.Slot, assigned.Datacenter));
                Works.EndProposal(assigned.Slot);
                break;
            case JobCommand.SlotWaiting or JobCommand.SlotStarting:
                Works.EndProposal(applied.Slot!.Value);
                break;
            case JobCommand.SlotMoved moved: _moves.ConcludeMove(moved, verdict, before, turn); break;
            case JobCommand.SlotReleased gone: _driver.ConcludeRelease(gone, verdict, before, turn); break;
            case JobCommand.SlotReported report: Reports.ConcludeReport(report, verdict, before, turn); break;
            case JobCommand.SlotSaved saved: Reports.ConcludeSaving(saved.Slot, turn); break;
            case JobCommand.SlotLost lost: _losses.ConcludeLoss(lost.Slot, verdict, before, turn); break;
            case JobCommand.RetryCounted counted:
                _retries.Step(new BudgetInput.Committed(counted.Attempt), turn);
                break;
            case JobCommand.DeadlineReached or JobCommand.OnceStarted:
                Deadlines.Take(new DeadlineInput.DeadlineCommitted(id), turn.Now);
                break;
            case JobCommand.CancelRequested:
                Deadlines.Take(new DeadlineInput.CancelCommitted(id), turn.Now);
                break;
            case JobCommand.JobUnplaceable: Works.Find(id)?.IsUnplaceableProposed = false; break;
            case JobCommand.JobWithdrawn:
                _withdrawals.Take(new WithdrawalInput.Committed(id), turn.Now);
                break;
            case JobCommand.JobResumed: Works.Find(id)?.IsResumeProposed = false; break;
            default: break;
        }

        if (applied.HasChanged) Works.NoteEntry(id, after);
        if (after is { IsEnded: true }) LoadEnds.Follow(after, Works.Find(id), turn.Now);
    }

    /// <summary>Takes the next step of the entry's slot, or of all slots if the whole job changed.</summary>
    public void Drive(AppliedEntry applied, Turn turn)
    {
        if (applied.After is not { } job)
        {
            Deadlines.Take(new DeadlineInput.Ended(applied.Job), turn.Now);
            _driver.Forget(applied.Job, turn.Now);
        }
        else if (applied.Slot is { } slot && !job.IsEnded && !job.AwaitsAfter)
        {
            Deadlines.Follow(job, turn.Now);
            _withdrawals.Follow(job, turn.Now);
            _driver.Drive(new SlotPlace(job.Id, slot.Slot), turn);
            if (applied.Command is JobCommand.SlotLost) _driver.Drive(new(job.Id, job.Slots.Count - 1), turn);
        }
        else _driver.Resume(job, turn);
    }

    /// <inheritdoc cref="SlotDriver.OnPeerLost"/>
    public void OnPeerLost(NodeId peer, Turn turn) => _driver.OnPeerLost(peer, turn);

    /// <summary>Another gate wants cores for its waiting slots.</summary>
    public void OnBids(NodeId gate, IReadOnlyList<CoreBid> bids, Instant now) =>
        _moves.OnBids(gate, bids, now);

    public void FireDue(Turn turn)
    {
        _driver.FireDue(turn);
        _losses.FireDue(turn);
        Deadlines.FireDue(turn);
        _withdrawals.FireDue(turn);
    }

    /// <param name="led">The groups that this gate leads.</param>
    public void CheckInvariants(IEnumerable<int> led)
    {
        Works.CheckInvariants();
        Deadlines.CheckInvariants();
        _withdrawals.CheckInvariants();
        _retries.CheckInvariants();
        _moves.CheckInvariants();
        foreach (var job in led.SelectMany(_jobs.In).Where(job => !job.IsEnded)) _driver.CheckInvariants(job);
    }
}

using System.Diagnostics;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Search.Small.Ledgers;

namespace Hyperscale.Det.Sim.Search.Small.Retries;

/// <summary>One job whose results, deadline and cancellation race through the gates' ledger.</summary>
internal sealed class CompletionWorld : LedgerWorld
{
    private const string Race = "a result and the deadline are on their way together";

    public static readonly string[] Counted =
    [
        CompletionTruth.NotEarly, CompletionTruth.InTime, CompletionTruth.TrueEnd, CompletionTruth.EndStays,
        CompletionTruth.Ends, EntryLost, LogFull, Race,
    ];

    private static readonly JobId Id = new(0, 1);

    private readonly JobLedger _ledger = new(endedPerGroupMax: 1);
    private readonly ModelLog<JobCommand> _log;
    private readonly CompletionTruth _truth;
    private BestEffortManager _machine = NewMachine();

    public CompletionWorld(ulong seed, Rules rules)
        : base(rules)
    {
        var rng = Rng.Stream(seed, "settings");
        var (slots, room) = (rng.Pick([1, 2, 3, 3]), rng.Pick([1, 2, 8]));
        var effort = rng.Chance(1, 4)
            ? null
            : new BestEffortSpec(true, (int)rng.Between(1, slots), CompletionTruth.Term, rng.Chance(1, 2));
        var terms = new JobTerms(
            0, 0, effort?.MinDcs ?? slots, effort?.Deadline, rng.Pick(Enum.GetValues<LateResultPolicy>()));
        Settings = $"{slots} datacenters, {effort?.ToString() ?? "no best effort"}, late results: "
            + $"{terms.LateResults}; a log with room for {room}";
        rules.Spec.Begin(
            "BestEffort", $"Slots={SpecTrace.Numbers(slots)}", $"Mins={{{terms.MinDcs}}}",
            $"Efforts={Only(effort is not null)}", $"Waits={Only(effort is { WaitForAll: true })}",
            $"Merges={Only(terms.LateResults == LateResultPolicy.UpdateResult)}");
        (_log, _truth) = (new(room), new CompletionTruth(slots, effort, rules));
        string[] names = [.. Enumerable.Range(0, slots).Select(slot => $"dc{slot}")];
        Propose(new JobCommand.JobCreated(JobOf(slots, 1, effort), null, terms) { Datacenters = names });
        Commit(isLed: true);
        Offer("time passes", 12, dice => PassAndJudge(Second * dice.Between(1, 8)));
        Offer("the gates commit", 15, () => !_log.IsEmpty, _ => Commit(isLed: true), slots);
        OfferFault("another gate leads", 3, ChangeLeader);
        OfferFault("a client cancels", 1, () => MayCancel, _ => Cancel());
        foreach (var slot in Enumerable.Range(0, slots))
        {
            var key = new SlotKey(Id, slot, 1);
            Offer($"{slot} starts", 20, () =>
                MayStart(slot), _ => Propose(new JobCommand.SlotStarting(key)), slot);
            Offer($"{slot} completes", 4, () => MayReport(slot), _ => Report(key, SlotState.Completed), slot);
            OfferFault($"{slot} fails", 2, () => MayReport(slot), _ => Report(key, SlotState.Failed), slot);
        }
    }

    public override int Length => 40;

    public override string Settings { get; }

    protected override Instant NextDeadline => _machine.NextDeadline;

    private LedgerJob Job => _ledger.In(Id.Group).Single();

    private bool MayCancel =>
        _log.HasRoom && Job is { IsEnded: false, IsCancelling: false }
            && !IsProposed<JobCommand.CancelRequested>();

    public override void Finish()
    {
        for (var round = 0; round < 20 && !Job.IsEnded; round++)
        {
            PassAndJudge(Second * 10);
            while (!_log.IsEmpty) Commit(isLed: true);
        }

        Rules.Require(CompletionTruth.Ends, Job.IsEnded, () => "the job outlives its deadline");
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        _ledger.AddTo(ref fingerprint);
        _machine.AddTo(ref fingerprint);
    }

    protected override void Tick()
    {
        foreach (var effect in Step(_machine, new DeadlineInput.Tick()).Effects)
        {
            _truth.OnTimeOver(effect, Now);
            if (effect is DeadlineEffect.GiveUp)
            {
                Rules.Spec.End();
                if (!IsProposed<JobCommand.JobUnplaceable>())
                    Propose(new JobCommand.JobUnplaceable(Id, "no cores"));
            }
            else if (!Propose(new JobCommand.DeadlineReached(Id)))
            {
                Step(_machine, new DeadlineInput.NotProposed(Id));
            }
            else
            {
                Rules.Spec.Step("Deadline");
                if (IsProposed<JobCommand.SlotReported>()) Rules.Meet(Race);
            }
        }
    }

    private static BestEffortManager NewMachine() => new(BestEffortConfig.Standard, Resend, Second * 15);

    private static string Only(bool value) => value ? "{TRUE}" : "{FALSE}";

    private bool IsProposed<TCommand>() => _log.Proposed.OfType<TCommand>().Any();

    private bool IsIdle(int slot) =>
        _log.HasRoom && !_log.Proposed.Any(command => (command as IAboutSlot)?.Slot.Slot == slot);

    private bool MayStart(int slot) =>
        IsIdle(slot) && Job is { IsEnded: false, IsCancelling: false }
            && Job.Slots[slot].Stage == SlotStage.Assigned;

    private bool MayReport(int slot) => IsIdle(slot) && Job.Slots[slot].Stage == SlotStage.Starting;

    private bool Propose(JobCommand command)
    {
        if (!_log.HasRoom) Rules.Meet(LogFull);
        return _log.TryPropose(command, Wall);
    }

    private void Report(SlotKey slot, SlotState state)
    {
        var stats = AttemptStats.None with { Ran = Wall - Job.Slots[slot.Slot].Since };
        var result = new WorkflowResult(0, 1, "worker", new(AttemptState.Completed, "", 0, stats, default));
        Propose(new JobCommand.SlotReported(slot, new SlotOutcome(state, $"{state}", [result])));
        Rules.Spec.Step("Report", slot.Slot + 1, x: state == SlotState.Completed ? "ok" : "bad");
    }

    private void Cancel()
    {
        Propose(new JobCommand.CancelRequested(Id));
        Rules.Spec.Step("Cancel");
        Step(_machine, new DeadlineInput.CancelProposed(Id));
    }

    private void PassAndJudge(Duration time)
    {
        var isFree = _log.IsEmpty && !Job.IsEnded;
        Pass(time);
        if (isFree && _log.IsEmpty) _truth.OnNothingProposed(Now);
    }

    private void Commit(bool isLed)
    {
        var (command, stamp) = _log.Commit();
        var verdict = _ledger.Apply(Id.Group, _log.Op, stamp, command);
        if (command is JobCommand.SlotReported or JobCommand.CancelRequested or JobCommand.DeadlineReached)
            Rules.Spec.Step(
                "Commit", Count(SlotState.Completed), Count(SlotState.Failed), 0, StateOf(), WhyOf());
        if (verdict == JobVerdict.Applied) _truth.OnApplied(command, stamp, Now);
        _truth.Judge(Job);
        _ledger.CheckInvariants();
        if (!isLed) return;
        if (command is JobCommand.DeadlineReached) Step(_machine, new DeadlineInput.DeadlineCommitted(Id));
        if (command is JobCommand.CancelRequested) Step(_machine, new DeadlineInput.CancelCommitted(Id));
        Follow();
    }

    private void ChangeLeader(Rng dice)
    {
        Step(_machine, new DeadlineInput.Left(Id));
        Rules.Meet(EntryLost, _log.ChangeLeader(dice, () => Commit(isLed: false)));
        Rules.Spec.Step("ViewChange");
        // A gate can also lead again.
        if (dice.Chance(1, 2)) _machine = NewMachine();
        _truth.OnNewLeader(Now);
        Follow();
    }

    private void Follow()
    {
        var job = Job;
        var slots = job.Slots.Select(slot => new SlotTimes(
            slot.Epoch, slot.Stage == SlotStage.Assigned ? null : Wall - slot.Since, slot.Ran));
        var isBestEffort = job.Terms.Deadline is not null;
        var times = new JobTimes(
            Id, JobActivity.Load, CompletionTruth.MaxWait, job.Submitted, Wall - job.Submitted,
            CompletionTruth.Term,
            isBestEffort ? new(job.Terms.MinDcs, job.Slots.Count) : null, [.. slots])
        {
            IsCancelling = job.IsCancelling,
            IsWatched = isBestEffort,
        };
        Step(_machine, job.IsEnded
            ? new DeadlineInput.Ended(Id)
            : (DeadlineInput)new DeadlineInput.Changed(times));
    }

    private int Count(SlotState state) => Job.Slots.Count(slot => slot.Outcome?.State == state);

    private string StateOf() => Job.State switch
    {
        JobState.Accepted or JobState.Running => "running",
        JobState.Cancelling => "cancelling",
        JobState.Completed => "completed",
        JobState.Failed => "failed",
        JobState.Cancelled => "cancelled",
    };

    private string WhyOf() => Job.Completion switch
    {
        CompletionReason.Waiting => "",
        CompletionReason.AllDcsReported => "all",
        CompletionReason.MinDcsReached => "min",
        CompletionReason.MinDcsUnreachable => "unreachable",
        CompletionReason.DeadlineExpired => "deadline",
        _ => throw new UnreachableException($"unhandled {Job.Completion}"),
    };
}

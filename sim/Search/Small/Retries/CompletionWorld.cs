using System.Diagnostics;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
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
        CompletionTruth.Ends, CompletionTruth.TrueDeadline, EntryLost, LogFull, Race,
    ];

    private static readonly JobId Id = new(0, 1);

    private readonly JobLedger _ledger = new(endedPerGroupMax: 1);
    private readonly CompletionSettings _settings;
    private readonly CompletionTruth _truth;
    private BestEffortManager _machine = NewMachine();

    public CompletionWorld(CompletionSettings settings, Rules rules)
        : base(rules)
    {
        var (slots, effort, lateResults, room) = _settings = settings;
        var terms = new JobTerms(0, 0, effort?.MinDcs ?? slots, effort?.Deadline, lateResults)
        {
            EndsWithoutNumbers = settings.IsOld,
            IgnoresRejection = settings.IsOld,
        };
        var waits = effort is not null && (effort.WaitForAll == true || !settings.IsOld);
        rules.Spec.Begin(
            "BestEffort", $"Slots={SpecTrace.Numbers(slots)}", $"Mins={{{terms.MinDcs}}}",
            $"Efforts={Only(effort is not null)}", $"Waits={Only(waits)}",
            $"Merges={Only(terms.LateResults == LateResultPolicy.UpdateResult)}");
        (Log, _truth) = (new(room, rules), new CompletionTruth(settings, rules));
        string[] names = [.. Enumerable.Range(0, slots).Select(slot => $"dc{slot}")];
        Propose(new JobCommand.JobCreated(JobOf(slots, 1, effort), null, terms) { Datacenters = names });
        Commit(isLed: true);
        Offer("time passes", 12, dice => Pass(Second * dice.Between(1, 8)));
        Offer("the gates commit", 15, () => !Log.IsEmpty, _ => Commit(isLed: true), slots);
        Offer("another gate leads", 3, dice => ChangeLeader(dice.Between(0, Log.Count), dice.Chance(1, 2)));
        Offer("a client cancels", 1, () => MayCancel, _ => Cancel());
        foreach (var slot in Enumerable.Range(0, slots))
        {
            Offer($"{slot} starts", 20, () => MayStart(slot), _ => Start(slot), slot);
            Offer(
                $"{slot} completes", 4, () => MayReport(slot), _ => Report(slot, SlotState.Completed), slot);
            Offer($"{slot} ends its load", 3, () => MayReport(slot) && !Job.IsEnded, _ => EndLoad(slot));
            Offer($"{slot} fails", 2, () => MayReport(slot), _ => Report(slot, SlotState.Failed), slot);
            Offer(
                $"{slot} fails the target", 1, () => MayReport(slot) && !settings.IsOld,
                _ => Report(slot, SlotState.Failed, isJudged: true), slot);
        }

        if (settings.HasPauses || settings.HasBeforeSteps) OfferPauses();
    }

    public ModelLog<JobCommand> Log { get; }

    public override int Length => _settings.HasPauses ? 80 : 40;

    public override string Settings => $"{_settings}";

    public bool MayCancel => Log.HasRoom && IsLoading && !IsProposed<JobCommand.CancelRequested>();

    public override Instant NextDeadline => _machine.NextDeadline;

    private LedgerJob Job => _ledger.In(Id.Group).Single();

    private bool IsLoading =>
        Job is { IsEnded: false, IsCancelling: false } && _truth.Activity == JobActivity.Load;

    private bool IsPaused => _truth.Activity == JobActivity.Paused;

    public bool MayStart(int slot) =>
        IsIdle(slot) && IsLoading && Job.Slots[slot].Stage == SlotStage.Assigned;

    public bool MayReport(int slot) => IsIdle(slot) && Job.Slots[slot].Stage == SlotStage.Starting;

    public void Start(int slot) => Propose(new JobCommand.SlotStarting(Job.Slots[slot].KeyIn(Id)));

    /// <param name="isJudged">Whether its script has run and crossed its own threshold.</param>
    public void Report(int slot, SlotState state, bool isJudged = false)
    {
        var stats = AttemptStats.None with { Ran = Wall - Job.Slots[slot].Since };
        var attempt = isJudged
            ? new AttemptOutcome(AttemptState.Failed, "", 99, stats, default) { IsJudged = true }
            : new AttemptOutcome(AttemptState.Completed, "", 0, stats, default);
        var outcome = new SlotOutcome(state, $"{state}", [new WorkflowResult(0, 1, "worker", attempt)]);
        Propose(new JobCommand.SlotReported(Job.Slots[slot].KeyIn(Id), outcome));
        Rules.Spec.Step(
            "Report", slot + 1, x: state == SlotState.Completed ? "ok" : isJudged ? "judged" : "bad");
    }

    public void Cancel()
    {
        Propose(new JobCommand.CancelRequested(Id));
        Rules.Spec.Step("Cancel");
        Step(_machine, new DeadlineInput.CancelProposed(Id));
    }

    public override void Pass(Duration time)
    {
        var isFree = Log.IsEmpty && !Job.IsEnded;
        base.Pass(time);
        if (isFree && Log.IsEmpty) _truth.OnNothingProposed(Now);
    }

    public void Commit(bool isLed)
    {
        var (command, stamp) = Log.Commit();
        var verdict = _ledger.Apply(Id.Group, Log.Op, stamp, command);
        if (command is JobCommand.SlotReported or JobCommand.CancelRequested or JobCommand.DeadlineReached)
            Rules.Spec.Step(
                "Commit", Count(SlotState.Completed), Count(SlotState.Failed), 0, StateOf(), WhyOf());
        if (verdict == JobVerdict.Applied) _truth.OnApplied(command, stamp, Now);
        if (command is JobCommand.OnceStarted or JobCommand.JobHeld) _truth.OnPaused();
        _truth.Judge(Job);
        _ledger.CheckInvariants();
        if (!isLed) return;
        if (command is JobCommand.DeadlineReached or JobCommand.OnceStarted)
            Step(_machine, new DeadlineInput.DeadlineCommitted(Id));
        if (command is JobCommand.CancelRequested) Step(_machine, new DeadlineInput.CancelCommitted(Id));
        Follow();
    }

    /// <inheritdoc cref="RetryWorld.ChangeLeader"/>
    public void ChangeLeader(long kept, bool isOther)
    {
        Step(_machine, new DeadlineInput.Left(Id));
        Rules.Meet(EntryLost, Log.ChangeLeader(kept, () => Commit(isLed: false)));
        Rules.Spec.Step("ViewChange");
        if (isOther) _machine = NewMachine();
        _truth.OnNewLeader(Now);
        Follow();
    }

    public override void Finish()
    {
        for (var round = 0; round < 60 && !Job.IsEnded; round++)
        {
            if (IsPaused) Resume();
            Pass(Second * 10);
            while (!Log.IsEmpty) Commit(isLed: true);
        }

        Rules.Require(CompletionTruth.Ends, Job.IsEnded, () => "the job outlives its deadline");
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        base.AddTo(ref fingerprint);
        Log.AddTo(ref fingerprint);
        _truth.AddTo(ref fingerprint);
        _ledger.AddTo(ref fingerprint);
        _machine.AddTo(ref fingerprint);
    }

    protected override void Tick()
    {
        foreach (var effect in Step(_machine, new DeadlineInput.Tick()).Effects)
        {
            if (_truth.Activity == JobActivity.StepsDue && effect is DeadlineEffect.ProposeDeadline)
            {
                // The steps are only a model. The ledger's job has none, and ignores the entry.
                Propose(new JobCommand.OnceStarted(Id));
                continue;
            }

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

    private bool IsProposed<TCommand>() => Log.Proposed.OfType<TCommand>().Any();

    private bool IsIdle(int slot) =>
        Log.HasRoom && !Log.Proposed.Any(command => (command as IAboutSlot)?.Slot.Slot == slot);

    private bool Propose(JobCommand command)
    {
        if (!Log.HasRoom) Rules.Meet(LogFull);
        return Log.TryPropose(command, Wall);
    }

    private void OfferPauses()
    {
        SlotActivity?[] activities =
            [null, new(false, Works: true), new(false, Works: false), new(true, true), new(true, false)];
        Offer("the cluster is restored", 1, () => IsLoading, _ => Restore());
        Offer("the pause lasts", 5, () => IsPaused, dice => Pass(Second * dice.Between(30, 400)));
        Offer("the pause ends", 15, () => IsPaused, _ => Resume());
        Offer("a client asks for the deadline", 8, () => Log.IsEmpty && !Job.IsEnded, _ =>
            _truth.CompareDeadline(_machine.GetEnd(GetTimes(), Now), Now));
        foreach (var slot in Enumerable.Range(0, _settings.Datacenters))
        {
            Offer(
                $"{slot} says what it does", 15, () => MayReport(slot) && !Job.IsEnded,
                dice => Hear(slot, dice.Pick(activities)), slot);
        }
    }

    private void Restore()
    {
        Rules.Spec.End();
        ChangeLeader(kept: 0, isOther: true);
        Propose(new JobCommand.JobHeld(Id));
        ChangeLeader(kept: 1, isOther: true);
    }

    private void Resume()
    {
        _truth.OnResumed(Now);
        if (Job.IsHeld) CommitAtOnce(new JobCommand.JobResumed(Id));
        foreach (var slot in Job.Slots.Where(slot => slot.Stage == SlotStage.Unassigned))
            CommitAtOnce(new JobCommand.SlotAssigned(new(Id, slot.Slot, slot.Epoch + 1), $"dc{slot.Slot}"));
        Follow();
    }

    private void CommitAtOnce(JobCommand command)
    {
        Propose(command);
        Commit(isLed: true);
    }

    private void EndLoad(int slot) => Hear(slot, new(WaitsForCores: false, Works: true, HasEndedLoad: true));

    private void Hear(int slot, SlotActivity? activity)
    {
        Step(_machine, new DeadlineInput.SlotHeard(Job.Slots[slot].KeyIn(Id), activity));
        _truth.OnHeard(slot, activity, Now);
        Follow();
    }

    private void Follow() => Step(
        _machine,
        Job.IsEnded ? new DeadlineInput.Ended(Id) : (DeadlineInput)new DeadlineInput.Changed(GetTimes()));

    private JobTimes GetTimes()
    {
        var job = Job;
        var slots = job.Slots.Select(slot => new SlotTimes(
            slot.Epoch, slot.Stage <= SlotStage.Assigned ? null : Wall - slot.Since, slot.Ran));
        var isBestEffort = job.Terms.Deadline is not null;
        var since = job.Submitted + (_truth.WaitsSince - Instant.Zero);
        return new JobTimes(
            Id, _truth.Activity, CompletionTruth.MaxWait, since, Wall - since, CompletionTruth.Term,
            isBestEffort ? new(job.Terms.MinDcs, job.Slots.Count) : null, [.. slots])
        {
            IsCancelling = job.IsCancelling,
            IsCollecting = job.HasEnoughResults,
            IsWatched = isBestEffort,
            IsAfter = _settings.IsAfter,
            IsRestored = job.IsRestored,
            LoadLeft = job.IsCancelling ? _settings.LoadEnd - Now : null,
        };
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

using System.Diagnostics;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Search.Small.Ledgers;

namespace Hyperscale.Det.Sim.Search.Small.Retries;

/// <summary>One slot in its datacenter's ledger, and the leader's <see cref="RetryBudgetManager"/>.</summary>
internal sealed class RetryingDatacenter
{
    public const string OwnDenial = "a datacenter denies a retry by itself";
    public const string Handover = "an attempt is handed over";

    private static readonly NodeId Worker = NodeId.Of("worker");
    private static readonly NodeId Gate = NodeId.Of("gate");

    private readonly RetryWorld _world;
    private readonly DispatchLedger _ledger = new();
    private RetryBudgetManager _machine;

    public RetryingDatacenter(RetryWorld world, SlotKey slot, JobSpec spec, RetryShare share, int room)
    {
        (_world, Key, Log) = (world, slot, new(room, world.Rules));
        _machine = new(_ledger, LedgerWorld.Resend);
        Part = new ModelPart(spec.Workflows.Count);
        _ledger.Apply(world.Wall, new DispatchCommand.SlotReserved(slot, Fence: 1, Gate, spec, null, share));
        _ledger.Apply(world.Wall, new DispatchCommand.SlotStarted(slot, Fence: 1, Gate));
    }

    public SlotKey Key { get; }

    public ModelPart Part { get; }

    public SlotOutcome? Result => Slot.Outcome;

    public bool IsRunning => !HasEnded && Part.Stop is null;

    public Instant NextDeadline => _machine.NextDeadline;

    public ModelLog<DispatchCommand> Log { get; }

    /// <summary>The connection to the leading gate.</summary>
    public string Questions => ListLinks(Key.Slot)[0];

    /// <summary>The connection from the leading gate.</summary>
    public string Answers => ListLinks(Key.Slot)[1];

    public bool HasEnded => Slot.Outcome is not null;

    public bool CanStart => Part.Supply == Supply.FreeCores && Idle(WorkflowState.Ready).Count > 0;

    public bool CanEnd => Idle(WorkflowState.Running).Count > 0;

    private SlotRecord Slot => _ledger.Find(Key)!;

    private SpecTrace Spec => _world.Rules.Spec;

    public static string[] ListLinks(int slot) =>
        [$"datacenter {slot} > gates", $"gates > datacenter {slot}"];

    public void Start(Rng dice)
    {
        var last = dice.Pick(Idle(WorkflowState.Ready));
        var next = last with { Attempt = last.Attempt + 1 };
        Log.TryPropose(new DispatchCommand.AttemptStarted(next, Worker, default), _world.Wall);
        if (!IsHandedOver(next)) Spec.Step("Start", Counted(next));
    }

    public void Complete(Rng dice) => End(dice, Outcome(AttemptState.Completed));

    public void Fail(Rng dice) => End(dice, Outcome(AttemptState.Failed));

    public void Lose(Rng dice) => End(dice, Outcome(AttemptState.Lost));

    public void Cancel(Rng dice) => End(dice, Outcome(AttemptState.Cancelled));

    public void Stop(CancelCause cause)
    {
        Spec.End();
        var entry = new DispatchCommand.SlotCancelled(Key, Fence: 1, Gate, $"{cause}") { Cause = cause };
        Log.TryPropose(entry, _world.Wall);
    }

    public void AskToGoOn()
    {
        var report = Part.CreateReport();
        _world.Send(Questions, $"{Key} lacks {report.Lack}", () => _world.OnHeld(Key, report));
    }

    public void HandOver(Rng dice) => End(dice, Outcome(AttemptState.Lost) with { IsHandedOver = true });

    /// <summary>Does all that it can without the gates, and lets every attempt fail.</summary>
    public void Advance(Rng dice)
    {
        Part.Supply = Supply.FreeCores;
        Part.IsLeaving = false;
        while (!Log.IsEmpty || CanStart || CanEnd)
        {
            if (!Log.IsEmpty) Commit(isLed: true);
            else if (CanStart) Start(dice);
            else Fail(dice);
        }
    }

    public void OnAnswered(AttemptKey counted, RetryDecision decision, int left) =>
        Step(new RetryInput.Answered(counted, decision, left));

    public void Tick()
    {
        if (NextDeadline <= _world.Now) Step(new RetryInput.Tick());
    }

    /// <param name="kept">How many of the proposed entries survive.</param>
    public void ChangeLeader(long kept)
    {
        _world.Rules.Meet(LedgerWorld.EntryLost, Log.ChangeLeader(kept, () => Commit(isLed: false)));
        Spec.Step("ViewChange", Key.Slot + 1);
        _machine = new RetryBudgetManager(_ledger, LedgerWorld.Resend);
        Step(new RetryInput.LeadWon(_world.Wall));
    }

    public void Commit(bool isLed)
    {
        var (command, stamp) = Log.Commit();
        var wasRunning = IsRunning;
        var isApplied = _ledger.Apply(stamp, command) == DispatchVerdict.Accepted;
        switch (command)
        {
            case DispatchCommand.SlotCancelled cancelled:
                if (wasRunning) Part.Stop = cancelled.Cause;
                break;
            case DispatchCommand.AttemptStarted(var attempt, _, _):
                if (isApplied) OnStarted(attempt);
                break;
            case DispatchCommand.AttemptEnded ended:
                Part.OnEnded(ended.Attempt.Workflow, ended.Outcome);
                if (ended.Outcome.IsHandedOver) _world.Rules.Meet(Handover);
                else if (ended.Outcome.State == AttemptState.Completed) Show("Completes", ended.Attempt);
                else if (wasRunning) OnFailed(ended.Attempt, stamp + ended.Backoff, isLed);
                break;
            case DispatchCommand.RetryGranted(var next, var cause, _):
                Show("Commit", next);
                if (isApplied) Part.OnGranted(next.Workflow);
                if (isLed) OnGranted(new RetryInput.GrantCommitted(next, cause, isApplied));
                break;
            case DispatchCommand.RetryDenied(var next, _):
                Show("Commit", next);
                if (isApplied) OnGivenUp(next);
                if (isLed) OnDenied(new RetryInput.DenialCommitted(next, isApplied));
                break;
            default:
                throw new UnreachableException($"unhandled {command}");
        }

        _ledger.CheckInvariants();
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        Log.AddTo(ref fingerprint);
        _ledger.AddTo(ref fingerprint);
        _machine.AddTo(ref fingerprint);
    }

    private static AttemptOutcome Outcome(AttemptState state) =>
        new(state, $"{state}", null, AttemptStats.None, default);

    private void End(Rng dice, AttemptOutcome outcome)
    {
        var attempt = dice.Pick(Idle(WorkflowState.Running));
        var backoff = Duration.FromMilliseconds(
            RetryBackoff.Draw(Counted(attempt).Attempt, dice).Milliseconds);
        Log.TryPropose(new DispatchCommand.AttemptEnded(attempt, Worker, outcome, backoff), _world.Wall);
    }

    private void OnStarted(AttemptKey attempt)
    {
        Part.OnStarted(attempt.Workflow);
        if (IsHandedOver(attempt)) return;
        Show("Commit", attempt);
        Spec.Step("Dispatch", Counted(attempt));
        _world.Truth.OnStarted(Counted(attempt));
    }

    private void OnFailed(AttemptKey attempt, WallTime dueAt, bool isLed)
    {
        Show("Fails", attempt);
        _world.Truth.OnFailed(Counted(attempt), dueAt);
        if (Of(attempt).State == WorkflowState.Ended) OnGivenUp(attempt);
        if (isLed) Step(new RetryInput.AttemptFailed(attempt, _world.Wall));
    }

    private void OnGivenUp(AttemptKey attempt)
    {
        Part.OnGivenUp(attempt.Workflow);
        _world.Truth.OnGivenUp(attempt);
    }

    private void OnDenied(RetryInput.DenialCommitted denial) => _world.Rules.Require(
        RetryTruth.FairDenial,
        Step(denial).Any(effect => effect is RetryEffect.ReportFailure) == Part.Stop is null,
        () => $"the denial of {denial.Next} must be reported as a failure, unless its slot was stopped");

    private void OnGranted(RetryInput.GrantCommitted grant) => _world.Rules.Require(
        RetryTruth.GrantStarts,
        Step(grant).Any(effect => effect is RetryEffect.StartAttempt) == Part.Stop is null,
        () => $"nobody finds a core for {grant.Next}, or it starts in a stopped slot");

    private IReadOnlyList<RetryEffect> Step(RetryInput input)
    {
        var effects = _world.Step(_machine, input, $"datacenter {Key.Slot}").Effects;
        var action = input is RetryInput.Answered ? "TakesAnswer" : "Denies";
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case RetryEffect.Ask(var counted, _):
                    Spec.Step("Asks", counted);
                    _world.Truth.OnAsked(counted, _world.Wall);
                    var report = Part.CreateReport();
                    _world.Send(Questions, $"{counted} is asked for", () => _world.OnAsked(counted, report));
                    break;
                case RetryEffect.ProposeGrant(var next, var cause, var isCounted):
                    if (Propose(next, new DispatchCommand.RetryGranted(next, cause, isCounted)))
                        Spec.Step(action, Counted(next), "grant");
                    break;
                case RetryEffect.ProposeDenial(var next, var decision):
                    if (input is RetryInput.Tick) _world.Rules.Meet(OwnDenial);
                    if (Propose(next, new DispatchCommand.RetryDenied(next, ReasonNames.Of(decision))))
                        Spec.Step(action, Counted(next), "deny");
                    break;
                default:
                    break;
            }
        }

        return effects;
    }

    private bool Propose(AttemptKey next, DispatchCommand command)
    {
        if (Log.TryPropose(command, _world.Wall)) return true;
        _world.Rules.Meet(LedgerWorld.LogFull);
        Step(new RetryInput.NotProposed(next));
        return false;
    }

    /// <summary>A step with the workflow's state after it.</summary>
    private void Show(string action, AttemptKey attempt)
    {
        var workflow = Of(attempt);
        var state = workflow.State switch
        {
            WorkflowState.Ready => "ready",
            WorkflowState.Running => "run",
            WorkflowState.Retrying => "retry",
            WorkflowState.Ended or WorkflowState.Waiting or WorkflowState.Skipped => "end",
        };
        Spec.Step(action, attempt with { Attempt = Slot.Budget.ConsumedByWorkflow[attempt.Workflow] }, state);
    }

    /// <summary>The newest attempts of the workflows in this state, unless an entry about them is on its
    /// way.</summary>
    private List<AttemptKey> Idle(WorkflowState state) =>
    [
        .. Slot.Workflows.Index()
            .Where(workflow => Log.HasRoom && workflow.Item.State == state && !IsProposed(workflow.Index))
            .Select(workflow => new AttemptKey(Key, workflow.Index, workflow.Item.Attempts)),
    ];

    private bool IsProposed(int workflow) => Log.Proposed.Any(command =>
        ((command as DispatchCommand.AttemptStarted)?.Attempt
            ?? (command as DispatchCommand.AttemptEnded)?.Attempt)
            ?.Workflow == workflow);

    private WorkflowRecord Of(AttemptKey attempt) => Slot.Workflows[attempt.Workflow];

    private bool IsHandedOver(AttemptKey next) => Part.IsHandedOver(next.Workflow);

    private AttemptKey Counted(AttemptKey attempt) =>
        attempt with { Attempt = attempt.Attempt - Part.CountHandovers(attempt.Workflow) };
}

using System.Diagnostics;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Search.Small.Ledgers;

namespace Hyperscale.Det.Sim.Search.Small.Retries;

/// <summary>One job whose workflows fail in several datacenters, and the gate that counts their
/// retries.</summary>
internal sealed class RetryWorld : LedgerWorld
{
    public static readonly string[] Counted =
    [
        RetryTruth.WithinBudget, RetryTruth.CountedFirst, RetryTruth.OneAnswer, RetryTruth.FairDenial,
        RetryTruth.BacksOff, RetryTruth.GrantStarts, RetryTruth.AllEnd, EntryLost, LogFull,
        RetryingDatacenter.OwnDenial, RetryingDatacenter.Handover, RetryTruth.TrueCharge,
        RetryTruth.NeedsWorker, RetryTruth.RightMove, PaidMove, FreeMove,
    ];

    private const string PaidMove = "a part moves for a retry";
    private const string FreeMove = "a part moves for free";

    private static readonly JobId Job = new(0, 1);
    private static readonly NodeId Manager = NodeId.Of("manager");

    private readonly JobLedger _ledger = new(endedPerGroupMax: 1);
    private readonly RetrySettings _settings;
    private readonly JobSpec _spec;

    // Also those whose parts have moved on.
    private readonly List<RetryingDatacenter> _slots = [];
    private RetryBudgetGate _gate;
    private bool _hasRoomElsewhere;
    private long _op;

    public RetryWorld(RetrySettings settings, Rules rules)
        : base(rules)
    {
        var (slots, workflows, total, cap, room) = _settings = settings;
        rules.Spec.Begin(
            "RetryBudget", $"Slots={SpecTrace.Numbers(slots)}", $"Workflows={SpecTrace.Numbers(workflows)}",
            $"Total={total}", $"Cap={cap}");
        (Log, _gate, Truth) = (new(room, rules), new(_ledger), new RetryTruth(total, cap, rules));
        var spec = JobOf(slots, workflows);
        _spec = spec with { Datacenters = spec.Datacenters with { MovesOnLoss = settings.MovesOnLoss } };
        var terms = new JobTerms(total, cap, slots, null, LateResultPolicy.LogOnly);
        string[] names = [.. Enumerable.Range(0, slots).Select(slot => $"dc{slot}")];
        Apply(new JobCommand.JobCreated(_spec, null, terms) { Datacenters = names }, Wall);
        Datacenters = [.. names.Select(_ => StartSlot())];
        OfferMessages();
        Offer("time passes", 12, dice => Pass(Second * dice.Between(1, 3)));
        Offer("the gates commit", 20, () => !Log.IsEmpty, _ => Commit(isLed: true), slots);
        Offer("another gate leads", 2, dice => ChangeLeader(dice.Between(0, Log.Count), dice.Chance(1, 2)));
        for (var part = 0; part < slots; part++) OfferWork(part);
        if (!settings.HasLosses) return;
        Offer("the room elsewhere changes", 4, _ => _hasRoomElsewhere = !_hasRoomElsewhere);
        for (var part = 0; part < slots; part++) OfferLosses(part);
    }

    /// <summary>The log of the gates.</summary>
    public ModelLog<JobCommand> Log { get; }

    /// <summary>Where each part of the job is now.</summary>
    public List<RetryingDatacenter> Datacenters { get; }

    public RetryTruth Truth { get; }

    public override int Length => 150;

    public override bool IsDone =>
        Datacenters.TrueForAll(dc => _settings.HasLosses ? !Truth.IsRunning(dc.Key) : dc.HasEnded);

    public override string Settings => $"{_settings}";

    public override Instant NextDeadline => Datacenters.Min(dc => dc.NextDeadline);

    private CountedRetries Retries => _ledger.RetriesOf(Job)!;

    private bool MayMove => _settings.MovesOnLoss && Truth.Left > 0;

    /// <summary>The question of a datacenter arrives.</summary>
    public void OnAsked(AttemptKey next, PartReport report)
    {
        if (!Truth.IsRunning(next.Slot)) return;
        var proposed = Log.Proposed.OfType<JobCommand.RetryCounted>().Select(one => one.Attempt).ToList();
        var isNew = !Truth.IsCounted(next) && !proposed.Contains(next);
        var effects = Step(new BudgetInput.Asked(Manager, next)
        {
            HasNoWorker = report.HasNoWorker,
            Part = Describe(report),
        });
        RequireStop(isNew && MustStop(report, wantsLastRetry: Truth.Left - proposed.Count <= 1), effects);
        if (!report.HasNoWorker) return;
        Rules.Require(
            RetryTruth.NeedsWorker, !effects.OfType<BudgetEffect.ProposeCount>().Any(),
            () => $"{next} takes a retry, though no worker can run it");
    }

    /// <summary>A datacenter asks whether its slot may go on.</summary>
    public void OnHeld(SlotKey slot, PartReport report)
    {
        if (!Truth.IsRunning(slot)) return;
        var effects = Step(new BudgetInput.Held(Manager, slot, Describe(report)));
        RequireStop(MustStop(report, wantsLastRetry: false), effects);
    }

    public void Commit(bool isLed)
    {
        var (command, stamp) = Log.Commit();
        Apply(command, stamp);
        if (command is JobCommand.SlotReported reported) Truth.OnReported(reported.Slot);
        if (command is JobCommand.SlotLost lost && Truth.TryMove(lost.Slot, lost.IsHandedOver)) Move(lost);
        if (command is JobCommand.RetryCounted(var next))
        {
            var counted = Retries.Newest
                .Where(known => (known.Slot, known.Workflow) == (next.Slot, next.Workflow));
            Rules.Spec.Step("GateCommit", next with { Attempt = counted.Sum(known => known.Attempt - 1) });
            Truth.OnCommitted(next);
            if (isLed) Step(new BudgetInput.Committed(next));
        }

        Truth.CompareLeft(Retries.Left);
        _ledger.CheckInvariants();
    }

    /// <param name="kept">How many of the proposed entries survive.</param>
    /// <param name="isOther">False if the same gate leads again.</param>
    public void ChangeLeader(long kept, bool isOther)
    {
        Step(new BudgetInput.LeadLost(Job.Group));
        Rules.Meet(EntryLost, Log.ChangeLeader(kept, () => Commit(isLed: false)));
        Rules.Spec.Step("GateViewChange");
        if (isOther) _gate = new RetryBudgetGate(_ledger);
    }

    /// <summary>Nothing is lost any more, and every attempt fails until the budget ends its
    /// workflow.</summary>
    public override void Finish()
    {
        var dice = new Rng(0);
        for (var round = 0; round < 300 && !IsDone; round++)
        {
            foreach (var dc in Datacenters) dc.Advance(dice);
            foreach (var dc in Datacenters.Where(CanReport)) Report(dc);
            Pass(Resend);
            DeliverAll();
            while (!Log.IsEmpty) Commit(isLed: true);
            DeliverAll();
        }

        Rules.Require(RetryTruth.AllEnd, IsDone, () => "a workflow still waits after the faults");
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        base.AddTo(ref fingerprint);
        Log.AddTo(ref fingerprint);
        Truth.AddTo(ref fingerprint);
        _ledger.AddTo(ref fingerprint);
        _gate.AddTo(ref fingerprint);
        foreach (var dc in Datacenters) dc.AddTo(ref fingerprint);
    }

    protected override void Tick()
    {
        foreach (var dc in Datacenters) dc.Tick();
    }

    private void OfferWork(int i)
    {
        Offer($"{i} commits", 25, () => !Dc().Log.IsEmpty, _ => Dc().Commit(isLed: true), i);
        Offer($"{i} starts an attempt", 20, () => Dc().CanStart, dice => Dc().Start(dice), i);
        Offer($"an attempt of {i} completes", 1, () => Dc().CanEnd, dice => Dc().Complete(dice), i);
        Offer($"an attempt of {i} fails", 15, () => Dc().CanEnd, dice => Dc().Fail(dice), i);
        Offer($"a worker of {i} hands over", 2, () => Dc().CanEnd, dice => Dc().HandOver(dice), i);
        Offer($"another manager leads {i}", 2, dice => Dc().ChangeLeader(dice.Between(0, Dc().Log.Count)));

        RetryingDatacenter Dc() => Datacenters[i];
    }

    private void OfferLosses(int i)
    {
        Offer($"an attempt of {i} is lost", 25, () => Dc().CanEnd, dice => Dc().Lose(dice), i);
        Offer(
            $"an attempt of {i} stops", 80, () => !Dc().IsRunning && Dc().CanEnd, dice => Dc().Cancel(dice));
        Offer($"{i} is full", 1, _ => Dc().Part.Supply = Supply.NoCores);
        Offer($"{i} has no worker", 1, _ => Dc().Part.Supply = Supply.NoWorker);
        Offer($"{i} has cores", 4, _ => Dc().Part.Supply = Supply.FreeCores);
        Offer($"{i} drains", 1, () => Dc().CanEnd, _ => Dc().Part.IsLeaving = true);
        Offer($"{i} asks to go on", 5, () => Dc().IsRunning, _ => Dc().AskToGoOn(), i);
        Offer($"{i} reaches no gate", 1, IsAnswerDue, _ => Dc().Stop(CancelCause.NoGate));
        Offer($"{i} reports", 20, () => CanReport(Dc()), _ => Report(Dc()), i);
        Offer($"the gate gives {i} up", 1, () => CanGiveUp(Dc()), _ => GiveUp(Dc()));

        RetryingDatacenter Dc() => Datacenters[i];
        bool IsAnswerDue() => NextOn(Dc().Answers) is not null;
    }

    private void Apply(JobCommand command, WallTime stamp) => _ledger.Apply(Job.Group, ++_op, stamp, command);

    /// <summary>Proposes the end of a slot, which the TLA+ module leaves out.</summary>
    private void Propose(JobCommand command)
    {
        Rules.Spec.End();
        Log.TryPropose(command, Wall);
    }

    private RetryingDatacenter StartSlot()
    {
        var slot = new SlotKey(Job, _slots.Count, 1);
        Apply(new JobCommand.SlotStarting(slot), Wall);
        _slots.Add(new(this, slot, _spec, new RetryShare(_settings.Total, _settings.Cap, 0), _settings.Room));
        return _slots[^1];
    }

    private void Move(JobCommand.SlotLost lost)
    {
        Rules.Meet(lost.IsHandedOver ? FreeMove : PaidMove);
        Apply(new JobCommand.SlotAssigned(new SlotKey(Job, _slots.Count, 1), $"dc{_slots.Count}"), Wall);
        var old = _slots[lost.Slot.Slot];
        Datacenters[Datacenters.IndexOf(old)] = StartSlot();
        var report = new JobCommand.SlotReported(old.Key, old.Result ?? lost.Outcome);
        Send(old.Questions, $"{old.Key} reports after its move", () => Propose(report));
    }

    private bool IsIdle(RetryingDatacenter dc) => Log.HasRoom && Truth.IsRunning(dc.Key)
        && !Log.Proposed.Any(one => one is not JobCommand.RetryCounted && ((IAboutSlot)one).Slot == dc.Key);

    public bool CanGiveUp(RetryingDatacenter dc) => MayMove && NextOn(dc.Questions) is not null && IsIdle(dc);

    public void GiveUp(RetryingDatacenter dc) =>
        Propose(new JobCommand.SlotLost(dc.Key, new SlotOutcome(SlotState.Failed, "lost", [])));

    public bool CanReport(RetryingDatacenter dc) => _settings.HasLosses && dc.HasEnded && IsIdle(dc);

    public void Report(RetryingDatacenter dc)
    {
        var outcome = dc.Result!;
        var workflows = outcome.Workflows
            .Select(one => ModelPart.DescribeEnd(one.Outcome, _spec.Workflows[one.Workflow]));
        var part = new EndedPart(outcome.Cause, outcome.State == SlotState.Failed, [.. workflows]);
        var fate = RetryOrMove.ChooseAtEnd(part, FindObstacle());
        var right = MayMove ? dc.Part.GetFate() : PartFate.Stays;
        Rules.Require(RetryTruth.RightMove, fate == right, () => $"{dc.Key}: {fate}; right is {right}");
        var numbers = new SlotOutcome(SlotState.Failed, "lost", []);
        Propose(fate == PartFate.Stays
            ? new JobCommand.SlotReported(dc.Key, outcome)
            : new JobCommand.SlotLost(dc.Key, numbers) { IsHandedOver = fate == PartFate.HandedOver });
    }

    private MoveObstacle FindObstacle() => RetryOrMove.FindObstacle(
        _settings.MovesOnLoss, Retries.Left, JobLimits.DatacentersMax - _slots.Count, []);

    private RunningPart Describe(PartReport report) => new(report.Lack, _hasRoomElsewhere, FindObstacle());

    private bool MustStop(PartReport report, bool wantsLastRetry) => MayMove
        && (report.MovesAlways
            || (report.MovesToRoom && _hasRoomElsewhere)
            || (report.MovesForLastRetry && wantsLastRetry));

    private void RequireStop(bool mustStop, IReadOnlyList<BudgetEffect> effects) => Rules.Require(
        RetryTruth.RightMove, effects.OfType<BudgetEffect.StopPart>().Any() == mustStop,
        () => mustStop ? "a part stays that must move" : "a part is stopped that must stay");

    private IReadOnlyList<BudgetEffect> Step(BudgetInput input)
    {
        var effects = Step(_gate, input).Effects;
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case BudgetEffect.ProposeCount(var next) when Log.HasRoom:
                    Log.TryPropose(new JobCommand.RetryCounted(next), Wall);
                    Rules.Spec.Step("Counts", next);
                    break;
                case BudgetEffect.ProposeCount(var next):
                    Rules.Meet(LogFull);
                    Step(new BudgetInput.NotProposed(next));
                    break;
                case BudgetEffect.Answer(_, var next, var decision, var left):
                    Rules.Spec.Step("Answers", next, decision == RetryDecision.Granted ? "grant" : "deny");
                    Truth.OnAnswered(next, decision);
                    Truth.CompareLeft(left);
                    var dc = _slots[next.Slot.Slot];
                    Send(dc.Answers, $"{next}: {decision}", () => dc.OnAnswered(next, decision, left));
                    break;
                case BudgetEffect.StopPart(_, var slot):
                    var stopped = _slots[slot.Slot];
                    Send(stopped.Answers, $"{slot} must stop", () => stopped.Stop(CancelCause.PartMoves));
                    break;
                default:
                    throw new UnreachableException($"unhandled {effect}");
            }
        }

        return effects;
    }
}

internal static class RetrySteps
{
    /// <summary>The module counts slots and workflows from 1.</summary>
    public static void Step(
        this SpecTrace trace, string action, AttemptKey attempt, string x = "", string y = "") =>
        trace.Step(action, attempt.Slot.Slot + 1, attempt.Workflow + 1, attempt.Attempt, x, y);
}

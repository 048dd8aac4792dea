using System.Diagnostics;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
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
        RetryingDatacenter.OwnDenial, RetryingDatacenter.Handover,
    ];

    private static readonly JobId Job = new(0, 1);

    private readonly JobLedger _ledger = new(endedPerGroupMax: 1);
    private readonly RetrySettings _settings;
    private RetryBudgetGate _gate;

    public RetryWorld(RetrySettings settings, Rules rules)
        : base(rules)
    {
        var (slots, workflows, total, cap, room) = _settings = settings;
        rules.Spec.Begin(
            "RetryBudget", $"Slots={SpecTrace.Numbers(slots)}", $"Workflows={SpecTrace.Numbers(workflows)}",
            $"Total={total}", $"Cap={cap}");
        (Log, _gate, Truth) = (new(room), new(_ledger), new RetryTruth(total, cap, rules));
        var spec = JobOf(slots, workflows);
        Start(spec, new JobTerms(total, cap, slots, null, LateResultPolicy.LogOnly));
        Datacenters =
        [
            .. Enumerable.Range(0, slots).Select(slot => new RetryingDatacenter(
                this, new SlotKey(Job, slot, 1), spec, new RetryShare(total, cap, 0), room)),
        ];
        OfferMessages();
        Offer("time passes", 12, dice => Pass(Second * dice.Between(1, 3)));
        Offer("the gates commit", 20, () => !Log.IsEmpty, _ => Commit(isLed: true), slots);
        Offer("another gate leads", 2, dice => ChangeLeader(dice.Between(0, Log.Count), dice.Chance(1, 2)));
        foreach (var (i, dc) in Datacenters.Index())
        {
            Offer($"{i} commits", 25, () => !dc.Log.IsEmpty, _ => dc.Commit(isLed: true), i);
            Offer($"{i} starts an attempt", 20, () => dc.CanStart, dc.Start, i);
            Offer($"an attempt of {i} completes", 1, () => dc.CanEnd, dc.Complete, i);
            Offer($"an attempt of {i} fails", 15, () => dc.CanEnd, dc.Fail, i);
            Offer($"a worker of {i} hands over", 2, () => dc.CanEnd, dc.HandOver, i);
            Offer($"another manager leads {i}", 2, dice => dc.ChangeLeader(dice.Between(0, dc.Log.Count)));
        }
    }

    /// <summary>The log of the gates.</summary>
    public ModelLog<JobCommand> Log { get; }

    public IReadOnlyList<RetryingDatacenter> Datacenters { get; }

    public RetryTruth Truth { get; }

    public override int Length => 150;

    public override bool IsDone => Datacenters.All(dc => dc.HasEnded);

    public override string Settings => $"{_settings}";

    public override Instant NextDeadline => Datacenters.Min(dc => dc.NextDeadline);

    /// <summary>The question of a datacenter arrives.</summary>
    public void OnAsked(AttemptKey next) => Step(new BudgetInput.Asked(NodeId.Of("manager"), next));

    public void Commit(bool isLed)
    {
        var (command, stamp) = Log.Commit();
        var verdict = _ledger.Apply(Job.Group, Log.Op, stamp, command);
        if (command is JobCommand.RetryCounted(var next))
        {
            var counted = _ledger.RetriesOf(Job)!.Newest
                .Where(known => (known.Slot, known.Workflow) == (next.Slot, next.Workflow));
            Rules.Spec.Step("GateCommit", next with { Attempt = counted.Sum(known => known.Attempt - 1) });
            if (verdict == JobVerdict.Applied) Truth.OnCounted(next);
            if (isLed) Step(new BudgetInput.Committed(next));
        }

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

    private void Start(JobSpec spec, JobTerms terms)
    {
        var slots = Enumerable.Range(0, spec.Datacenters.Count).ToList();
        string[] names = [.. slots.Select(slot => $"dc{slot}")];
        JobCommand[] entries =
        [
            new JobCommand.JobCreated(spec, null, terms) { Datacenters = names },
            .. slots.Select(slot => new JobCommand.SlotStarting(new SlotKey(Job, slot, 1))),
        ];
        foreach (var entry in entries)
        {
            Log.TryPropose(entry, Wall);
            Commit(isLed: false);
        }
    }

    private void Step(BudgetInput input)
    {
        foreach (var effect in Step(_gate, input).Effects)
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
                    var dc = Datacenters[next.Slot.Slot];
                    Send(dc.Answers, $"{next}: {decision}", () => dc.OnAnswered(next, decision, left));
                    break;
                default:
                    throw new UnreachableException($"unhandled {effect}");
            }
        }
    }
}

internal static class RetrySteps
{
    /// <summary>The module counts slots and workflows from 1.</summary>
    public static void Step(
        this SpecTrace trace, string action, AttemptKey attempt, string x = "", string y = "") =>
        trace.Step(action, attempt.Slot.Slot + 1, attempt.Workflow + 1, attempt.Attempt, x, y);
}

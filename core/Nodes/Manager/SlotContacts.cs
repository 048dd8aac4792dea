using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs.Seals;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Asks the gates whether they still want the slots that run here.</summary>
/// <remarks>A gate sends a cancellation only for a limited time, and the job's group may get a new leader
/// meanwhile. So the manager keeps asking while a slot may run: first the gate that last commanded the job,
/// then all gates of the group. The answer confirms the slot or cancels it.</remarks>
[Fingerprinted]
internal sealed partial class SlotContacts(
    DispatchContext context,
    AttemptLives lives,
    PartLacks lacks,
    ExpectedWaits waits,
    ReservationAnswers answers,
    CorePlacement placement,
    ProgressTimes progress)
{
    /// <summary>How many slots are asked about in one step, and the pause until the next step. All slots of a
    /// datacenter are asked about within a tenth of the interval.</summary>
    private const int AsksPerStepMax = 256;

    private static readonly Duration AskPause = Duration.FromMilliseconds(10);

    /// <summary>For a slot that stops without a gate, after a question without an answer. At the usual
    /// interval, two lost questions would stop its load.</summary>
    private static readonly Duration AskAgainAfter = Duration.FromSeconds(1);

    /// <summary>By then a gate has the waits of a job's other datacenters. Its answer tells them.</summary>
    private static readonly Duration OthersKnownAfter = Duration.FromMilliseconds(300);

    // One for each slot that has no outcome and is not cancelled. After a newer epoch, the old entry is
    // dropped when its next question is due.
    private readonly SortedMap<SlotKey, SlotContact> _contacts = [];
    private readonly DeadlineQueue<SlotKey> _askAt = new();

    // Only in memory. The next primary gets them with the answers to its questions.
    private readonly SortedMap<SlotKey, SealKey> _keys = [];

    // When each started slot with a limit has been without a gate for too long.
    private readonly DeadlineQueue<SlotKey> _stopAt = new();

    // When the next questions may be sent.
    private Instant _asksFrom = Instant.Zero;

    // When the age of an attempt last became known.
    private Instant? _coveredAt;

    public Instant NextDeadline => Instant.Sooner(AsksAt, _stopAt.NextDeadline);

    private Instant AsksAt => Instant.Later(_askAt.NextDeadline, _asksFrom);

    /// <summary>Whether attempts of the slot may be started.</summary>
    public bool IsWanted(SlotKey slot) => WantedUntil(slot) is not null;

    /// <summary>Until when attempts of the slot may be started; null if none may start now.</summary>
    public Instant? WantedUntil(SlotKey slot) =>
        _contacts.TryGetValue(slot, out var contact) && contact.IsWanted(context.Now)
            ? contact.WantedUntil
            : null;

    /// <summary>The key to the secrets of the slot's job; null if no gate has sent one.</summary>
    public SealKey? FindKey(SlotKey slot) => _keys.GetValueOrDefault(slot);

    public void TakeKey(SlotKey slot, SealKey? key)
    {
        if (key is not null && _contacts.ContainsKey(slot)) _keys[slot] = key;
    }

    /// <summary>Since when a ready workflow waits for a gate.</summary>
    public WallTime WithoutContactSince(SlotKey slot, WallTime ready)
    {
        if (!_contacts.TryGetValue(slot, out var contact) || contact.WantedUntil is not { } end) return ready;
        var ended = context.Stamp() + (end - context.Now);
        return ended > ready ? ended : ready;
    }

    /// <summary>Asks about all slots of the ledger. This manager has just started to lead.</summary>
    public void Start()
    {
        foreach (var slot in context.Ledger.Slots)
        {
            if (!IsAskedAbout(slot)) continue;
            _contacts[slot.Key] = SlotContact.Unheard();
            _askAt.Set(slot.Key, context.Now);
            SetStop(slot.Key);
        }

        AskDue();
    }

    /// <summary>A gate commanded the slot.</summary>
    /// <param name="askedAt">When it did; null if it asked another primary.</param>
    public void Follow(SlotKey slot, Instant? askedAt)
    {
        _contacts[slot] = askedAt is { } at ? SlotContact.Started(at) : SlotContact.Unheard();
        SetStop(slot);
        if (askedAt is null) Ask(slot);
        else if (context.Ledger.Find(slot) is { IsReserved: true, Spec.Datacenters.Count: > 1 })
            _askAt.Set(slot, context.Now + OthersKnownAfter);
        else AskLater(slot);
    }

    /// <summary>The attempt's age is known. If its part may move, it runs only after the answer to a later
    /// question, which tells its bound.</summary>
    public void Cover(AttemptKey attempt)
    {
        if (lives[attempt].KnownAt is not null || !context.Ledger[attempt.Slot].MayMove) return;
        lives[attempt].OnAgeKnown(context.Now);
        _coveredAt = context.Now;
        AskSoon(attempt.Slot);
    }

    /// <summary>The gates have something to decide, or a new leader has not confirmed the slot yet.</summary>
    public void AskSoon(SlotKey slot)
    {
        if (_askAt.TryGet(slot, out var at)) _askAt.Set(slot, Instant.Sooner(at, context.Now + AskPause));
    }

    /// <summary>The slot ended or is being cancelled.</summary>
    public void End(SlotKey slot)
    {
        _contacts.Remove(slot);
        _keys.Remove(slot);
        _askAt.Remove(slot);
        _stopAt.Remove(slot);
        placement.Follow(slot, wantedUntil: null);
    }

    /// <summary>Asks about the slots whose questions are due.</summary>
    public void AskDue()
    {
        if (context.Now < AsksAt) return;
        for (var asked = 0; asked < AsksPerStepMax && _askAt.TryPop(context.Now, out var slot); asked++)
            JobScope.Run(slot.Job, () => Ask(slot));
        if (_askAt.NextDeadline <= context.Now) _asksFrom = context.Now + AskPause;
    }

    /// <summary>Takes a slot that has been without a gate for as long as its job allows. It is taken again
    /// until it ends, because the log may have no room.</summary>
    public bool TryTakeAbandoned(out SlotKey slot)
    {
        if (!_stopAt.TryPop(context.Now, out slot)) return false;
        _stopAt.Set(slot, context.Now + context.Config.ResendInterval);
        return true;
    }

    /// <summary>How long the slots on a worker may still run without a gate. Leaves out those that no gate
    /// has confirmed to this primary: the worker keeps what the last primary told it.</summary>
    public IReadOnlyList<SlotTerm> TermsOn(NodeId worker) => _stopAt.Count == 0
        ? []
        :
        [
            .. from attempts in context.Ledger.LiveOn(worker).GroupBy(attempt => attempt.Slot)
               let slot = attempts.Key
               let end = ConfirmedUntil(slot)
               where end is not null && attempts.All(one => lives.IsCovered(one, _contacts[slot].WantedAt))
               select new SlotTerm(slot, Duration.Longer(end.Value - context.Now, Duration.Zero)),
        ];

    /// <summary>A gate answered that it wants the slot.</summary>
    public NodeVerdict OnWanted(Message.SlotWanted wanted)
    {
        if (!_contacts.TryGetValue(wanted.Slot, out var contact)) return NodeVerdict.Unknown;
        TakeKey(wanted.Slot, wanted.Key);
        var reserved = context.Ledger.Find(wanted.Slot) is { IsReserved: true } slot ? slot : null;
        // This needs no question.
        if (reserved is not null)
            placement.ExpectOthers(reserved, wanted.IsStuck ? Instant.Never : context.Now + wanted.OthersIn);
        var wasWanted = contact.IsWanted(context.Now);
        if (wanted.Boot != context.Boot || !contact.Answer(new Instant(wanted.Question)))
            return NodeVerdict.Stale;
        SetStop(wanted.Slot);
        if (reserved is not null) return NodeVerdict.Accepted;
        if (wasWanted)
        {
            Invariant.Holds(contact.WantedUntil is not null);
            placement.Prolong(wanted.Slot, contact.WantedUntil.Value);
        }
        else
        {
            placement.Follow(wanted.Slot, WantedUntil(wanted.Slot));
            progress.Mark(wanted.Slot);
        }

        return NodeVerdict.Accepted;
    }

    public void CheckInvariants()
    {
        var asked = 0;
        foreach (var slot in context.Ledger.Slots)
        {
            if (IsAskedAbout(slot)) asked++;
            Invariant.Holds(_contacts.ContainsKey(slot.Key) == IsAskedAbout(slot));
            Invariant.Holds(_askAt.TryGet(slot.Key, out _) == IsAskedAbout(slot));
        }

        Invariant.Holds(_contacts.Keys.Count(key => context.Ledger.Find(key) is not null) == asked);
    }

    private void Ask(SlotKey slot)
    {
        if (!_contacts.TryGetValue(slot, out var contact)) return;
        if (context.Ledger.Find(slot) is not { } held)
        {
            End(slot);
            return;
        }

        var wasAnswered = contact.IsAnswered;
        IReadOnlyList<NodeId> gates = wasAnswered
            ? [context.Ledger.GateOf(slot.Job)]
            : context.Topology.ReplicasOfGroup(slot.Job.Group);
        contact.Ask(context.Now);
        var question = new Message.SlotHeld(slot, context.Boot, context.Now.Nanoseconds)
        {
            Cores = held.IsReserved ? waits.WaitOf(held) : null,
            Bounds = lives.ListBounds(held),
            Lack = lacks.Of(held) ?? PartLack.None,
        };
        foreach (var gate in gates) context.Send(gate, question);
        if (wasAnswered || LimitOf(slot) is null) AskLater(slot);
        else _askAt.Set(slot, context.Now + AskAgainAfter);
        // This question does not cover an attempt of the same instant.
        if (_coveredAt == context.Now && held.MayMove) AskSoon(slot);
        // What a waiting workflow lacks changes with the workers, and a report may have been lost.
        var isWaiting = held.Workflows.Any(one => one.State is WorkflowState.Ready or WorkflowState.Retrying);
        if (isWaiting || !contact.IsWanted(context.Now)) progress.Mark(slot);
        // The gate may have missed that the cores are held.
        if (held.IsReserved && placement.HasCores(slot))
            answers.Owe(slot, context.Ledger.GateOf(slot.Job));
    }

    private Duration? LimitOf(SlotKey slot) =>
        context.Ledger.Find(slot) is { IsStarted: true } started ? started.Spec.StopWithoutGate : null;

    private Instant? ConfirmedUntil(SlotKey slot) =>
        _contacts.GetValueOrDefault(slot)?.WantedAt + LimitOf(slot);

    private void SetStop(SlotKey slot)
    {
        if (LimitOf(slot) is { } limit) _stopAt.Set(slot, ConfirmedUntil(slot) ?? context.Now + limit);
    }

    private void AskLater(SlotKey slot) =>
        _askAt.Set(slot, SlotContact.NextQuestion(context.Now, slot.Hash()));

    private static bool IsAskedAbout(SlotRecord slot) =>
        slot is { Outcome: null, CancelReason: null };
}

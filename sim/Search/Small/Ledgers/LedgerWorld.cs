using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Ledgers;

/// <summary>A world with the machines of one decision. The states of its ledgers are the real ones, and
/// <see cref="ModelLog{TCommand}"/> replicates them.</summary>
internal abstract class LedgerWorld(Rules rules) : SmallWorld(rules)
{
    public const string EntryLost = "an entry is lost with its leader";
    public const string LogFull = "a log has no room";

    public static readonly Duration Second = Duration.FromSeconds(1);

    /// <summary>How soon machines ask or propose again.</summary>
    public static readonly Duration Resend = Second;

    private const int MessagesMax = 12;

    private readonly List<(string Name, Action Arrive)> _messages = [];
    private Instant _now;

    public override Instant Now => _now;

    public WallTime Wall => new((_now - Instant.Zero).Milliseconds);

    /// <summary>The soonest of its machines.</summary>
    protected abstract Instant NextDeadline { get; }

    /// <summary>A message arrives at any later time, twice, or never.</summary>
    public void Send(string name, Action arrive)
    {
        if (_messages.Count == MessagesMax) _messages.RemoveAt(0);
        _messages.Add((name, arrive));
    }

    /// <summary>Steps a machine, and checks its invariants.</summary>
    public (TVerdict Verdict, IReadOnlyList<TEffect> Effects) Step<TInput, TEffect, TVerdict>(
        IMachine<TInput, TEffect, TVerdict> machine, TInput input, string at = "gate")
        where TVerdict : struct, Enum
    {
        var effects = new Outbox<TEffect>();
        var verdict = machine.Step(input, _now, effects);
        Rules.Trace?.Write($"    {_now} {at}: {input}: {verdict}\n");
        foreach (var effect in effects) Rules.Trace?.Write($"        {effect}\n");
        machine.CheckInvariants();
        return (verdict, effects.Effects);
    }

    protected static JobSpec JobOf(int slots, int workflows, BestEffortSpec? bestEffort = null) => new(
        "job", new DatacenterChoice(slots, [], []), null, null, bestEffort, null, [],
        [
            .. Enumerable.Range(0, workflows).Select(index => new WorkflowSpec(
                $"w{index}", WorkflowKind.Exec, 1, Second * 10, Second * 5, null, null, [], null,
                new ExecSpec(["true"]), null)),
        ]);

    /// <summary>Ticks the machines whose deadlines have come.</summary>
    protected abstract void Tick();

    protected void OfferMessages()
    {
        Offer("a message arrives", 30, () => _messages.Count > 0, dice => Deliver(Take(dice)));
        OfferFault(
            "a message arrives twice", 6, () => _messages.Count > 0, dice => Deliver(dice.Pick(_messages)));
        OfferFault("a message is lost", 4, () => _messages.Count > 0, dice => Take(dice));
    }

    protected void DeliverAll()
    {
        var all = _messages.ToList();
        _messages.Clear();
        all.ForEach(Deliver);
    }

    protected void Pass(Duration time)
    {
        var end = _now + time;
        while (NextDeadline <= end)
        {
            _now = Instant.Later(_now, NextDeadline);
            Tick();
        }

        _now = end;
    }

    private void Deliver((string Name, Action Arrive) message)
    {
        Rules.Trace?.Write($"    {message.Name}\n");
        message.Arrive();
    }

    private (string Name, Action Arrive) Take(Rng dice)
    {
        var at = (int)dice.Below(_messages.Count);
        var message = _messages[at];
        _messages.RemoveAt(at);
        return message;
    }
}

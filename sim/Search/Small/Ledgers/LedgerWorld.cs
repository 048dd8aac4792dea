using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Records;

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

    private readonly List<Letter> _messages = [];
    private Instant _now;

    public override Instant Now => _now;

    public WallTime Wall => new((_now - Instant.Zero).Milliseconds);

    /// <summary>The soonest of its machines.</summary>
    public abstract Instant NextDeadline { get; }

    /// <summary>A seed lets the message arrive at any later time, twice, or never.</summary>
    /// <param name="link">Its connection. Coyote keeps the order within each.</param>
    /// <param name="name">Says all that it contains.</param>
    public void Send(string link, string name, Action arrive)
    {
        if (_messages.Count == MessagesMax) _messages.RemoveAt(0);
        _messages.Add(new Letter(link, name, arrive, Rules.Watcher?.Last ?? Cause.None));
    }

    /// <summary>The oldest message on a connection; null if there is none.</summary>
    public string? NextOn(string link) => _messages.Find(message => message.Link == link)?.Name;

    public void DeliverNext(string link) => Deliver(TakeNext(link));

    public void LoseNext(string link) => TakeNext(link);

    /// <summary>The next message arrives, and a copy follows all that is on the connection now.</summary>
    public void RepeatNext(string link)
    {
        var message = TakeNext(link);
        _messages.Add(message);
        Deliver(message);
    }

    /// <inheritdoc cref="Rules.Step"/>
    public (TVerdict Verdict, IReadOnlyList<TEffect> Effects) Step<TInput, TEffect, TVerdict>(
        IMachine<TInput, TEffect, TVerdict> machine, TInput input, string at = "gate")
        where TVerdict : struct, Enum => Rules.Step(machine, input, _now, at);

    /// <summary>Lets time pass, and ticks the machines on the way.</summary>
    public virtual void Pass(Duration time)
    {
        var end = _now + time;
        while (NextDeadline <= end)
        {
            _now = Instant.Later(_now, NextDeadline);
            Tick();
        }

        _now = end;
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(_now);
        foreach (var (link, name, _, _) in _messages.OrderBy(message => message.Link, StringComparer.Ordinal))
            fingerprint.Add($"{link}: {name}");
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
        Offer("a message arrives twice", 6, () => _messages.Count > 0, dice => Deliver(dice.Pick(_messages)));
        Offer("a message is lost", 4, () => _messages.Count > 0, dice => Take(dice));
    }

    protected void DeliverAll()
    {
        var all = _messages.ToList();
        _messages.Clear();
        all.ForEach(Deliver);
    }

    private void Deliver(Letter message)
    {
        Rules.Trace?.Write($"    {message.Name}\n");
        Rules.Watcher?.NextCause = message.Sender;
        message.Arrive();
        Rules.Watcher?.NextCause = Cause.None;
    }

    private Letter Take(Rng dice) => TakeAt((int)dice.Below(_messages.Count));

    private Letter TakeNext(string link) => TakeAt(_messages.FindIndex(message => message.Link == link));

    private Letter TakeAt(int at)
    {
        var message = _messages[at];
        _messages.RemoveAt(at);
        return message;
    }

    private sealed record Letter(string Link, string Name, Action Arrive, Cause Sender);
}

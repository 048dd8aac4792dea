using System.Diagnostics;
using System.Runtime.CompilerServices;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>The possible events of gates that get one key several times.</summary>
/// <remarks><c>sim/docs/exhaust.md</c> lists what this world leaves out to be finite.</remarks>
internal sealed class GateModel(GateBounds bounds) : IModel<GateState>
{
    private const long FirstView = 1;

    private readonly GateWorld _world = new(bounds.Gates);
    private readonly NodeStates<GateFacts> _states = new();
    private readonly LetterQueues _queues = new();
    private readonly HashSet<ulong> _seen = [];

    public int LocalStates => _states.Count;

    /// <summary>In how many states every submission is accepted. Without any, nothing was tested.</summary>
    public long Accepting { get; private set; }

    /// <summary>In how many of these a gate leads a view after the first.</summary>
    public long AcceptingInLaterView { get; private set; }

    public bool TryStart(out GateState start, out string? violation)
    {
        start = new GateState { Committed = [] };
        violation = null;
        foreach (var gate in Enumerable.Range(0, bounds.Gates))
            violation ??= Take(ref start, gate, _states.Start(() => new ExploredGate(_world, gate, 1, [])));
        return violation is null;
    }

    public void AddEvents(in GateState state, List<WorldEvent> events)
    {
        if (state.Phase != GatePhase.Open)
        {
            events.Add(NextOfStart(state));
            return;
        }

        var isAfterLastCrash = state.Crashes > 0 && state.Crashes == bounds.CrashesMax;
        if (isAfterLastCrash && !bounds.HasSlowDisks && Underway(state) is { Kind: EventKind.Synced } sync)
        {
            events.Add(sync);
            return;
        }

        for (var gate = 0; gate < bounds.Gates; gate++) AddOwn(state, gate, events);
        foreach (var link in state.Links) AddDeliveries(link, bounds.LossesMax - state.Losses, events);
    }

    public bool TryStep(in GateState state, WorldEvent next, out GateState after, out string? violation)
    {
        after = state;
        violation = null;
        UseUp(ref after, next);
        if (next.Kind == EventKind.Opened) return true;
        var outcome = _states.After(state.Gates[next.Replica], next with { Lost = 0 });
        violation = Take(ref after, next.Replica, outcome) ?? LostEntry(after) ?? Unanswered(after);
        return violation is null;
    }

    public bool TryAdd(in GateState state)
    {
        if (!_seen.Add(state.Print())) return false;
        if (state.Key.Accepted < bounds.Submissions) return true;
        Accepting++;
        if (_states[state.Gates[LeaderOf(state)]].LedView > FirstView) AcceptingInLaterView++;
        return true;
    }

    public string Describe(WorldEvent next)
    {
        var gate = GateWorld.Names[next.Replica];
        return next.Kind switch
        {
            EventKind.Delivered => $"arrives: {_world[next.Argument]}"
                + (next.Lost > 0 ? $"; messages lost right before it: {next.Lost}" : ""),
            EventKind.Synced => $"{gate} syncs",
            EventKind.Crashed => $"{gate} crashes and restarts; {next.Argument} unsynced records are on disk",
            EventKind.Proposed => $"a client submits the job to {gate}",
            EventKind.Ticked => $"the clock of {gate} jumps ahead by {ExploredGate.Jump}",
            EventKind.Woken => $"{gate} asks for a lease",
            EventKind.Opened => $"-- {gate} leads and the start is over; from here on every order is tried",
            _ => throw new UnreachableException($"unhandled {next}"),
        };
    }

    private void AddOwn(in GateState state, int gate, List<WorldEvent> events)
    {
        var unsynced = _states[state.Gates[gate]].Unsynced;
        if (unsynced > 0) events.Add(new WorldEvent(EventKind.Synced, gate));
        if (state.Submissions < bounds.Submissions) events.Add(new WorldEvent(EventKind.Proposed, gate));
        if (state.Ticks < bounds.TicksMax) events.Add(new WorldEvent(EventKind.Ticked, gate));
        if (state.Crashes == bounds.CrashesMax) return;
        for (var kept = 0; kept <= unsynced; kept++)
            events.Add(new WorldEvent(EventKind.Crashed, gate, kept));
    }

    // A lost letter differs from a late one only when a later letter of its connection arrives.
    private void AddDeliveries(int queue, int lossesLeft, List<WorldEvent> events)
    {
        for (byte lost = 0; lost <= lossesLeft && queue != LetterQueues.Empty; lost++)
        {
            events.Add(DeliveryOf(queue) with { Lost = lost });
            queue = _queues.WithoutFirst(queue);
        }
    }

    private WorldEvent NextOfStart(in GateState state) => Underway(state) ?? new WorldEvent(
        state.Phase == GatePhase.Electing ? EventKind.Woken : EventKind.Opened, LeaderOf(state));

    /// <summary>A sync or a delivery that is still to come; null if all is at rest.</summary>
    private WorldEvent? Underway(in GateState state)
    {
        for (var gate = 0; gate < bounds.Gates; gate++)
            if (_states[state.Gates[gate]].Unsynced > 0) return new WorldEvent(EventKind.Synced, gate);
        foreach (var link in state.Links)
            if (link != LetterQueues.Empty) return DeliveryOf(link);
        return null;
    }

    private WorldEvent DeliveryOf(int queue) =>
        new(EventKind.Delivered, _world[_queues.First(queue)].To, _queues.First(queue));

    private int LeaderOf(in GateState state)
    {
        var leader = 0;
        for (var gate = 1; gate < bounds.Gates; gate++)
            if (_states[state.Gates[gate]].LedView > _states[state.Gates[leader]].LedView) leader = gate;
        return leader;
    }

    /// <summary>Counts an event against its limit, and takes its letters out of the network.</summary>
    private void UseUp(ref GateState state, WorldEvent next)
    {
        if (next.Kind == EventKind.Delivered)
        {
            ref var link = ref state.Links[_world[next.Argument].Link];
            for (var i = 0; i <= next.Lost; i++) link = _queues.WithoutFirst(link);
            state.Losses += next.Lost;
        }

        if (next.Kind is EventKind.Woken or EventKind.Opened) state.Phase++;
        if (next.Kind == EventKind.Proposed) state.Submissions++;
        if (next.Kind == EventKind.Ticked) state.Ticks++;
        if (next.Kind != EventKind.Crashed) return;
        state.Crashes++;
        for (var from = 0; from < bounds.Gates; from++)
            state.Links[GateLetter.LinkOf(from, next.Replica)] = LetterQueues.Empty;
    }

    /// <summary>Puts the result of a gate's step into the state. Returns the broken rule, or null.</summary>
    private string? Take(ref GateState state, int gate, Outcome outcome)
    {
        state.Gates[gate] = outcome.State;
        var violation = outcome.Violation
            ?? CommitRules.Add(ref state.Committed, outcome.Applied)
            ?? state.Key.CheckLedger(_states[outcome.State]);
        foreach (var letter in outcome.Posted) violation ??= Post(ref state, letter);
        return violation;
    }

    private string? Post(ref GateState state, int number)
    {
        var letter = _world[number];
        if (letter is { To: GateWorld.Client, Message: Message.ClientAnswer told })
            return state.Key.CheckAnswer(told.Response);
        if (letter.To != GateWorld.Manager)
            state.Links[letter.Link] = _queues.Append(state.Links[letter.Link], number);
        // The manager has no state. So a late or lost command is the same as a late or lost answer.
        if (letter.Answer is { } answer) Post(ref state, answer);
        return letter.Message is ISlotCommand command ? state.Key.CheckCommand(command) : null;
    }

    private string? LostEntry(in GateState state)
    {
        var disks = default(InlineArray3<DiskLog>);
        for (var gate = 0; gate < bounds.Gates; gate++) disks[gate] = _states[state.Gates[gate]].Disk;
        return CommitRules.Lost(state.Committed, disks[..bounds.Gates]);
    }

    private string? Unanswered(in GateState state) =>
        state is { Crashes: 0, Losses: 0, Ticks: 0 } && state.Key.Accepted < state.Submissions
        && Underway(state) is null
            ? "nothing failed and nothing is under way, but a submission is not accepted"
            : null;
}

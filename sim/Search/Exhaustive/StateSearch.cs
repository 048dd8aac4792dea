namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>Real machines in a finite world: the possible events, and the rules that must hold.</summary>
internal interface IModel<TState>
{
    /// <summary>How many different states of single nodes were found.</summary>
    int LocalStates { get; }

    /// <summary>The first state; false if the start of a node breaks a rule.</summary>
    bool TryStart(out TState start, out string? violation);

    /// <summary>Adds all possible next events, in a fixed order.</summary>
    void AddEvents(in TState state, List<WorldEvent> events);

    /// <summary>The state after an event. False if a rule is broken, if the state is outside of the limits,
    /// or if nothing changed.</summary>
    bool TryStep(in TState state, WorldEvent next, out TState after, out string? violation);

    /// <summary>Remembers a state; false if a known state can do everything that it can.</summary>
    bool TryAdd(in TState state);

    string Describe(WorldEvent next);
}

/// <summary>Explores every state of a model, breadth first. So it finds a shortest path to a broken
/// rule.</summary>
internal sealed class StateSearch<TState>(IModel<TState> model)
{
    // For each state, the state before it and the event between. States leave the frontier in this order.
    private readonly List<(int Before, WorldEvent Event)> _ways = [];
    private readonly Queue<TState> _frontier = new();
    private long _transitions;

    /// <param name="statesMax">Stops at this many states.</param>
    public ExplorationResult Run(int statesMax)
    {
        if (!model.TryStart(out var start, out var violation)) return Result(false, violation, []);
        See(start, -1, default);
        var events = new List<WorldEvent>();
        for (var at = 0; _frontier.TryDequeue(out var state); at++)
        {
            events.Clear();
            model.AddEvents(state, events);
            foreach (var next in events)
            {
                _transitions++;
                if (model.TryStep(state, next, out var after, out violation)) See(after, at, next);
                if (violation is not null) return Result(false, violation, [.. WayTo(at), next]);
                if (_ways.Count >= statesMax) return Result(false, null, []);
            }
        }

        return Result(true, null, []);
    }

    private void See(in TState state, int before, WorldEvent next)
    {
        if (!model.TryAdd(state)) return;
        _ways.Add((before, next));
        _frontier.Enqueue(state);
    }

    private ExplorationResult Result(bool isComplete, string? violation, WorldEvent[] way) => new(
        _ways.Count, model.LocalStates, _transitions, WayTo(_ways.Count - 1).Count, isComplete, violation,
        [.. way.Select(model.Describe)]);

    private Stack<WorldEvent> WayTo(int state)
    {
        var way = new Stack<WorldEvent>();
        for (; state > 0; state = _ways[state].Before) way.Push(_ways[state].Event);
        return way;
    }
}

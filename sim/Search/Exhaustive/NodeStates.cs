using Hyperscale.Det.Foundations.Replication;

namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>A real machine with its disk. Equal events always lead to the same node.</summary>
internal interface IExploredNode<TFacts>
{
    /// <summary>Letters that the last event sent.</summary>
    IEnumerable<int> Posted { get; }

    /// <summary>Entries that the last event applied.</summary>
    IEnumerable<VsrEntry> Applied { get; }

    /// <summary>Handles any event but a crash. Throws if a rule is broken.</summary>
    void Happen(WorldEvent next);

    void CheckInvariants();

    /// <summary>How the next process starts, after a crash that keeps this many unsynced records.</summary>
    Func<IExploredNode<TFacts>> BootAfter(int kept);

    /// <summary>What the model needs to know about the node.</summary>
    TFacts Facts();

    /// <summary>Equal for nodes with the same possible future.</summary>
    ulong Print();
}

/// <summary>All known states of single nodes, with the results of events.</summary>
/// <remarks>A node depends only on its events, so each event of a state is carried out once. To do so, the
/// node is rebuilt from its last start, and the result is stored.</remarks>
internal sealed class NodeStates<TFacts>
{
    private readonly Dictionary<ulong, int> _numbers = [];
    private readonly List<Known> _states = [];

    public int Count => _states.Count;

    public TFacts this[int state] => _states[state].Facts;

    /// <summary>Starts a process.</summary>
    public Outcome Start(Func<IExploredNode<TFacts>> boot) => OutcomeOf(new History(boot, null, default));

    /// <summary>The result of an event.</summary>
    public Outcome After(int state, WorldEvent next)
    {
        var known = _states[state];
        if (known.Outcomes.TryGetValue(next, out var outcome)) return outcome;
        outcome = next.Kind == EventKind.Crashed
            ? Start(known.History.Run().BootAfter(next.Argument))
            : OutcomeOf(known.History with { Before = known.History, Last = next });
        known.Outcomes.Add(next, outcome);
        return outcome;
    }

    private Outcome OutcomeOf(History history)
    {
        try
        {
            var node = history.Run();
            var print = node.Print();
            node.CheckInvariants();
            if (!_numbers.TryGetValue(print, out var number))
            {
                _states.Add(new Known(history, node.Facts()));
                _numbers.Add(print, number = _states.Count - 1);
            }

            return new Outcome(number, [.. node.Posted], [.. node.Applied], null);
        }
        // A machine must never throw, so the exception is a finding, and the search shows its path.
        catch (Exception broken) when (broken is not OutOfMemoryException)
        {
            return new Outcome(-1, [], [], broken.Message);
        }
    }

    /// <param name="Before">Null right after the start.</param>
    private sealed record History(Func<IExploredNode<TFacts>> Boot, History? Before, WorldEvent Last)
    {
        public IExploredNode<TFacts> Run()
        {
            if (Before is null) return Boot();
            var node = Before.Run();
            node.Happen(Last);
            return node;
        }
    }

    private sealed record Known(History History, TFacts Facts)
    {
        public Dictionary<WorldEvent, Outcome> Outcomes { get; } = [];
    }
}

/// <summary>The result of an event.</summary>
/// <param name="State">Number of the new state.</param>
/// <param name="Posted">Numbers of the sent letters.</param>
/// <param name="Violation">The broken rule; null if there is none.</param>
internal sealed record Outcome(int State, int[] Posted, VsrEntry[] Applied, string? Violation);

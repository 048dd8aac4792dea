using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Small;
using Microsoft.Coyote.Runtime;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>What the world of one schedule gets from Coyote.</summary>
internal sealed class Stage(ICoyoteRuntime runtime, Rules rules)
{
    private readonly Dictionary<int, int> _overruled = [];
    private int _choices;

    public Rules Rules => rules;

    /// <summary>Null in a replay, and in Coyote's own tool. Then no choice is overruled.</summary>
    public FaultAim? Aim { get; init; }

    /// <summary>The values that the trace must have, by the numbers of their choices.</summary>
    public IReadOnlyDictionary<int, int> Overruled => _overruled;

    /// <summary>Draws the settings of a cluster, together with Coyote's choices.</summary>
    public required uint Seed { get; init; }

    /// <summary>How often each failure of a program of decisions can strike, and how often a bounded program
    /// can depart from the usual order.</summary>
    public required int Faults { get; init; }

    /// <summary>How many turns the earlier schedules of this program had.</summary>
    public required int UsualTurns { get; init; }

    /// <summary>How many places a bounded program passes before it may depart from the usual order. Coyote's
    /// strategies that sample would else depart at once.</summary>
    public int SkippedPlaces { get; init; }

    /// <summary>Gets the steps in words; null if nobody reads them.</summary>
    public FailureStory? Story { get; init; }

    /// <summary>How many events have happened.</summary>
    public int Turns { get; set; }

    /// <summary>Counts the situations that a cluster has met.</summary>
    public void Meet(CoverageBoard coverage)
    {
        foreach (var probe in Enum.GetValues<Probe>().Where(probe => coverage.Count(probe) > 0))
            rules.Meet($"{probe}");
    }

    /// <summary>A choice of Coyote. Its depth-first search cannot mix these with actors.</summary>
    public int Below(int count) => count <= 1 ? 0 : Choose(count).Value;

    /// <summary>A choice that the <see cref="Aim"/> may overrule later.</summary>
    public Choice Choose(int count) => new(_choices++, runtime.RandomInteger(count));

    /// <summary>An aim depends on earlier schedules, and a replay has none. So the saved trace gets the value
    /// that the aim has taken.</summary>
    public void Overrule(Choice choice, int value)
    {
        if (Aim is not null) _overruled[choice.Number] = value;
    }

    public bool Happens(int percent) => percent > 0 && Below(100) < percent;

    /// <remarks>The trace of other code can have any number here.</remarks>
    public T Pick<T>(IReadOnlyList<T> choices) => choices[Below(choices.Count) % choices.Count];
}

/// <param name="Number">Counts the choices of values in a schedule, from 0.</param>
internal readonly record struct Choice(int Number, int Value);

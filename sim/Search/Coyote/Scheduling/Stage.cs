using Hyperscale.Det.Sim.Search.Small;
using Microsoft.Coyote.Runtime;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>What the world of one schedule gets from Coyote.</summary>
internal sealed class Stage(ICoyoteRuntime runtime, Rules rules)
{
    public Rules Rules => rules;

    /// <summary>Draws the settings of a cluster.</summary>
    public required uint Seed { get; init; }

    /// <summary>How often each failure of a program of decisions can strike.</summary>
    public required int Faults { get; init; }

    /// <summary>How many turns the earlier schedules of this program had.</summary>
    public required int UsualTurns { get; init; }

    /// <summary>Gets the steps in words; null if nobody reads them.</summary>
    public Action<string>? Narrator { get; init; }

    /// <summary>How many events have happened.</summary>
    public int Turns { get; set; }

    /// <summary>A choice of Coyote. Its depth-first search cannot mix these with actors.</summary>
    public int Below(int count) => count <= 1 ? 0 : runtime.RandomInteger(count);

    /// <remarks>The trace of other code can have any number here.</remarks>
    public T Pick<T>(IReadOnlyList<T> choices) => choices[Below(choices.Count) % choices.Count];
}

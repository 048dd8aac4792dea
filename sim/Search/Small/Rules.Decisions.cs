using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Monitors;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Search.Small;

/// <content>For the worlds that Coyote also runs. The tests of core compile the other part alone.</content>
internal sealed partial class Rules
{
    /// <summary>Coyote's monitors; null unless Coyote runs the world.</summary>
    public Promises? Promises { get; init; }

    /// <summary>Null if nobody watches the steps of machines.</summary>
    public StepWatcher? Watcher { get; init; }

    /// <summary>Steps a machine, and checks its invariants.</summary>
    /// <param name="at">The machine's node, for the trace.</param>
    public (TVerdict Verdict, IReadOnlyList<TEffect> Effects) Step<TInput, TEffect, TVerdict>(
        IMachine<TInput, TEffect, TVerdict> machine, TInput input, Instant now, string at)
        where TVerdict : struct, Enum
    {
        var outbox = new Outbox<TEffect>();
        if (Watcher?.OnInput(new(at, machine, now, now, input!), outbox) == true) Debugger.Break();
        var verdict = machine.Step(input, now, outbox);
        var effects = Bug is null
            ? outbox.Effects
            : [.. outbox.Effects.Select(effect => Bug(effect!)).OfType<TEffect>()];
        Watcher?.OnStep($"{verdict}", effects.Cast<object>(), machine.NextDeadline);
        machine.CheckInvariants();
        return (verdict, effects);
    }
}

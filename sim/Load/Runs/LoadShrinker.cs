using System.Diagnostics;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Load.Runs;

/// <summary>Makes a failing case smaller while it fails in the same way.</summary>
/// <param name="within">When this time is over, the smallest case so far is the result.</param>
internal sealed class LoadShrinker(TimeSpan within, Func<ILoadCase, RunFailure?> run)
{
    /// <summary>Cases that were run after the first.</summary>
    public int Runs { get; private set; }

    /// <summary>Null if the case breaks no rule.</summary>
    public (ILoadCase Case, RunFailure Failure)? Shrink(ILoadCase smallest)
    {
        var clock = Stopwatch.StartNew();
        if (run(smallest) is not { } failure) return null;
        for (var isSmaller = true; isSmaller;)
        {
            // What was needed before may be superfluous now, but the next round is soon enough to try it.
            isSmaller = false;
            var needed = 0;
            while (clock.Elapsed <= within && smallest.Smaller().ElementAtOrDefault(needed) is { } candidate)
            {
                Runs++;
                if (run(candidate) is { } found && KindOf(found) == KindOf(failure))
                    (smallest, failure, isSmaller) = (candidate, found, true);
                else needed++;
            }
        }

        return (smallest, failure);
    }

    // A smaller job that the reader refuses throws too, but something else.
    private static string KindOf(RunFailure failure) =>
        failure.Checker == "no-exception" ? failure.Message.Split(':')[1] : failure.Checker;
}

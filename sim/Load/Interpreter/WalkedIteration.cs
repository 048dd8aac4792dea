using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>One run of a user, for the rules that concern several users.</summary>
/// <param name="Begin">Of its first request.</param>
/// <param name="End">Of its last request.</param>
/// <param name="Free">The latest time at which its user had thought after that request.</param>
internal sealed record WalkedIteration(UserLog User, Window Begin, Flow Flow, Window End, Instant Free)
{
    /// <summary>Whether the user's run before it is known, and no setup came between.</summary>
    public bool FollowsRun { get; init; }

    /// <summary>Whether it has failed before its last request.</summary>
    public bool HasSkipped { get; init; }

    /// <summary>From the beginning to the end of the setup before it; null unless it is the first run of a
    /// session.</summary>
    public Window? Setup { get; init; }

    /// <summary>Each run with the next one of its user, if nothing came between them.</summary>
    public static IEnumerable<(WalkedIteration First, WalkedIteration Second)> Successive(
        IEnumerable<WalkedIteration> runs) =>
        runs.GroupBy(run => run.User).SelectMany(user => user.Zip(user.Skip(1)))
            .Where(pair => pair.Second.FollowsRun);
}

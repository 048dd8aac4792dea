using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Engine;

/// <summary>The result of a run in any kind of world.</summary>
/// <param name="Failure">Null if every rule held.</param>
/// <param name="Simulated">Simulated time.</param>
public record WorldResult(RunFailure? Failure, ulong Hash, long Events, Duration Simulated)
{
    /// <summary>This result; or a failure, if a second run of the same plan differs from it.</summary>
    public WorldResult ComparedWith(WorldResult second)
    {
        if (Hash == second.Hash && Events == second.Events) return this;
        var message = $"determinism: two runs of one plan differ: {Events} events, {Hash:x16}; "
            + $"{second.Events} events, {second.Hash:x16}";
        return this with { Failure = new RunFailure("determinism", message, message) };
    }
}

/// <summary>The broken rule, and how it was broken.</summary>
/// <param name="Detail">The stack trace.</param>
public sealed record RunFailure(string Checker, string Message, string Detail)
{
    /// <summary>A broken rule, a broken assertion of core, or any other exception of a machine.</summary>
    internal static RunFailure Of(Exception e)
    {
        if (e is CheckFailedException broken)
            return new RunFailure(broken.Checker, e.Message, e.InnerException is null ? e.Message : $"{e}");
        var rule = e is InvariantViolationException ? "invariants" : "no-exception";
        return new RunFailure(rule, $"{rule}: {e.GetType().Name}: {e.Message}", $"{rule}: {e}");
    }
}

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
public sealed record RunFailure(string Checker, string Message, string Detail);

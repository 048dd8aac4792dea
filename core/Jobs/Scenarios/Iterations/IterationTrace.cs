using System.Globalization;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>The trace of one iteration. Each of its requests is a span (W3C Trace Context).</summary>
public sealed class IterationTrace
{
    private const int Million = 1_000_000;

    private readonly Rng _rng;

    private IterationTrace(Rng rng) => (_rng, Id) = (rng, NewId(rng) + NewId(rng));

    public string Id { get; }

    /// <summary>Null for an iteration that is not traced. The first one is, so that <c>try</c> shows the
    /// header.</summary>
    /// <param name="now">A job with a seed must not repeat the ids of its last time.</param>
    internal static IterationTrace? Of(ScenarioProgram program, long run, WallTime now)
    {
        if (program.Scenario.Trace == 0) return null;
        var draw = Rng.Draw(program.Seed, "trace", n: (ulong)run);
        return run > 0 && draw % Million >= (ulong)program.Scenario.Trace
            ? null
            : new(Rng.Stream(draw, "ids", n: (ulong)now.UnixMilliseconds));
    }

    /// <summary>The value of <c>traceparent</c> for the next request.</summary>
    public string NextParent() => $"00-{Id}-{NewId(_rng)}-01";

    // An id of zeros is invalid.
    private static string NewId(Rng rng) =>
        Math.Max(1, rng.Next()).ToString("x16", CultureInfo.InvariantCulture);
}

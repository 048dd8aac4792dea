using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>The result of a cluster's run.</summary>
public sealed record RunResult(
    Plan Plan,
    RunFailure? Failure,
    ulong Hash,
    long Events,
    Duration Simulated,
    CoverageBoard Coverage,
    RunFigures Figures) : WorldResult(Failure, Hash, Events, Simulated);

/// <summary>Figures of a run.</summary>
public sealed record RunFigures(
    long Messages, long MessageBytes, int Jobs, int Attempts, int MailboxMax, int HeldMax, int InFlightMax)
{
    public static readonly RunFigures None = new(0, 0, 0, 0, 0, 0, 0);

    /// <summary>Combines two runs: sums, or the larger value for maxima.</summary>
    public RunFigures With(RunFigures other) => new(
        Messages + other.Messages,
        MessageBytes + other.MessageBytes,
        Jobs + other.Jobs,
        Attempts + other.Attempts,
        Math.Max(MailboxMax, other.MailboxMax),
        Math.Max(HeldMax, other.HeldMax),
        Math.Max(InFlightMax, other.InFlightMax));
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>An internal error that stopped an earlier process of a node.</summary>
/// <param name="Job">The job that it was driving; null if the error arose elsewhere.</param>
/// <param name="Error">Its type and place in the code. It has no text of a job.</param>
/// <param name="Age">Time since the node started again.</param>
[Encoded]
public sealed partial record NodeCrash(
    [Field(1)] JobId? Job,
    [Field(2, Max = NodeReport.NoteLengthMax, IsClipped = true)] string Error,
    [Field(3, Max = ProtocolLimits.NanosecondsMax, IsClipped = true)] Duration Age)
{
    /// <summary>How many crashes a node remembers.</summary>
    public const int CountMax = 32;

    /// <summary>How long it remembers each.</summary>
    public static readonly Duration Term = Duration.FromMinutes(60);

    /// <summary>Why the job has failed.</summary>
    public static string DescribeFailure(NodeId node) =>
        $"an internal error stopped {node} while it drove this job; its operator has a crash report";
}

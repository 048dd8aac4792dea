using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>A request that was sent with <c>traceparent</c>.</summary>
/// <param name="After">When it began, since the load began.</param>
[Encoded]
public sealed partial record TracedRequest(
    [Field(1, Max = JobLimits.NameLengthMax)] string Step,
    [Field(2)] Duration Latency,
    [Field(3)] Duration After,
    [Field(4, Max = TracedRequest.IdLength)] string TraceId)
{
    /// <summary>So many of the slowest ones stay, of each workflow.</summary>
    public const int CountMax = 5;

    /// <summary>In hexadecimal digits.</summary>
    public const int IdLength = 32;

    /// <summary>The slowest ones first. The order of merges does not matter.</summary>
    public static IReadOnlyList<TracedRequest> Slowest(IEnumerable<TracedRequest> all) =>
    [
        .. all.OrderByDescending(one => one.Latency.Nanoseconds).ThenBy(one => one.After.Nanoseconds)
            .ThenBy(one => one.TraceId, StringComparer.Ordinal).Take(CountMax),
    ];
}

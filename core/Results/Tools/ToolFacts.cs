using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Tools;

/// <summary>What a reader has found in the output of a load tool, besides the numbers of requests.</summary>
public sealed class ToolFacts(ToolPlan plan)
{
    private (double First, double Last)? _times;

    public ToolPlan Plan => plan;

    public ScriptIterations Script { get; } = new();

    public ScriptUsers Users { get; } = new(plan);

    /// <summary>Those of the script's <c>setup</c> and <c>teardown</c>, which are no load.</summary>
    public long RequestsApart { get; set; }

    /// <summary>Whether the script made a request that the tool could not send.</summary>
    public bool HasInvalidRequests { get; set; }

    /// <summary>The load took at least so long.</summary>
    public double SecondsMin =>
        _times is var (first, last) ? Math.Min(last - first, JobLimits.DurationSecondsMax) : 0;

    /// <summary>The load took at most so long; null if the tool does not tell.</summary>
    public double? SecondsMax { get; set; }

    /// <summary>The load was under way at this time, in seconds of any clock.</summary>
    public void SeeTime(double seconds) => _times = _times is var (first, last)
        ? (Math.Min(first, seconds), Math.Max(last, seconds))
        : (seconds, seconds);
}

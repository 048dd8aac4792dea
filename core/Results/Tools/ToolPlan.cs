using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Tools;

/// <summary>What the job file asks of a load tool on one worker, and what that tool leaves unsaid.</summary>
public sealed record ToolPlan(string Name, Duration Duration)
{
    /// <summary>For a command, which has no plan.</summary>
    public static readonly ToolPlan None = new("", Duration.FromSeconds(JobLimits.DurationSecondsMax));

    /// <summary>Null if the script sets them.</summary>
    public long? Users { get; init; }

    public Duration Ramp { get; init; }

    /// <summary>Requests a second; null without a rate.</summary>
    public decimal? Rate { get; init; }

    /// <summary>Those that share the rate.</summary>
    public long Connections { get; init; }

    /// <summary>Whether other workers run the same workflow in its datacenter.</summary>
    public bool IsPart { get; init; }

    /// <summary>The arguments that replace the load of the job file.</summary>
    public IReadOnlyList<string> Overrides { get; init; } = [];

    /// <summary>Whether it sends less than its rate when all connections are busy, and does not say so.
    /// </summary>
    public bool SkipsLateRequests { get; init; }

    /// <summary>Whether the arguments keep us from seeing the errors of the script.</summary>
    public bool HidesErrors { get; init; }

    /// <summary>Whether the job file sets the load, and not the script.</summary>
    internal bool HasLoad => Users is not null || Rate is not null;

    /// <summary>Whether the tool is to make exactly that load.</summary>
    internal bool IsBinding => HasLoad && Overrides.Count == 0;
}

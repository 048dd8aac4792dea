using Microsoft.Extensions.Logging;

namespace Hyperscale.Det.Testing;

/// <summary>What a submission adds to its job.</summary>
public abstract class JobOptions
{
    private protected JobOptions() { }

    /// <summary>The URL that <c>${TARGET}</c> stands for. A job whose load ignores it is refused.</summary>
    public string? Target { get; init; }

    /// <summary>New values for the job's variables, as with <c>--var</c>.</summary>
    public Dictionary<string, string> Variables { get; init; } = [];

    /// <summary>Submitting again with the same key returns the same job. By default each call has a new key.
    /// </summary>
    public string? IdempotencyKey { get; init; }
}

/// <summary>The options of <see cref="HyperscaleClient.SubmitAsync"/>.</summary>
public sealed class SubmitOptions : JobOptions;

/// <summary>Where <see cref="LoadTest"/> runs a job, and how it judges it.</summary>
public sealed class RunOptions : JobOptions
{
    /// <summary>A running cluster. By default the test gets an embedded cluster of its own.</summary>
    public ClusterAddress? Cluster { get; init; }

    /// <summary>The job fails if it is worse than this run: the path of a JSON report, or the id of an ended
    /// job on <see cref="Cluster"/>.</summary>
    public string? Baseline { get; init; }

    /// <summary>By how much the job may be worse than its baseline: 0 to 1000, by default 10.</summary>
    public double? TolerancePercent { get; init; }

    /// <summary>Gets an HTML and a JSON report of each run. By default it is <c>hyperscale-reports</c>,
    /// beside the test's assembly.</summary>
    public string? ReportFolder { get; init; }

    /// <summary>Fails the test if the job has <see cref="JobResult.Warnings"/>. If its file shows them, no
    /// load is sent.</summary>
    public bool FailOnWarnings { get; init; }

    /// <summary>Gets the job's progress, its result and warnings. Without it, warnings go to the console.
    /// </summary>
    public ILogger? Logger { get; init; }
}

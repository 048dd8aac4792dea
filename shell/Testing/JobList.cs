namespace Hyperscale.Det.Testing;

/// <summary>Which jobs to list.</summary>
public sealed class JobQuery
{
    /// <summary>Only jobs with exactly this name.</summary>
    public string? Name { get; init; }

    /// <summary>Only jobs in this state.</summary>
    public JobState? State { get; init; }

    /// <summary>Only jobs that a token with this name submitted.</summary>
    public string? Owner { get; init; }

    /// <summary>At most this many: 1 to 1000, by default 50.</summary>
    public int Limit { get; init; } = 50;
}

/// <summary>The jobs that match a query.</summary>
public sealed class JobList
{
    internal JobList() { }

    /// <summary>Newest first.</summary>
    public IReadOnlyList<JobProgress> Jobs { get; internal init; } = [];

    /// <summary>False if a gate did not answer, or if some jobs were too old to search.</summary>
    public bool IsComplete { get; internal init; }
}

namespace Hyperscale.Det.Testing;

/// <summary>A job that the cluster has stored.</summary>
public sealed class AcceptedJob
{
    internal AcceptedJob() { }

    /// <summary>The job's id.</summary>
    public string Id { get; internal init; } = "";

    /// <summary>Whether an earlier call with your key made the job, so that no new load is sent.</summary>
    public bool IsRepeat { get; internal init; }

    /// <summary>The URL of the job's live page.</summary>
    public string Page { get; internal init; } = "";
}

/// <summary>A job at one moment.</summary>
public sealed class JobProgress
{
    internal JobProgress() { }

    /// <summary>The job's id.</summary>
    public string Id { get; internal init; } = "";

    /// <summary>The job's name.</summary>
    public string Name { get; internal init; } = "";

    /// <summary>How far the job is.</summary>
    public JobState State { get; internal init; }

    /// <summary>Why it is in that state; often empty.</summary>
    public string Reason { get; internal init; } = "";

    /// <summary>When the cluster accepted it.</summary>
    public DateTimeOffset Submitted { get; internal init; }

    /// <summary>How it ended; null until then.</summary>
    public Conclusion? Conclusion { get; internal init; }

    /// <summary>Its requests so far; null if they are unknown, as in a list until the job has
    /// ended.</summary>
    public long? Requests { get; internal init; }

    /// <summary>How many of these failed.</summary>
    public long? Errors { get; internal init; }
}

/// <summary>How far a job is.</summary>
public enum JobState
{
    /// <summary>It waits for its start.</summary>
    Accepted,

    /// <summary>It has started.</summary>
    Running,

    /// <summary>It was cancelled, and its load has not ended yet.</summary>
    Cancelling,

    /// <summary>Its load ran to the end. Only its conclusion says whether it passed.</summary>
    Completed,

    /// <summary>A part of it could not run to its end.</summary>
    Failed,

    /// <summary>It was cancelled, and has ended.</summary>
    Cancelled,
}

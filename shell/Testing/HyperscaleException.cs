namespace Hyperscale.Det.Testing;

/// <summary>The base of this package's errors. The message says what happened, and what to do.</summary>
public class HyperscaleException : Exception
{
    internal HyperscaleException(string message, Exception? cause = null) : base(message, cause) { }
}

/// <summary>The job ended, and did not pass. The message is its result as a terminal shows it.</summary>
public sealed class JobNotPassedException : HyperscaleException
{
    internal JobNotPassedException(JobResult result, string why = "") : base(why + result) => Result = result;

    /// <summary>The job's result.</summary>
    public JobResult Result { get; }
}

/// <summary>The job, a file that it uses, or its baseline has errors. No load was sent.</summary>
public sealed class InvalidJobException : HyperscaleException
{
    internal InvalidJobException(IReadOnlyList<string> errors) : base(string.Join('\n', errors)) =>
        Errors = errors;

    /// <summary>Each error, with its place.</summary>
    public IReadOnlyList<string> Errors { get; }
}

/// <summary>The cluster refused a request, which changed nothing.</summary>
public sealed class RequestRefusedException : HyperscaleException
{
    internal RequestRefusedException(string message, string problem) : base(message) => Problem = problem;

    /// <summary>The error's type in the HTTP API, such as <c>job-not-found</c> or <c>token-needed</c>.
    /// </summary>
    public string Problem { get; }
}

/// <summary>No gate answered. The request changed nothing, but a job that has started may go on.</summary>
public sealed class ClusterUnreachableException : HyperscaleException
{
    internal ClusterUnreachableException(string message) : base(message) { }
}

/// <summary>No gate could say whether a submission or a cancellation was carried out.</summary>
public sealed class OutcomeUnknownException : HyperscaleException
{
    internal OutcomeUnknownException(string message, string? key) : base(message) => IdempotencyKey = key;

    /// <summary>Submit again with this key, and the job starts at most once. It is null for a cancellation,
    /// which is always safe to repeat.</summary>
    public string? IdempotencyKey { get; }
}

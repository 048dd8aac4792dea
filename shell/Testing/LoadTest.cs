namespace Hyperscale.Det.Testing;

/// <summary>Runs a job as a part of a test.</summary>
public static class LoadTest
{
    /// <summary>Runs the job to its end, writes its reports, and throws unless it passed.</summary>
    /// <remarks>The job gets <c>errorRate &lt; 0.01</c>, unless it has a threshold on the <c>errorRate</c>
    /// of the whole job.</remarks>
    /// <param name="cancellationToken">Also cancels the job if this call has made it.</param>
    /// <exception cref="JobNotPassedException">The job ended with another conclusion.</exception>
    /// <exception cref="HyperscaleException">The job could not run, or its result is unknown.</exception>
    public static async Task<JobResult> RunAsync(
        JobSource job, RunOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(job);
        var result = await ProgramContext.Program.RunAsync(job, options ?? new(), cancellationToken)
            .ConfigureAwait(false);
        result.ThrowUnlessPassed();
        return options is { FailOnWarnings: true } && result.Warnings.Count > 0
            ? throw new JobNotPassedException(
                result, $"FailOnWarnings is set, and {string.Join(", and ", result.Warnings)}\n")
            : result;
    }
}

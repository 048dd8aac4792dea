using Microsoft.Extensions.Logging;

namespace Hyperscale.Det.Testing;

/// <summary>A client of a running cluster. If a gate does not answer, it asks the next one, and never starts
/// a job twice. Several threads can use it at once.</summary>
/// <remarks>A cancellation token ends only the call. To end a job, use <see cref="CancelAsync"/>.</remarks>
/// <param name="logger">Gets warnings about a job, and the reason why a call takes long.</param>
public sealed class HyperscaleClient(ClusterAddress cluster, ILogger? logger = null) : IDisposable
{
    private readonly IGates _gates =
        ProgramContext.Program.Connect(cluster ?? throw new ArgumentNullException(nameof(cluster)), logger);

    /// <summary>Sends a job with its files, and returns once the cluster has stored it.</summary>
    /// <exception cref="InvalidJobException">The job has errors.</exception>
    /// <exception cref="OutcomeUnknownException">The job may or may not have been accepted.</exception>
    public Task<AcceptedJob> SubmitAsync(
        JobSource job, SubmitOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(job);
        return _gates.SubmitAsync(job, options ?? new(), cancellationToken);
    }

    /// <summary>The job as it is now, and then after each change, until it has ended.</summary>
    public IAsyncEnumerable<JobProgress> WatchAsync(
        string jobId, CancellationToken cancellationToken = default) =>
        _gates.WatchAsync(jobId, cancellationToken);

    /// <summary>Waits until the job has ended, and returns its result, whatever the conclusion.</summary>
    public Task<JobResult> GetResultAsync(string jobId, CancellationToken cancellationToken = default) =>
        _gates.GetResultAsync(jobId, cancellationToken);

    /// <summary>Lists jobs, newest first.</summary>
    public Task<JobList> ListAsync(JobQuery? query = null, CancellationToken cancellationToken = default) =>
        _gates.ListAsync(query ?? new(), cancellationToken);

    /// <summary>Cancels a job, and waits until its load has stopped. A job that has ended stays as it is.
    /// </summary>
    /// <exception cref="OutcomeUnknownException">The job may not have been cancelled, or a datacenter has not
    /// confirmed the stop within 10 s.</exception>
    public Task<JobProgress> CancelAsync(string jobId, CancellationToken cancellationToken = default) =>
        _gates.CancelAsync(jobId, cancellationToken);

    /// <summary>Closes the connections. Jobs go on.</summary>
    public void Dispose() => _gates.Dispose();
}

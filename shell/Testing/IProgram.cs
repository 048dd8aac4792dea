using Microsoft.Extensions.Logging;

namespace Hyperscale.Det.Testing;

/// <summary>What the program <c>hyperscale</c> does for this package.</summary>
internal interface IProgram
{
    Task<JobResult> RunAsync(JobSource job, RunOptions options, CancellationToken cancellation);

    IGates Connect(ClusterAddress cluster, ILogger? logger);
}

/// <inheritdoc cref="HyperscaleClient"/>
internal interface IGates : IDisposable
{
    Task<AcceptedJob> SubmitAsync(JobSource job, JobOptions options, CancellationToken cancellation);

    IAsyncEnumerable<JobProgress> WatchAsync(string jobId, CancellationToken cancellation);

    Task<JobResult> GetResultAsync(string jobId, CancellationToken cancellation);

    Task<JobList> ListAsync(JobQuery query, CancellationToken cancellation);

    Task<JobProgress> CancelAsync(string jobId, CancellationToken cancellation);
}

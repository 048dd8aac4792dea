using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Pages;

/// <summary>Answers what the page of a cluster asks a gate that has these jobs.</summary>
/// <param name="jobs">Newest first.</param>
internal sealed class ListedJobs(IReadOnlyList<JobSummary> jobs)
{
    public IReadOnlyList<JobSummary> Jobs { get; set; } = jobs;

    /// <summary>A higher number is a newer job.</summary>
    public static JobSummary Create(int number, JobState state) =>
        new(new JobId(0, number), $"job-{number}", state, "", ShopJob.Began + Duration.FromSeconds(number));

    /// <summary>Completed jobs, newest first.</summary>
    public static IEnumerable<JobSummary> CreateEnded(int from, int count) =>
        Enumerable.Range(from, count).Reverse().Select(number => Create(number, JobState.Completed));

    public async Task<ClientResponse> AnswerAsync(ClientRequest request, CancellationToken cancellation)
    {
        if (request is ClientRequest.WatchJob) await Task.Delay(Timeout.Infinite, cancellation);
        return request switch
        {
            ClientRequest.GetCluster => new ClientResponse.Cluster([], []),
            ClientRequest.PreviewRoute => new ClientResponse.Routed(
                new RoutingReport(RoutingOutcome.Queued, default, [], 0, [], [], [])),
            ClientRequest.ListJobs list => new ClientResponse.Jobs(
                [.. Jobs.Where(job => list.Filter?.Matches(job) ?? true).Take(list.Limit)], []),
            ClientRequest.GetJob read => Find(read.Job),
            _ => new ClientResponse.Unavailable("no gate leads", Duration.FromSeconds(1)),
        };
    }

    private ClientResponse Find(JobId id) => Jobs.FirstOrDefault(job => job.Id == id) is { } found
        ? new ClientResponse.Status(JobSamples.Status(found.State, 1) with
        {
            Id = id,
            Spec = JobSamples.Spec("browse") with { Name = found.Name },
        })
        : new ClientResponse.NotFound(id);
}

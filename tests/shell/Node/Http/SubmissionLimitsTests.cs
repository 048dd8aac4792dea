using System.Net;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Access;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

public sealed class SubmissionLimitsTests : IDisposable
{
    private static readonly AccessToken Token = TokenSamples.Named("ci", AccessRole.Submit);

    private readonly TokenSamples _samples = new();
    private readonly SortedSet<JobId> _ended = [];
    private int _jobs;

    public void Dispose() => _samples.Dispose();

    [Fact]
    public async Task Submissions_in_a_minute_are_limited()
    {
        await using var api = await StartAsync(Token with { JobsPerMinute = 2 });
        await SubmitAsync(api, HttpStatusCode.Accepted);
        _samples.Time.Advance(TimeSpan.FromSeconds(20));
        await SubmitAsync(api, HttpStatusCode.Accepted);

        using var refused = await api.SubmitAsync(Api.JobFile);
        var problem = await Api.ProblemAsync(refused, HttpStatusCode.TooManyRequests);
        Assert.Equal("urn:hyperscale:problem:too-many-submissions", problem.Type);
        Assert.Equal(TimeSpan.FromSeconds(40), refused.Headers.RetryAfter?.Delta);

        _samples.Time.Advance(TimeSpan.FromSeconds(40));
        await SubmitAsync(api, HttpStatusCode.Accepted);
        await SubmitAsync(api, HttpStatusCode.TooManyRequests);
    }

    [Fact]
    public async Task A_submission_that_a_busy_gate_refuses_does_not_count()
    {
        await using var api = await StartAsync(Token with { JobsPerMinute = 2 });
        var (asked, answer) = (new TaskCompletionSource(), new TaskCompletionSource<ClientResponse>());
        api.Gate.Answer = (_, _) =>
        {
            asked.TrySetResult();
            return answer.Task;
        };
        var first = SubmitAsync(api, HttpStatusCode.Accepted);
        await asked.Task.WaitAsync(Api.Patience);
        await SubmitAsync(api, HttpStatusCode.ServiceUnavailable);
        answer.SetResult(new ClientResponse.Accepted(new JobId(1, 1)));
        await first;

        await SubmitAsync(api, HttpStatusCode.Accepted);
    }

    [Fact]
    public async Task Open_jobs_are_limited_until_one_has_ended()
    {
        await using var api = await StartAsync(Token with { OpenJobs = 2 });
        await SubmitAsync(api, HttpStatusCode.Accepted);
        await SubmitAsync(api, HttpStatusCode.Accepted);

        using var refused = await api.SubmitAsync(Api.JobFile);
        var problem = await Api.ProblemAsync(refused, HttpStatusCode.TooManyRequests);
        Assert.Equal("urn:hyperscale:problem:too-many-open-jobs", problem.Type);
        Assert.Null(refused.Headers.RetryAfter);

        _ended.Add(new JobId(1, 1));
        await SubmitAsync(api, HttpStatusCode.Accepted);
        await SubmitAsync(api, HttpStatusCode.TooManyRequests);
    }

    [Fact]
    public async Task A_repeated_submission_counts_once()
    {
        await using var api = await StartAsync(Token with { JobsPerMinute = 1, OpenJobs = 1 });
        api.Client.DefaultRequestHeaders.Add("Idempotency-Key", "a");
        await SubmitAsync(api, HttpStatusCode.Accepted);
        await SubmitAsync(api, HttpStatusCode.Accepted);
    }

    [Fact]
    public async Task A_token_can_have_a_shorter_limit_for_job_files()
    {
        await using var api = await StartAsync(Token with { JobFileBytes = 100 });
        using var response = await api.SubmitAsync(Api.JobFile);
        var problem = await Api.ProblemAsync(response, HttpStatusCode.RequestEntityTooLarge);

        Assert.Equal("a job file may have at most 100 bytes", problem.Detail);
    }

    private static async Task SubmitAsync(Api api, HttpStatusCode expected)
    {
        using var response = await api.SubmitAsync(Api.JobFile);
        Assert.Equal(expected, response.StatusCode);
    }

    private async Task<Api> StartAsync(AccessToken token)
    {
        _samples.Write(token);
        var api = await Api.StartAsync(
            Api.Options with { Tokens = _samples.Open(), Time = _samples.Time, SubmissionsMax = 1 });
        api.Client.DefaultRequestHeaders.Authorization = new("Bearer", token.Name);
        api.Gate.Answer = (request, _) => Task.FromResult<ClientResponse>(request switch
        {
            ClientRequest.SubmitJob => new ClientResponse.Accepted(new JobId(1, ++_jobs)),
            ClientRequest.GetJob { Job: var job } when _ended.Contains(job) =>
                new ClientResponse.NotFound(job),
            _ => new ClientResponse.OutcomeUnknown("a test"),
        });
        return api;
    }
}

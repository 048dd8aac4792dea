using System.Net;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

public sealed class RequestAccessTests : IDisposable
{
    // A new route needs a line here.
    private static readonly SortedDictionary<string, AccessRole?> Needed = new(StringComparer.Ordinal)
    {
        ["GET /"] = null,
        ["GET /livez"] = null,
        ["GET /openapi.json"] = null,
        ["GET /readyz"] = null,
        ["GET /metrics"] = AccessRole.Read,
        ["GET /v1/cluster"] = AccessRole.Read,
        ["GET /v1/routing"] = AccessRole.Read,
        ["POST /v1/routing"] = AccessRole.Read,
        ["GET /v1/jobs"] = AccessRole.Read,
        ["GET /v1/jobs/{id}"] = AccessRole.Read,
        ["GET /v1/jobs/{id}/explain"] = AccessRole.Read,
        ["GET /v1/jobs/{id}/events"] = AccessRole.Read,
        ["GET /v1/jobs/{id}/series"] = AccessRole.Read,
        ["GET /v1/files/{sha256}"] = AccessRole.Read,
        ["POST /v1/jobs"] = AccessRole.Submit,
        ["DELETE /v1/jobs"] = AccessRole.Submit,
        ["DELETE /v1/jobs/{id}"] = AccessRole.Submit,
        ["PUT /v1/files/{sha256}"] = AccessRole.Submit,
        ["DELETE /v1/jobs/{id}/hold"] = AccessRole.Operate,
        ["PUT /v1/drain"] = AccessRole.Operate,
        ["DELETE /v1/drain"] = AccessRole.Operate,
        ["PUT /v1/dismiss"] = AccessRole.Operate,
    };

    private readonly TokenSamples _samples = new();
    private readonly CollectedLog _log = new();

    public void Dispose() => _samples.Dispose();

    [Fact]
    public async Task Each_route_takes_exactly_the_roles_that_it_needs()
    {
        await using var api = await StartAsync();
        using var unknown = await api.SendAsync("GET", "/nowhere");
        var problem = await Api.ProblemAsync(unknown, HttpStatusCode.NotFound);
        Assert.Equal(Needed.Keys, problem.Allowed!.Order(StringComparer.Ordinal));

        foreach (var (route, needed) in Needed)
        {
            Assert.Equal(needed is null, await MayAsync(api, route, null));
            foreach (var role in Enum.GetValues<AccessRole>())
                Assert.Equal(needed is null || role >= needed, await MayAsync(api, route, role));
        }
    }

    [Fact]
    public async Task Without_a_token_the_answer_says_how_to_send_one()
    {
        await using var api = await StartAsync();
        using var response = await api.SendAsync("GET", "/v1/jobs");
        var problem = await Api.ProblemAsync(response, HttpStatusCode.Unauthorized);

        Assert.Equal("urn:hyperscale:problem:token-needed", problem.Type);
        Assert.Contains("HYPERSCALE_TOKEN", problem.Detail, StringComparison.Ordinal);
        Assert.Equal("Bearer", Assert.Single(response.Headers.WwwAuthenticate).Scheme);
    }

    [Theory]
    [InlineData("Bearer nobody", "token-unknown")]
    [InlineData("Bearer ", "token-needed")]
    [InlineData("Bearer submi", "token-unknown")]
    [InlineData("Basic submit", "token-needed")]
    [InlineData("submit", "token-needed")]
    [InlineData("bearer submit", null)]
    public async Task A_wrong_token_is_refused(string authorization, string? type)
    {
        await using var api = await StartAsync();
        api.Client.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", authorization);
        using var response = await api.SubmitAsync(Api.JobFile);

        if (type is null) Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        else
        {
            var problem = await Api.ProblemAsync(response, HttpStatusCode.Unauthorized);
            Assert.Equal($"urn:hyperscale:problem:{type}", problem.Type);
            Assert.Empty(api.Gate.Asked);
        }
    }

    [Fact]
    public async Task A_weak_token_learns_which_role_is_needed()
    {
        await using var api = await StartAsync("read");
        using var response = await api.SubmitAsync(Api.JobFile);
        var problem = await Api.ProblemAsync(response, HttpStatusCode.Forbidden);

        Assert.Equal("this needs a token with the role submit; 'read' has the role read", problem.Detail);
        Assert.Empty(api.Gate.Asked);
    }

    [Fact]
    public async Task The_log_says_who_changed_what()
    {
        await using (var api = await StartAsync("submit"))
        {
            using var submitted = await api.SubmitAsync(Api.JobFile);
            api.Gate.Answers(new ClientResponse.NotFound(JobSamples.Id));
            using var cancelled = await api.SendAsync("DELETE", $"/v1/jobs/{JobSamples.Id}");
            using var read = await api.SendAsync("GET", "/v1/cluster");
            api.Client.DefaultRequestHeaders.Authorization = null;
            using var refused = await api.SendAsync("DELETE", $"/v1/jobs/{JobSamples.Id}");
        }

        const string From = "from=127.0.0.1";
        Assert.Equal(
            [
                $"gate-1: audit change=submit by=submit {From} of={JobSamples.Id} result=ok",
                $"gate-1: audit change=cancel by=submit {From} of={JobSamples.Id} result=job-not-found",
                $"gate-1: audit change=cancel by=- {From} of=- result=token-needed",
            ],
            _log.Lines.Where(line => line.Contains("audit", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData(null, "result=ok")]
    [InlineData("shop.test", "result=unconfirmed")]
    public async Task The_log_of_a_mass_cancel_has_its_result_and_its_jobs(string? target, string result)
    {
        var sure = new JobSummary(JobSamples.Id, "a", JobState.Running, "", default) { IsOnTarget = true };
        var script = sure with { Id = new(1, 1), IsOnTarget = false };
        await using (var api = await StartAsync("submit"))
        {
            api.Gate.Answer = (request, _) => Task.FromResult<ClientResponse>(
                request is ClientRequest.ListJobs
                    ? new ClientResponse.Jobs(target is null ? [sure] : [sure, script], [])
                    : new ClientResponse.CancelAccepted(JobSamples.Status(JobState.Cancelled, 2)));
            var query = target is null ? "all=true" : $"target={target}";
            using var response = await api.SendAsync("DELETE", $"/v1/jobs?{query}");
        }

        var line = Assert.Single(_log.Lines, line => line.Contains("audit", StringComparison.Ordinal));
        Assert.EndsWith($"{result} jobs={JobSamples.Id}", line, StringComparison.Ordinal);
    }

    private async Task<Api> StartAsync(string? token = null)
    {
        var api = await Api.StartAsync(Api.Options with { Tokens = _samples.OfEachRole(_log) }, _log);
        api.Gate.Answers(new ClientResponse.Accepted(JobSamples.Id));
        if (token is not null) api.Client.DefaultRequestHeaders.Authorization = new("Bearer", token);
        return api;
    }

    private static async Task<bool> MayAsync(Api api, string route, AccessRole? role)
    {
        api.Gate.Answers(new ClientResponse.Unavailable("a test", Duration.Zero));
        var (method, pattern) = (route.Split(' ')[0], route.Split(' ')[1]);
        var path = pattern.Replace("{id}", JobSamples.Id.ToString(), StringComparison.Ordinal)
            .Replace("{sha256}", AccessToken.HashOf(""), StringComparison.Ordinal);
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        if (method is "POST" or "PUT") request.Content = Api.Json([]);
        if (role is { } known) request.Headers.Authorization = new("Bearer", AccessRoles.Word(known));
        using var response = await api.Client.SendAsync(request, Api.Cancellation);
        return response.StatusCode is not (HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden);
    }
}

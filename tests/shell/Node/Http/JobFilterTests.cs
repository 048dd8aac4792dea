using System.Net;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

public sealed class JobFilterTests
{
    [Fact]
    public async Task A_filter_reaches_the_gate_as_the_client_meant_it()
    {
        var filter = new JobFilter("a&b=c +ü#", JobState.Cancelling, "ci");
        await using var api = await Api.StartAsync();
        ClientRequest? asked = null;
        api.Gate.Answer = (request, _) =>
        {
            asked = request;
            return Task.FromResult<ClientResponse>(
                new ClientResponse.Jobs([], []) { UnsearchedUntil = new WallTime(7) });
        };

        using var response = await api.SendAsync("GET", $"/v1/jobs?limit=3{JobFilterText.QueryOf(filter)}");

        Assert.Equal(new ClientRequest.ListJobs(3, false) { Filter = filter }, asked);
        var list = await Api.ReadAsync(response, ApiJson.Compact.JobListJson);
        Assert.Equal(new WallTime(7), list.UnsearchedUntil);
    }

    [Theory]
    [InlineData("state=done", "use one of accepted, running, cancelling, completed, failed, cancelled")]
    [InlineData("state=1", "state is '1'")]
    [InlineData("name=", "name has 0 characters; use 1 to 128")]
    public async Task A_wrong_filter_is_refused(string query, string fault)
    {
        await using var api = await Api.StartAsync();

        using var response = await api.SendAsync("GET", $"/v1/jobs?{query}");

        var problem = await Api.ProblemAsync(response, HttpStatusCode.BadRequest);
        Assert.Contains(fault, problem.Detail, StringComparison.Ordinal);
    }
}

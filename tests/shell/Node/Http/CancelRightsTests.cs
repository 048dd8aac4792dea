using System.Net;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

public sealed class CancelRightsTests : IDisposable
{
    private readonly TokenSamples _tokens = new();

    public void Dispose() => _tokens.Dispose();

    [Theory]
    [InlineData("ann", "/012-0000000042", HttpStatusCode.OK)]
    [InlineData("bob", "/012-0000000042", HttpStatusCode.Forbidden)]
    [InlineData("old", "/012-0000000042", HttpStatusCode.OK)]
    [InlineData("ann", "?owner=ann", HttpStatusCode.OK)]
    [InlineData("bob", "?owner=ann", HttpStatusCode.Forbidden)]
    [InlineData("ann", "?all=true", HttpStatusCode.Forbidden)]
    [InlineData("ann", "?target=shop.test", HttpStatusCode.Forbidden)]
    [InlineData("old", "?all=true", HttpStatusCode.OK)]
    [InlineData("old", "", HttpStatusCode.BadRequest)]
    [InlineData("old", "?all=false", HttpStatusCode.BadRequest)]
    [InlineData("old", "?all=true&owner=", HttpStatusCode.BadRequest)]
    [InlineData("old", "?all=true&target=", HttpStatusCode.BadRequest)]
    public async Task A_job_is_cancelled_only_by_a_clear_request_of_a_token_that_may(
        string token, string rest, HttpStatusCode expected)
    {
        _tokens.Write(Limited("ann"), Limited("bob"), TokenSamples.Named("old", AccessRole.Submit));
        await using var api = await Api.StartAsync(Api.Options with { Tokens = _tokens.Open() });
        api.Client.DefaultRequestHeaders.Authorization = new("Bearer", token);
        api.Gate.Answer = (request, _) => Task.FromResult(Answer(request));

        using var response = await api.SendAsync("DELETE", $"/v1/jobs{rest}");

        Assert.Equal(expected, response.StatusCode);
        Assert.Equal(
            expected == HttpStatusCode.OK ? token : null,
            api.Gate.Asked.OfType<ClientRequest.CancelJob>()
                .SingleOrDefault(cancel => Answer(cancel) is ClientResponse.CancelAccepted)?.By);
    }

    [Fact]
    public async Task The_command_passes_a_gate_that_never_answers()
    {
        using var frozen = new System.Net.Sockets.TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        await using var api = await Api.StartAsync();
        api.Gate.Answer = (request, _) => Task.FromResult(Answer(request));

        var result = await CliCall
            .RunAsync("cancel", "--all", "--gate", $"http://{frozen.LocalEndpoint}", "--gate", $"{api.Url}")
            .WaitAsync(Api.Patience, Api.Cancellation);

        Assert.Contains("cancelled 1 running and 0 waiting", $"{result}", StringComparison.Ordinal);
    }

    private static AccessToken Limited(string name) =>
        TokenSamples.Named(name, AccessRole.Submit) with { CancelsOwnOnly = true };

    private static ClientResponse Answer(ClientRequest request) => request switch
    {
        ClientRequest.ListJobs =>
            new ClientResponse.Jobs([new(JobSamples.Id, "checkout", JobState.Running, "", default)], []),
        ClientRequest.CancelJob { OnlyOwner: { } name and not "ann" } => new ClientResponse.NotOwner(name),
        ClientRequest.CancelJob =>
            new ClientResponse.CancelAccepted(JobSamples.Status(JobState.Cancelled, 2)),
        _ => new ClientResponse.Status(JobSamples.Status(JobState.Running, 1) with { Owner = "ann" }),
    };
}

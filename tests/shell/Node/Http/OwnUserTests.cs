using System.Net;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Io.Security;

namespace Hyperscale.Det.Tests.Shell.Node.Http;

/// <summary>An API without tokens serves only the user who runs it.</summary>
public sealed class OwnUserTests
{
    [Theory]
    [InlineData("/v1/jobs", HttpStatusCode.Forbidden)]
    [InlineData("/v1/cluster", HttpStatusCode.Forbidden)]
    [InlineData("/metrics", HttpStatusCode.Forbidden)]
    [InlineData("/livez", HttpStatusCode.OK)]
    public async Task Another_user_gets_only_the_probes(string path, HttpStatusCode status)
    {
        await using var api = await Api.StartAsync();
        using var stranger = OtherUser.OpenClient(api.Url);

        using var response = await stranger.GetAsync(path, Api.Cancellation);

        Assert.Equal(status, response.StatusCode);
    }

    [Fact]
    public async Task An_open_node_serves_another_user()
    {
        await using var api = await Api.StartAsync(Api.Options with { IsOpen = true });
        using var stranger = OtherUser.OpenClient(api.Url);

        using var response = await stranger.GetAsync("/metrics", Api.Cancellation);

        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
    }

    [Fact]
    public async Task Where_the_system_names_no_users_the_command_line_shows_the_secret_of_the_gate()
    {
        await using var api = await Api.StartAsync(Api.Options with { OwnSecret = "right" });
        var folder = Directory.CreateTempSubdirectory("hyperscale-test-");
        var secrets = new GateSecrets(folder.FullName);
        using var client = new GateClient([api.Url], TimeProvider.System) { Secrets = secrets };

        secrets.Keep(api.Url, "wrong");
        var refused = await Assert.ThrowsAsync<CliException>(() => client.ListAsync(0, Api.Cancellation));
        secrets.Keep(api.Url, "right");
        var admitted = await Assert.ThrowsAsync<CliException>(() => client.ListAsync(0, Api.Cancellation));
        folder.Delete(recursive: true);

        Assert.Equal(401, refused.Problem!.Status);
        // Only a request that is let in has its limit checked.
        Assert.Equal(400, admitted.Problem!.Status);
    }

    [Fact]
    public async Task Dev_does_not_listen_for_other_machines_without_the_word()
    {
        var ended = await CliCall.RunAsync(["dev", "--http", "0.0.0.0:0", .. CliCall.Small]);

        Assert.Equal(2, ended.Code);
        Assert.Contains("HYPERSCALE_SECURITY=open", ended.Error, StringComparison.Ordinal);
    }
}

using Hyperscale.Det.Shell.Node.Joining;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Cli.Bundles;

namespace Hyperscale.Det.Tests.Shell.Node.Joining;

/// <summary>A real cluster from a bundle, and workers that join it.</summary>
[NeedsLinux]
[Slow]
public sealed class JoinTests : IDisposable
{
    private const string Variable = "HYPERSCALE_JOIN_TOKEN";

    private readonly SetupFolder _folder = new();

    private string Token => _folder.TextOf("join/fleet.token");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_worker_checks_the_cluster_and_then_runs_jobs_that_do_not_see_its_token()
    {
        await _folder.SetUpAsync(_folder.Local(1, 1, 0) + "joinTokens: { fleet: { datacenter: east } }");
        await using var host = CliProcess.Start("up", _folder.Host, "--init");
        await host.LineAsync("manager-1: ready");
        var token = JoinSecret.Parse(Token)!;

        await IsRefusedAsync(token with { Pin = new string('0', 64) }, "the token was not sent");
        await IsRefusedAsync(token with { Secret = new string('0', 32) }, "does not know this join token");
        await using var worker = CliProcess.StartWith((Variable, Token), "worker", "--join", _folder.Url);

        await _folder.AskAsync("watch", await _folder.SubmitAsync("job", $"! env | grep {token.Secret}"));
        await host.ErrorAsync("change=join by=fleet");
        // The worker with the wrong pin has not asked.
        Assert.Equal(2, host.ErrorLines.Count(line => line.Contains("=join", StringComparison.Ordinal)));
    }

    [Fact(Explicit = true)]
    public async Task A_worker_outlives_its_token_and_its_first_certificate_but_not_a_revocation()
    {
        var cluster = _folder.Local(1, 1, 0) + "joinedFor: 20s\n";
        await _folder.SetUpAsync(cluster + "joinTokens: { fleet: { datacenter: east } }");
        await using var host = CliProcess.Start("up", _folder.Host, "--init");
        await using var worker = CliProcess.Start("worker", "--join", _folder.Url, "--token", Token);
        await worker.LineAsync("ready");

        await _folder.SetUpAsync(cluster + "joinTokens: { fleet: { datacenter: east, validFor: 1s } }");
        await _folder.AskAsync("watch", await _folder.SubmitAsync("job", "sleep 30"));
        await IsRefusedAsync(JoinSecret.Parse(Token)!, "the join token 'fleet' expired on");
        await _folder.SetUpAsync(cluster);

        var ended = await worker.EndAsync();
        Assert.Equal(2, ended.Code);
        Assert.Contains("it was revoked", ended.Error.Trim().Split('\n')[^1], StringComparison.Ordinal);
        Assert.Single(worker.ErrorLines, line => line.Contains(" started on ", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("worker", "a worker needs --config FILE, or --join URL with a token")]
    [InlineData("worker --join http://127.0.0.1:1 --token x", "would show the token to others")]
    [InlineData("worker --join https://127.0.0.1:1 --token x", "the join token is not valid")]
    [InlineData("worker --config a.json --cores 2", "--cores cannot be used with --config")]
    public async Task Wrong_options_are_refused(string line, string fault)
    {
        var ended = await SetupFolder.RunAsync(line.Split(' '));

        Assert.Equal(2, ended.Code);
        Assert.Contains(fault, ended.Error, StringComparison.Ordinal);
    }

    private async Task IsRefusedAsync(JoinSecret token, string fault)
    {
        var ended = await CliProcess.RunAsync("worker", "--join", _folder.Url, "--token", token.Text);

        Assert.Equal(2, ended.Code);
        Assert.Contains(fault, ended.Error, StringComparison.Ordinal);
    }
}

using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Cli.Bundles;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Cli.Bundles;

[NeedsLinux]
public sealed class AuthorityChangeTests : IAsyncDisposable
{
    private const string Joining = "joinedFor: 40s\njoinTokens: { fleet: { datacenter: east } }";

    private readonly SetupFolder _folder = new();
    private readonly Dictionary<string, CliProcess> _running = [];

    private string Token => _folder.TextOf("join/fleet.token");

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _running.Values) await process.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Nodes_of_neighbouring_steps_accept_each_other_and_no_old_key_is_left()
    {
        await _folder.SetUpAsync(_folder.Local(1, 1, 1));
        var keys = _folder.Files().Values.Where(text => text.Contains("KEY--", StringComparison.Ordinal));
        List<LoadedCertificate> steps = [Gate()];

        for (var step = 1; step <= 3; step++)
        {
            Says($"round {step} of 3", SetupFolder.Passed(await _folder.ReplaceAsync("--force")));
            Says("unchanged", await _folder.SetUpAsync(_folder.Local(1, 1, 1)));
            steps.Add(Gate());
            Assert.True(Accepts(steps[^1], steps[^2]) && Accepts(steps[^2], steps[^1]));
        }

        Assert.False(Accepts(steps[3], steps[0]));
        Assert.Equal(steps[2].Certificate, steps[3].Certificate);
        Assert.Empty(keys.Intersect(_folder.Files().Values));
    }

    [Fact]
    public async Task The_next_run_ends_a_last_step_that_was_interrupted()
    {
        await _folder.SetUpAsync(_folder.Local(1, 1, 0));
        for (var step = 1; step <= 2; step++) await _folder.ReplaceAsync("--force");
        var before = Gate();
        File.WriteAllText(_folder.PathOf("private/next/step"), "3");
        File.Move(_folder.PathOf("private/next/ca.crt"), _folder.PathOf("private/ca.crt"), overwrite: true);

        Says("round 3 of 3", await _folder.SetUpAsync(_folder.Local(1, 1, 0)));

        Assert.Equal(before.Certificate, Gate().Certificate);
        Assert.Single(Gate().Authorities);
    }

    [Fact]
    public async Task Setup_warns_before_the_end_and_replaces_an_expired_authority_in_one_step()
    {
        var cluster = _folder.Local(1, 1, 0);
        await _folder.SetUpAsync(cluster, new LaterTime(days: -3660));

        Says("warning: a CA is valid only", await _folder.SetUpAsync(cluster, new LaterTime(-60)));
        Says("--replace-authority", (await _folder.TrySetUpAsync(cluster)).Error);
        Says("round 3 of 3", SetupFolder.Passed(await _folder.ReplaceAsync()));

        Assert.True(Accepts(Gate(), Gate()));
    }

    [Fact]
    public async Task Without_an_answer_of_the_gates_no_step_is_taken()
    {
        await _folder.SetUpAsync(_folder.Local(1, 1, 0));
        SetupFolder.Passed(await _folder.ReplaceAsync());
        var before = _folder.Files();

        Says("the nodes cannot be checked", (await _folder.ReplaceAsync()).Error);

        Assert.Equal(before, _folder.Files());
    }

    [Fact(Explicit = true)]
    public async Task A_load_loses_no_request_while_the_authority_is_replaced()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Status(200));
        await _folder.SetUpAsync(_folder.Local(3, 3, 1) + Joining);
        var (oldToken, nodes) = (Token, Bundle.NodeFilesIn(_folder.Host).Select(Path.GetFileName).ToList());
        foreach (var place in nodes.Append("old")) Copy(place!);
        foreach (var node in nodes) await StartAsync(node!, isNew: true);
        await JoinAsync("first", oldToken);
        await WaitUntilWellAsync(workers: 2);
        var job = await SubmitAsync(target, "120s");
        await WaitFor.TrueAsync(() => target.Requests.Count > 0);

        SetupFolder.Passed(await _folder.ReplaceAsync());
        var forBoth = Token;
        await CopyAndStepAsync(nodes!, "east/worker-1 does not trust the new CA yet");
        await CopyAndStepAsync(nodes!, "east/worker-1 still has a certificate of the old CA");
        foreach (var node in nodes) Copy(node!);
        await JoinAsync("second", forBoth);
        var servedMeanwhile = target.Requests.Count;

        await _folder.AskAsync("watch", job);
        var totals = JsonNode.Parse(await _folder.AskAsync("status", job, "--json"))!["report"]!["totals"]!;
        TestContext.Current.SendDiagnosticMessage(
            $"replaced after {servedMeanwhile} of {target.Requests.Count} requests at the target; "
            + $"the result has {totals["requests"]}, with {totals["errors"]} errors");
        Assert.Equal((6000, 0), ((int)totals["requests"]!, (int)totals["errors"]!));
        Assert.Equal(6000, target.Requests.Count);
        Assert.InRange(servedMeanwhile, 1, 5500);

        foreach (var node in nodes) await StartAsync(node!, isNew: false);
        await WaitUntilWellAsync(workers: 3);
        await _folder.AskAsync("watch", await SubmitAsync(target, "2s"));
        Assert.Equal(6100, target.Requests.Count);
        await OldOnesAreRefusedAsync(oldToken);
    }

    /// <summary>The last node gets its bundle late.</summary>
    private async Task CopyAndStepAsync(List<string> nodes, string refusal)
    {
        foreach (var node in nodes[..^1]) Copy(node);
        Says(refusal, (await _folder.ReplaceAsync()).Error);
        Copy(nodes[^1]);
        await SlowlyAsync(async () => (await _folder.ReplaceAsync()).Code == 0);
    }

    private async Task OldOnesAreRefusedAsync(string token)
    {
        var oldAuthority = At("old", Bundle.Authority);
        var client = await SetupFolder.RunAsync("jobs", "--gate", _folder.Url, "--ca", oldAuthority);
        Says("another CA", client.Error);
        var joined = await CliProcess.RunAsync("worker", "--join", _folder.Url, "--token", token);
        Says("the token is for a cluster with another certificate authority", joined.Error);

        // It trusts the managers, so it is they who refuse it.
        File.AppendAllText(oldAuthority, _folder.TextOf("clients/admin/ca.crt"));
        await using var old = CliProcess.Start("worker", "--config", At("old", "east.worker-1.json"));
        await _running["east.manager-1.json"].ErrorAsync("its certificate is from another CA");
    }

    private Task WaitUntilWellAsync(int workers) => SlowlyAsync(async () =>
        JsonNode.Parse(await _folder.AskAsync("status", "--cluster", "--json"))!["nodes"]!.AsArray().Count(
            node => (string)node!["state"]! is "up" or "pressed" && node["certificate"] is not null)
        == 6 + workers);

    private async Task<string> SubmitAsync(ScriptedTarget target, string duration)
    {
        var file = _folder.PathOf("../job.yaml");
        File.WriteAllText(file, $$"""
            name: load
            retryBudget: 0
            workflows:
              - { name: w, kind: http, rate: 50, duration: {{duration}}, workers: 2,
                  steps: [{ url: "{{target.Url}}/" }] }
            """);
        return (await _folder.AskAsync("submit", file, "--idempotency-key", duration)).Trim();
    }

    private async Task StartAsync(string node, bool isNew)
    {
        var role = node.Split('-')[0].Split('.')[^1];
        if (isNew && role != "worker")
            SetupFolder.Passed(await SetupFolder.RunAsync("init", "--config", At(node, node)));
        if (_running.Remove(node, out var earlier))
        {
            await using var stopped = earlier;
            stopped.Signal(PosixSignal.SIGTERM);
            SetupFolder.Passed(await stopped.EndAsync());
        }

        _running[node] = CliProcess.Start(role, "--config", At(node, node));
        await _running[node].LineAsync("ready");
    }

    private async Task JoinAsync(string name, string token)
    {
        _running[name] = CliProcess.Start("worker", "--join", _folder.Url, "--token", token, "--name", name);
        await _running[name].LineAsync("ready");
    }

    // Each node has its own copy of the bundle, as on a host of its own.
    private void Copy(string place)
    {
        foreach (var file in Directory.GetFiles(_folder.Host, "*", SearchOption.AllDirectories))
        {
            var to = At(place, Path.GetRelativePath(_folder.Host, file));
            Directory.CreateDirectory(Path.GetDirectoryName(to)!);
            File.WriteAllBytes($"{to}.part", File.ReadAllBytes(file));
            File.Move($"{to}.part", to, overwrite: true);
        }
    }

    private string At(string place, string file) => _folder.PathOf($"../{place}/{file}");

    private LoadedCertificate Gate() =>
        NodeCertificates.Of(_folder.Node("gate-1"), TimeProvider.System, NullLogger.Instance)!.Current;

    private static Task SlowlyAsync(Func<Task<bool>> condition) => WaitFor.TrueAsync(async () =>
    {
        await Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);
        return await condition();
    });

    private static bool Accepts(LoadedCertificate node, LoadedCertificate peer) =>
        ClusterAuthority.IsIssuedBy(node.Authorities, peer.Certificate, DateTimeOffset.UtcNow);

    private static void Says(string part, string text) =>
        Assert.True(text.Contains(part, StringComparison.Ordinal), $"'{part}' is not in:\n{text}");
}

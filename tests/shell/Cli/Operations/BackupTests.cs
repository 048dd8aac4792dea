using System.Text.Json;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Cli.Operations;

/// <summary>Copies of running gates, and a cluster that begins with them.</summary>
public sealed class BackupTests
{
    private static readonly string[] Gates = ["gate-1", "gate-2", "gate-3"];

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact(Explicit = true)]
    [Trait("journey", "short")]
    public async Task A_cluster_from_copies_knows_all_earlier_jobs_and_holds_those_that_ran()
    {
        await using var cluster = await ProcessCluster.StartAsync();
        var ended = await SubmitAsync(cluster, "ended", "true");
        await RunAsync("watch", ended, "--gate", cluster.Url);
        var flag = cluster.FileOf("may-end");
        var running = await SubmitAsync(
            cluster, "running", $"cat data.txt && until [ -e {flag} ]; do sleep 0.2; done");
        foreach (var gate in Gates)
            await RunAsync("backup", "--config", cluster.FileOf(gate), CopyOf(cluster, gate));
        await SubmitAsync(cluster, "later", "true");

        foreach (var node in Examples.Nodes) await cluster.KillAsync(node);
        var refused = await CliCall.RunAsync(Restore(cluster));
        Assert.Equal(2, refused.Code);
        Assert.Contains("write another clusterId", refused.Error, StringComparison.Ordinal);

        Directory.Delete(Path.GetDirectoryName(cluster.DataOf("gate-1"))!, recursive: true);
        foreach (var node in Examples.Nodes)
        {
            var text = await File.ReadAllTextAsync(cluster.FileOf(node), Cancellation);
            await File.WriteAllTextAsync(
                cluster.FileOf(node), text.Replace("\"example\"", "\"second\"", StringComparison.Ordinal),
                Cancellation);
        }

        Assert.Contains($"{running} 'running'", await RunAsync(Restore(cluster)), StringComparison.Ordinal);
        await RunAsync(
            ["init", "--config", .. new[] { "manager-1", "manager-2", "manager-3" }.Select(cluster.FileOf)]);
        foreach (var node in Examples.Nodes) cluster.Launch(node);
        foreach (var node in Examples.Nodes) await cluster.Node(node).LineAsync("ready");

        var held = await RunAsync("status", running, "--gate", cluster.Url);
        Assert.Contains("accepted: held after a restore", held, StringComparison.Ordinal);
        await File.WriteAllTextAsync(flag, "", Cancellation);
        await RunAsync("resume", running, "--gate", cluster.Url);
        await RunAsync("watch", running, "--gate", cluster.Url);
        var list = await RunAsync("jobs", "--json", "--gate", cluster.Url);
        var jobs = JsonSerializer.Deserialize(list, ApiJson.Compact.JobListJson)!.Jobs;
        Assert.Equal([running, ended], jobs.Select(job => job.Id.ToString()));
        Assert.Equal(ended, await SubmitAsync(cluster, "ended", "true", isRepeat: true));
    }

    private static string CopyOf(ProcessCluster cluster, string gate) =>
        Path.Combine(Path.GetDirectoryName(cluster.FileOf(gate))!, "copies", gate);

    private static string[] Restore(ProcessCluster cluster) =>
    [
        "restore", "--config", .. Gates.Select(cluster.FileOf), "--",
        .. Gates.Select(gate => CopyOf(cluster, gate)),
    ];

    private static async Task<string> SubmitAsync(
        ProcessCluster cluster, string key, string command, bool isRepeat = false)
    {
        var data = Path.Combine(Path.GetDirectoryName(cluster.FileOf("job"))!, "data.txt");
        await File.WriteAllTextAsync(data, "travels with the job", Cancellation);
        await File.WriteAllTextAsync(
            cluster.FileOf("job"),
            $$"""
            { "name": "{{key}}", "files": ["data.txt"],
              "workflows": [ { "name": "work", "kind": "exec", "cores": 1,
              "duration": "5m", "exec": { "command": ["sh", "-c", "{{command}}"] } } ] }
            """,
            Cancellation);
        var told = await CliCall.RunAsync(
            "submit", cluster.FileOf("job"), "--idempotency-key", key, "--gate", cluster.Url);
        Assert.Equal(0, told.Code);
        Assert.Matches(isRepeat ? @"\A.*repeat: an earlier submission.*\n\z" : @"\A\z", told.Complaints);
        return told.Out.Trim();
    }

    private static async Task<string> RunAsync(params string[] arguments)
    {
        var result = await CliCall.RunAsync(arguments);
        Assert.Equal((0, ""), (result.Code, result.Complaints));
        return result.Out;
    }
}

using System.Text.Json.Nodes;
using Hyperscale.Det.Tests.Shell.Networks;

namespace Hyperscale.Det.Tests.Shell.Cli.Operations;

/// <summary>Each row of the manual's table on lost hosts, on real processes and under load.</summary>
public sealed class LostHostTests : IAsyncLifetime
{
    private static readonly string[] Gates = ["gate-1", "gate-2", "gate-3"];
    private static readonly string[] Managers = ["manager-1", "manager-2", "manager-3"];
    private static readonly string[] Workers = ["worker-1", "worker-2"];

    private readonly LoggingTarget _target = LoggingTarget.StartOnLoopback();
    private ProcessCluster _cluster = null!;
    private string _job = "";
    private TimeSpan _struckAt;

    private string Copy => _cluster.DataOf("copy");

    public async ValueTask InitializeAsync()
    {
        _cluster = await ProcessCluster.StartAsync();
        await UntilWellAsync();
        _job = await SubmitAsync();
        await WaitFor.TrueAsync(() => _target.Log.Count > 60);
        _struckAt = _target.Now;
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        await _target.DisposeAsync();
    }

    [Theory(Explicit = true)]
    [InlineData("gate-1", "recover")]
    [InlineData("gate-1", "init")]
    [InlineData("manager-1", "recover")]
    [InlineData("manager-1", "init")]
    public async Task One_node_gets_its_data_back(string node, string command)
    {
        await RebuildAsync(command, node);

        await UntilWellAsync();
        Assert.InRange(await EndAsync(), TimeSpan.Zero, TimeSpan.FromSeconds(2));
    }

    [Theory(Explicit = true)]
    [InlineData("gate-3", "gate")]
    [InlineData("manager-1", "manager")]
    public async Task A_second_process_stops_with_the_reason(string node, string role)
    {
        var file = JsonNode.Parse(File.ReadAllText(_cluster.FileOf(node)))!.AsObject();
        await SucceedAsync("backup", "--config", _cluster.FileOf(node), Copy);
        (file["dataDirectory"], file["listen"]) = (Copy, $"127.0.0.1:{FreePorts.Take()}");
        if (role == "gate") file["httpListen"] = $"127.0.0.1:{FreePorts.Take()}";
        File.WriteAllText(_cluster.FileOf("clone"), file.ToJsonString());

        var clone = await CliProcess.RunAsync(role, "--config", _cluster.FileOf("clone"));

        Assert.Equal(2, clone.Code);
        Assert.Contains($"stopped, because another {role} with", clone.Error, StringComparison.Ordinal);
        await UntilWellAsync();
        Assert.InRange(await EndAsync(), TimeSpan.Zero, TimeSpan.FromSeconds(2));
    }

    [Fact(Explicit = true)]
    public async Task Load_goes_on_under_managers_that_were_all_made_anew()
    {
        await RebuildAsync("init", Managers);

        await UntilLoadResumesAsync();
        await EndAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_rebuilt_datacenter_sends_no_load_until_its_earlier_hosts_are_dismissed()
    {
        foreach (var worker in Workers) await _cluster.KillAsync(worker);
        await RebuildAsync("init", Managers);
        foreach (var worker in Workers) _cluster.Launch(worker);
        await UntilAdvisedAsync("'hyperscale dismiss dc-a'");
        var sent = _target.Log.Count;
        await Task.Delay(TimeSpan.FromSeconds(30), TestContext.Current.CancellationToken);
        Assert.Equal(sent, _target.Log.Count);

        var dismissed = await SucceedAsync("dismiss", "dc-a", "--gate", _cluster.Url);

        Assert.StartsWith("the earlier hosts of dc-a are dismissed", dismissed, StringComparison.Ordinal);
        await UntilLoadResumesAsync();
        await EndAsync();
    }

    [Fact(Explicit = true)]
    public async Task A_surviving_manager_joins_the_new_ones_after_recover()
    {
        await RebuildAsync("init", Managers[1..]);
        await UntilAdvisedAsync("dc-a/manager-1 has the earlier data");

        await _cluster.KillAsync(Managers[0]);
        await SucceedAsync("recover", "--config", _cluster.FileOf(Managers[0]));
        _cluster.Launch(Managers[0]);

        await UntilLoadResumesAsync();
        await EndAsync();
    }

    [Theory(Explicit = true)]
    [InlineData("recover")]
    [InlineData("init")]
    public async Task Managers_are_restored_from_their_survivor(string command)
    {
        await RebuildAsync(command, Managers[1..]);
        await UntilAdvisedAsync("'hyperscale restore'");

        await SucceedAsync("backup", "--config", _cluster.FileOf(Managers[0]), Copy);
        await WipeAsync(Managers);
        await SucceedAsync(["restore", "--config", .. Managers.Select(_cluster.FileOf), "--", Copy]);
        foreach (var manager in Managers) _cluster.Launch(manager);

        await UntilWellAsync();
        await EndAsync();
    }

    [Theory(Explicit = true)]
    [InlineData("recover", 1)]
    [InlineData("init", 1)]
    [InlineData("init", 0)]
    public async Task Gates_are_restored_from_a_survivor_or_a_backup(string command, int survivors)
    {
        if (survivors == 0) await SucceedAsync("backup", "--config", _cluster.FileOf(Gates[0]), Copy);
        await RebuildAsync(command, Gates[survivors..]);
        await UntilAdvisedAsync("'hyperscale restore'");

        if (survivors > 0) await SucceedAsync("backup", "--config", _cluster.FileOf(Gates[0]), Copy);
        foreach (var worker in Workers) await _cluster.KillAsync(worker);
        await WipeAsync([.. Gates, .. Managers]);
        foreach (var file in Examples.Nodes.Select(_cluster.FileOf))
            File.WriteAllText(
                file, File.ReadAllText(file).Replace("example", "second", StringComparison.Ordinal));
        await SucceedAsync(["restore", "--config", .. Gates.Select(_cluster.FileOf), "--", Copy]);
        await SucceedAsync(["init", "--config", .. Managers.Select(_cluster.FileOf)]);
        foreach (var node in Examples.Nodes) _cluster.Launch(node);
        await UntilWellAsync();
        await SucceedAsync("resume", _job, "--gate", _cluster.Url);

        await EndAsync();
    }

    [Fact(Explicit = true)]
    public async Task Lost_workers_are_dismissed_and_a_job_waits_for_new_ones()
    {
        foreach (var worker in Workers) await _cluster.KillAsync(worker);
        foreach (var worker in Workers)
            Assert.Contains(
                "is gone", await SucceedAsync("drain", $"dc-a/{worker}", "--gate", _cluster.Url),
                StringComparison.Ordinal);
        var waiting = await SubmitAsync();
        using var http = new HttpClient();
        await WaitFor.TrueAsync(async () =>
        {
            const string wanted = "hyperscale_datacenter_cores_wanted";
            var pages = await Task.WhenAll(_cluster.Urls.Select(at => http.GetStringAsync($"{at}/metrics")));
            return pages.SelectMany(page => page.Split('\n'))
                .Where(line => line.StartsWith(wanted, StringComparison.Ordinal))
                .Sum(line => line[^1] - '0') == 2;
        });
        await SucceedAsync("cancel", waiting, "--gate", _cluster.Url);

        _cluster.Launch(Workers[0]);

        await EndAsync();
    }

    private static async Task<string> SucceedAsync(params string[] arguments)
    {
        var result = await CliCall.RunAsync(arguments);
        Assert.True(result.Code == 0, $"{arguments[0]}: {result.Out} {result.Error}");
        return result.Out;
    }

    private async Task<string> SubmitAsync()
    {
        File.WriteAllText(_cluster.FileOf("job"), $$"""
            { "name": "load", "maxWait": "5m", "workflows": [
              { "name": "get", "kind": "http", "rate": 20, "duration": "5m",
                "http": { "url": "{{_target.Url}}" } } ] }
            """);
        return (await SucceedAsync("submit", _cluster.FileOf("job"), "--gate", _cluster.Url)).Trim();
    }

    private async Task WipeAsync(string[] nodes)
    {
        await Task.WhenAll(nodes.Select(_cluster.KillAsync));
        foreach (var node in nodes) Directory.Delete(_cluster.DataOf(node), recursive: true);
    }

    private async Task RebuildAsync(string command, params string[] nodes)
    {
        await WipeAsync(nodes);
        foreach (var node in nodes)
        {
            await SucceedAsync(command, "--config", _cluster.FileOf(node));
            _cluster.Launch(node);
        }
    }

    private Task<CliResult> CheckAsync() =>
        CliCall.RunAsync("status", "--cluster", "--check", "--json", "--gate", _cluster.Url);

    private Task UntilWellAsync() => WaitFor.TrueAsync(async () => (await CheckAsync()).Code == 0);

    private Task UntilAdvisedAsync(string advice) => WaitFor.TrueAsync(async () =>
        (await CheckAsync()).Out is { Length: > 0 } status && JsonNode.Parse(status)!["problems"]!.AsArray()
            .Any(problem => $"{problem}".Contains(advice, StringComparison.Ordinal)));

    private async Task UntilLoadResumesAsync()
    {
        await WaitFor.TrueAsync(() => _target.SilentFor > TimeSpan.FromSeconds(1));
        await WaitFor.TrueAsync(() => _target.SilentFor < TimeSpan.FromSeconds(1));
        await UntilWellAsync();
    }

    /// <summary>Waits for load, cancels the job, and holds its result against the target's log.</summary>
    /// <returns>The longest time without a request.</returns>
    private async Task<TimeSpan> EndAsync()
    {
        var before = _target.Log.Count;
        await WaitFor.TrueAsync(() => _target.Log.Count > before + 40);
        await SucceedAsync("cancel", _job, "--gate", _cluster.Url);
        await CliCall.RunAsync("watch", _job, "--gate", _cluster.Url);
        await SucceedAsync("report", _job, _cluster.FileOf("report"), "--gate", _cluster.Url);
        var told = (int)JsonNode.Parse(File.ReadAllText(_cluster.FileOf("report")))!["totals"]!["requests"]!;
        var times = _target.Log.Select(request => request.At - _struckAt).ToList();
        var (from, until) = times.Zip(times.Skip(1)).MaxBy(pair => pair.Second - pair.First);
        TestContext.Current.TestOutputHelper!.WriteLine(
            $"the longest pause took {(until - from).TotalSeconds:0.0} s, until {until.TotalSeconds:0.0} s "
            + $"after the loss; {told} of {times.Count} requests are counted");
        Assert.InRange(told, 40, times.Count);
        return until - from;
    }
}

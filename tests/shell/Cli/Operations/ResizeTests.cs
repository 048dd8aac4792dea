using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Hyperscale.Det.Shell.Cli.Bundles;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Node.Hosting;
using Hyperscale.Det.Tests.Shell.Cli.Bundles;

namespace Hyperscale.Det.Tests.Shell.Cli.Operations;

public sealed class ResizeTests : IDisposable
{
    private const string Short = "cat data.txt";

    private readonly SetupFolder _folder = new();

    private string Data => Path.Combine(_folder.Host, "data");

    private IReadOnlyList<string> Files => Bundle.NodeFilesIn(_folder.Host);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task It_refuses_running_nodes()
    {
        await InitAsync(from: 1, to: 3);

        using (DataDirectory.Open(Path.Combine(Data, "gate-1")))
            await IsRefusedAsync("is in use by another process", Files);
        using var gate = new TcpListener(IPAddress.Loopback, _folder.Node("gate-1").Listen!.Port);
        gate.Start();
        await IsRefusedAsync("still take connections: gate-1", Files);
    }

    [Fact]
    public async Task It_needs_a_majority_of_each_group_and_a_recovered_disk_does_not_count()
    {
        await _folder.SetUpAsync(_folder.Local(3, 1, 0));
        SetupFolder.Passed(await SetupFolder.RunAsync(["init", "--config", .. Files]));
        NodeDisk.Recover(_folder.Node("gate-2"), incarnation: null);
        await _folder.SetUpAsync(_folder.Local(1, 1, 0));

        await IsRefusedAsync("has 1 of 3, and needs 2", Files);
        await IsRefusedAsync("has 1 of 3", [.. Files, "--removed", Path.Combine(Data, "gate-2")]);
    }

    [Fact]
    public async Task Other_gates_need_the_files_of_all_managers()
    {
        await InitAsync(from: 1, to: 2);

        await IsRefusedAsync("also concerns east/manager-1, east/manager-2", [.. Files.Take(2)]);
    }

    [Fact]
    public async Task The_number_of_groups_stays()
    {
        await InitAsync(from: 1, to: 2);
        await _folder.SetUpAsync(
            _folder.Local(2, 2, 0).Replace("Groups: 8", "Groups: 9", StringComparison.Ordinal));

        await IsRefusedAsync("has ledgerGroups 8, but the files say 9", Files);
    }

    [Fact(Explicit = true)]
    [Trait("journey", "short")]
    public Task Jobs_reports_and_keys_stay_from_1_to_3_nodes() =>
        ResizeAsync(sizes: [1, 3], jobsEach: 3);

    [Fact(Explicit = true)]
    public Task Jobs_reports_and_keys_stay_from_3_to_5_to_3_nodes() =>
        ResizeAsync(sizes: [3, 5, 3], jobsEach: 12);

    private async Task ResizeAsync(int[] sizes, int jobsEach)
    {
        var jobs = new Dictionary<string, string>();
        var (seen, open, go) = ("", "", _folder.PathOf("go"));
        foreach (var size in sizes)
        {
            await _folder.SetUpAsync(_folder.Local(size, size, 1) + "settings: { DRAIN_TIMEOUT_SECONDS: 1 }");
            if (jobs.Count > 0) await ResizeTwiceAsync();
            await using var host = CliProcess.Start(["up", _folder.Host, .. jobs.Count > 0 ? [] : Init]);
            await host.LineAsync("worker-1: ready");
            if (jobs.Count > 0)
            {
                Assert.Equal(seen, await ReportsAsync(jobs.Values));
                await File.WriteAllTextAsync(go, "", TestContext.Current.CancellationToken);
                await _folder.AskAsync("watch", open);
                File.Delete(go);
                jobs[$"open-{jobs.Count}"] = open;
            }

            foreach (var key in Enumerable.Range(jobs.Count, jobsEach).Select(number => $"ended-{number}"))
                await _folder.AskAsync("watch", jobs[key] = await _folder.SubmitAsync(key, Short));
            foreach (var (key, id) in jobs)
                Assert.Equal(id, await _folder.SubmitAsync(key, key[0] == 'o' ? Waiting(go) : Short));
            Assert.Equal(jobs.Count, jobs.Values.Distinct().Count());
            var listed = await _folder.AskAsync("jobs", "--limit", "100");
            Assert.All(jobs.Values, id => Assert.Contains(id, listed, StringComparison.Ordinal));
            seen = await ReportsAsync(jobs.Values);
            open = await _folder.SubmitAsync($"open-{jobs.Count}", Waiting(go));
            await host.ErrorAsync($"attempt {open}");
            host.Signal(PosixSignal.SIGTERM);
            Assert.Equal(0, (await host.EndAsync()).Code);
        }
    }

    private static string[] Init => ["--init"];

    private static string Waiting(string file) => $"cat data.txt && until [ -e {file} ]; do sleep 0.1; done";

    private async Task<string> ReportsAsync(IEnumerable<string> jobs)
    {
        var reports = new List<string>();
        foreach (var job in jobs) reports.Add(await _folder.AskAsync("status", job, "--json"));
        return string.Concat(reports);
    }

    private async Task ResizeTwiceAsync()
    {
        string[] command = ["resize", "--data", Data, "--config", .. Files];
        Assert.StartsWith(
            "gates: wrote", SetupFolder.Passed(await CliCall.RunAsync(command)), StringComparison.Ordinal);
        Assert.StartsWith(
            "nothing", SetupFolder.Passed(await CliCall.RunAsync(command)), StringComparison.Ordinal);
    }

    private async Task InitAsync(int from, int to)
    {
        await _folder.SetUpAsync(_folder.Local(from, from, 0));
        SetupFolder.Passed(await SetupFolder.RunAsync(["init", "--config", .. Files]));
        await _folder.SetUpAsync(_folder.Local(to, to, 0));
    }

    private async Task IsRefusedAsync(string fault, IReadOnlyList<string> arguments)
    {
        var before = Directory.GetFileSystemEntries(Data, "*", SearchOption.AllDirectories);

        var ended = await SetupFolder.RunAsync(["resize", "--config", .. arguments]);

        Assert.Equal(2, ended.Code);
        Assert.Contains(fault, ended.Error, StringComparison.Ordinal);
        Assert.Equal(before, Directory.GetFileSystemEntries(Data, "*", SearchOption.AllDirectories));
    }
}

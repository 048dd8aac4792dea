using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Shell.Cli.Library;
using Hyperscale.Det.Shell.Workloads;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Node.Http;

namespace Hyperscale.Det.Tests.Shell.Testing;

// An embedded cluster has its own session. A worker of another test would kill it as an orphan.
[Collection(nameof(RunsAlone))]
[NeedsLinux]
[Slow]
public sealed class TestClusterCommandTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("hyperscale-test-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task The_end_of_its_input_leaves_no_workload_and_no_folder_of_a_dead_cluster()
    {
        using var held = File.Create(OldLock("alive"));
        OldLock("dead");
        var idFile = Path.Combine(_folder.FullName, "id");
        var start = new ProcessStartInfo(WorkloadProgram.Own.Path, [TestClusterCommand.Name, "1", "1", "1"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { ["TMPDIR"] = _folder.FullName },
        };
        using var cluster = Process.Start(start)!;
        using (cluster.StandardInput)
        {
            var url = await cluster.StandardOutput.ReadLineAsync(Api.Cancellation);
            using var gate = new HttpClient { BaseAddress = new(url!.Split(' ')[0]) };
            await ServedCluster.SubmitAsync(gate, "sh", "-c", $"echo $$ >{idFile}; exec sleep 600");
            await WaitFor.TrueAsync(() => new FileInfo(idFile) is { Exists: true, Length: > 0 });
        }

        await cluster.WaitForExitAsync(Api.Cancellation).WaitAsync(Api.Patience, Api.Cancellation);

        var id = int.Parse(File.ReadLines(idFile).First(), CultureInfo.InvariantCulture);
        await WaitFor.TrueAsync(() => !Directory.Exists($"/proc/{id}"));
        Assert.Equal(["hyperscale-embedded-alive"], _folder.GetDirectories().Select(one => one.Name));
    }

    private string OldLock(string name)
    {
        var folder = _folder.CreateSubdirectory($"hyperscale-embedded-{name}");
        var path = Path.Combine(folder.FullName, "lock");
        File.WriteAllText(path, "");
        File.SetLastWriteTimeUtc(path, DateTime.UtcNow.AddHours(-1));
        return path;
    }
}

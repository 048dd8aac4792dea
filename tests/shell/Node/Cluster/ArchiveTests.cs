using System.Net;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Node.Cluster;
using Hyperscale.Det.Shell.Node.Hosting;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Tests.Shell.Io.Transport;

namespace Hyperscale.Det.Tests.Shell.Node.Cluster;

/// <summary>An ended job in files on real disks.</summary>
public sealed class ArchiveTests : IDisposable
{
    private static readonly EmbeddedClusterOptions Options = TestCluster.Small with
    {
        Settings = ReadSettings.Default with
        {
            Archive = ArchiveConfig.Default with { JobsInMemory = 0, JobsPerFile = 1 },
        },
    };

    private static readonly ClientRequest.SubmitJob Submit = new(
        TestCluster.Job(1, new WorkflowSpec(
            "work", WorkflowKind.Exec, 1, Duration.FromSeconds(9), Duration.FromSeconds(9), null, null, [],
            null, new ExecSpec(["echo", "the result"]), null)),
        IdempotencyKey.Of("test", 1, 1));

    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-archive-").FullName;

    [Fact(Explicit = true)]
    public async Task Every_gate_answers_as_before_and_repairs_its_damaged_file()
    {
        await using var cluster = await TestCluster.StartAsync(Options);
        var (job, files) = await ArchiveAsync(cluster);

        Replace(files[0], new byte[new FileInfo(files[0]).Length]);
        Replace(files[1], [1]);

        await AnswersAsBeforeAsync(cluster, job);
        await cluster.Log.NextAsync($"{Path.GetFileName(files[0])} is damaged");
        await UntilAsync(() => files.All(IsWhole));
    }

    [Fact(Explicit = true)]
    public async Task A_restored_cluster_takes_the_good_copy_and_answers_as_before()
    {
        var options = Options with { DataDirectory = Path.Combine(_folder, "data") };
        var (gates, job, files) = await ArchiveAndStopAsync(options);

        Replace(files[0], [1]);
        // A restore needs another cluster id, and an embedded cluster always has the same.
        var (ofBackup, ofRestore) = Restore(Renamed(gates));
        Assert.Empty(Restore(gates).OfBackup);

        Assert.Equal([Path.GetFileName(files[0])], ofBackup);
        Assert.Empty(ofRestore);
        Assert.All(files, file => Assert.True(IsWhole(file)));
        await using var second = await TestCluster.StartAsync(options);
        await AnswersAsBeforeAsync(second, job);
    }

    [Fact(Explicit = true)]
    public async Task A_file_that_no_copy_has_is_named_and_the_restored_cluster_starts()
    {
        var options = Options with { DataDirectory = Path.Combine(_folder, "data") };
        var (gates, job, files) = await ArchiveAndStopAsync(options);
        var missing = Path.GetFileName(files[0]);

        foreach (var file in files) File.Delete(file);

        Assert.Equal([missing], Restore(Renamed(gates)).OfRestore);
        Assert.Equal([missing, missing, missing], Restore(gates).OfBackup);
        await using var second = await TestCluster.StartAsync(options);
        Assert.Equal(job.Id, Assert.IsType<ClientResponse.Accepted>(await second.AskAsync(Submit)).Job);
    }

    [Fact(Explicit = true)]
    public async Task A_gate_that_has_lost_its_disk_gives_no_backup_before_it_has_its_jobs_again()
    {
        var options = Options with { DataDirectory = Path.Combine(_folder, "data") };
        var gate = (await ArchiveAndStopAsync(options)).Item1[0];

        NodeDisk.Recover(gate, incarnation: null);
        AssertRefused("before its start");
        using var metrics = new MetricsRegistry();
        var services = new NodeServices(metrics, TimeProvider.System, new LogLines());
        var alone = RunningNode.Start(gate, services, PeerListener.BindLasting(IPAddress.Loopback));
        await alone.CrashAsync();
        AssertRefused("without peers");

        void AssertRefused(string copy) => Assert.Contains(
            "has not fetched all its jobs yet",
            Assert.Throws<DataDirectoryException>(() => NodeBackup.Copy(gate, $"{_folder}/{copy}")).Message,
            StringComparison.Ordinal);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private static List<NodeSettings> Renamed(List<NodeSettings> gates) =>
        gates.ConvertAll(gate => gate with { Topology = gate.Topology with { ClusterId = "b" } });

    /// <summary>Gives the files that each step has missed.</summary>
    private (List<string> OfBackup, IReadOnlyList<string> OfRestore) Restore(List<NodeSettings> gates)
    {
        var copies = gates.ConvertAll(gate => Path.Combine(_folder, gate.Topology.ClusterId, gate.Id.Name));
        var faults = new List<string>();
        foreach (var (gate, copy) in gates.Zip(copies))
        {
            faults.AddRange(NodeBackup.Copy(gate, copy).Missing.Select(file => file.Name));
            Directory.Delete(gate.DataDirectory, recursive: true);
        }

        return (faults, [.. NodeBackup.Restore(gates, copies).Missing.Select(file => file.Name)]);
    }

    private static async Task<(List<NodeSettings>, JobStatus, string[])> ArchiveAndStopAsync(
        EmbeddedClusterOptions options)
    {
        await using var first = await TestCluster.StartAsync(options);
        var (job, files) = await ArchiveAsync(first);
        // The ledger lists a file only after it is on disk.
        var size = $" {new FileInfo(files[0]).Length}";
        await UntilAsync(() => first.Cluster.Metrics.Write().Split('\n').Count(line =>
            line.StartsWith("hyperscale_archive_bytes", StringComparison.Ordinal)
            && line.EndsWith(size, StringComparison.Ordinal)) == 3);
        var gates = first.Cluster.Topology.Gates.Select(id => new NodeSettings(
            id, NodeRole.Gate, "", null, null, Path.Combine(options.DataDirectory!, id.Name), 0,
            first.Cluster.Topology, first.Cluster.Addresses, options.Settings));
        return ([.. gates], job, files);
    }

    /// <summary>Runs the job. Its files are in the order of the gates of its group, the leader's
    /// first.</summary>
    private static async Task<(JobStatus, string[])> ArchiveAsync(TestCluster cluster)
    {
        var id = Assert.IsType<ClientResponse.Accepted>(await cluster.AskAsync(Submit)).Job;
        var job = await cluster.EndOf(id);
        await UntilAsync(() => Files().Length == 3);
        return (job, Files());

        string[] Files() =>
        [
            .. from gate in cluster.Cluster.Topology.ReplicasOfGroup(id.Group)
               from file in Directory.GetFiles(
                   Path.Combine(cluster.Cluster.DataDirectory, gate.Name), "*", SearchOption.AllDirectories)
               where FileId.OfArchive(Path.GetFileName(file)) is not null
               select file
        ];
    }

    private static async Task AnswersAsBeforeAsync(TestCluster cluster, JobStatus job)
    {
        for (var gate = 0; gate < 3; gate++)
        {
            Assert.Equal(BytesOf(job), BytesOf(await cluster.EndOf(job.Id, gate)));
            var list = await cluster.AskAsync(new ClientRequest.ListJobs(9, false), gate);
            Assert.Equal(job.Id, Assert.Single(Assert.IsType<ClientResponse.Jobs>(list).List).Id);
            var repeated = await cluster.AskAsync(Submit, gate);
            Assert.Equal(job.Id, Assert.IsType<ClientResponse.Accepted>(repeated).Job);
        }
    }

    private static byte[] BytesOf(JobStatus job)
    {
        var writer = new FieldWriter();
        // The verdict is stored a moment after the end.
        JobFields.Write(writer, job with { Verdict = null });
        return writer.ToArray();
    }

    private static bool IsWhole(string file) =>
        FileId.OfArchive(Path.GetFileName(file))!.Value.Matches(File.ReadAllBytes(file));

    // The file is read-only.
    private static void Replace(string file, byte[] content)
    {
        File.WriteAllBytes(file + ".new", content);
        File.Move(file + ".new", file, overwrite: true);
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromSeconds(60));
        while (!condition()) await Task.Delay(50, late.Token);
    }
}

using System.Diagnostics;
using System.Net;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Node.Hosting;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Benchmarks;

/// <summary>A gate with a million ended jobs and many live ones: its memory, a snapshot, and the start of a
/// real process with this data.</summary>
internal sealed class ArchiveBenchmark : IBenchmark
{
    private const int Ended = 1_000_000;
    private const int Live = 99_000;
    private const int TriesMax = 20;

    // Only the results of the newest jobs are in memory. The others are empty, which saves minutes.
    private const int WithLatencies = 50_000;

    public string Name => "archive";

    public string Summary => "memory and start of a gate with 1,000,000 ended jobs [--strict]";

    public int Run(string[] options)
    {
        var goals = new Goals(options);
        var directory = Directory.CreateTempSubdirectory("hyperscale-archive-").FullName;
        using var owned = new OwnedDirectory(directory);
        var file = Path.Combine(directory, "gate.json");
        var ports = FreePorts.Take(3);
        var settings = WriteSettings(file, ports);
        NodeDisk.Init([settings]);
        var oldest = Fill(settings, goals);
        using var metrics = new MetricsRegistry();
        var topology = settings.Topology;
        var manager = RunningNode.Start(
            new NodePlan(
                new StandInManager(topology.Datacenters[0].Managers[0], topology), NodeRole.Manager, "dc",
                topology, settings.Addresses, _ => new NoLog(), null, null),
            new NodeServices(metrics, TimeProvider.System, NullLogger.Instance),
            PeerListener.Bind(new IPEndPoint(IPAddress.Loopback, ports[2])));

        var clock = Stopwatch.StartNew();
        using var gate = owned.Own(
            ChildProcess.Start(GateCluster.Program, ["gate", "--config", file], "ready"));
        gate.Value.AwaitReady(TimeSpan.FromMinutes(2));
        var status = StatusAt(new Uri($"http://{settings.HttpListen}/v1/jobs/{oldest}"));
        Invariant.Holds(status.Contains("\"job-0\"", StringComparison.Ordinal));
        Console.WriteLine(
            $"from the start to the status of the oldest job: {clock.Elapsed.TotalSeconds:F1} s, "
            + $"{gate.Value.CpuTime.TotalSeconds:F1} s of CPU");
        goals.Speed("10 s", clock.Elapsed.TotalSeconds < 10);
        manager.CrashAsync().GetAwaiter().GetResult();
        return goals.ExitCode;
    }

    private static string StatusAt(Uri job)
    {
        using var http = new HttpClient(new HttpClientHandler { UseProxy = false });
        for (var tries = 1; ; tries++)
        {
            using var answer = http.GetAsync(job).Result;
            var text = answer.Content.ReadAsStringAsync().Result;
            if (answer.IsSuccessStatusCode || tries == TriesMax) return text;
            Console.WriteLine(text);
            Thread.Sleep(500);
        }
    }

    /// <summary>Returns the oldest job.</summary>
    private static JobId Fill(NodeSettings settings, Goals goals)
    {
        var empty = GC.GetTotalMemory(forceFullCollection: true);
        var files = Directory.CreateDirectory(Path.Combine(settings.DataDirectory, "files"));
        var result = SampleMessages.Large.Outcome;
        // The log of this gate has no snapshot before the end.
        var config = GateConfig.Default with { Archive = ArchiveConfig.Default, LogBytesMax = long.MaxValue };
        var gate = new VirtualGates(config, gates: 1)
        {
            FilesDirectory = files.FullName,
            Outcome = result with { Workflows = [] },
        };
        gate.Submit(1, Duration.Zero);
        var oldest = gate.Ledger.All.Single().Id;
        gate.Submit(Ended - WithLatencies - 1, Duration.FromMilliseconds(1));
        gate.Outcome = result with { Workflows = [result.Workflows[0]] };
        gate.Submit(WithLatencies, Duration.FromMilliseconds(1));
        var groups = Enumerable.Range(0, settings.Topology.LedgerGroups).ToList();
        Invariant.Holds(gate.Ledger.Count + groups.Sum(one => gate.Ledger.ArchiveOf(one)!.JobCount) == Ended);
        var bytes = (GC.GetTotalMemory(forceFullCollection: true) - empty) / Ended;
        Console.WriteLine(
            $"{Ended} ended jobs: {bytes} bytes of memory each; {files.GetFiles().Length} files with "
            + $"{files.GetFiles().Sum(one => one.Length) / 1e6:F0} MB");
        goals.Bound("256 bytes", bytes <= 256);

        gate.Outcome = null;
        gate.Submit(Live, Duration.FromMicroseconds(100));
        gate.TakeSnapshot();
        Console.WriteLine(
            $"with {Live} live jobs: a snapshot of {gate.Snapshot.Length / 1e6:F0} MB; longest step "
            + $"{gate.LongestMs:F1} ms, {gate.LongestWithoutGcMs:F1} ms without GC");
        var copies = new LedgerCopies();
        Invariant.Holds(copies.TryAdd(gate.Snapshot, []));
        using var store = WalStore.Open(
            settings.DataDirectory, NodeDisk.OwnerOf(settings), WalOptions.Default, _ => { }, _ => { },
            e => Environment.FailFast(e.Message));
        foreach (var record in copies.RecordsOf(groups))
            store.Append(new WalRecord(WalRecordKind.LogEntry, record));
        store.Flush();
        return oldest;
    }

    private static NodeSettings WriteSettings(string file, int[] ports)
    {
        File.WriteAllText(file, $$"""
            {
              "clusterId": "benchmark", "nodeId": "gate", "role": "gate", "dataDirectory": "data",
              "listen": "127.0.0.1:{{ports[0]}}", "httpListen": "127.0.0.1:{{ports[1]}}",
              "topology": {
                "gates": [ { "id": "gate", "address": "127.0.0.1:{{ports[0]}}" } ],
                "datacenters": [ { "name": "dc", "managers": [
                  { "id": "dc/manager", "address": "127.0.0.1:{{ports[2]}}" } ] } ]
              }
            }
            """);
        return NodeSettingsReader.Read(file);
    }
}

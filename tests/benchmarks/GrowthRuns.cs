using System.Diagnostics;
using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Node.Hosting;
using Hyperscale.Det.Tests.Core.Results.Measurement;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Runs one job on all workers of a real cluster, and prints what each role used.</summary>
internal sealed class GrowthRuns(string program, OwnedDirectory owned, Goals goals)
{
    private const int RateOfWorker = 20;
    private const int MillionWorkers = 200;
    private const int MillionSteps = 5;

    // With its load process.
    private const int WorkerMebibytes = 80;

    private int _runs;

    /// <summary>Every worker is a process, and sends real requests.</summary>
    public async Task OfProcessesAsync(int workers)
    {
        Console.WriteLine($"\nworker processes: {workers}, each with {RateOfWorker} requests/s");
        if (KernelAccount.AvailableMebibytes < workers * WorkerMebibytes)
        {
            goals.Bound($"{workers * WorkerMebibytes} MiB are free; use fewer --workers", isMet: false);
            return;
        }

        using var held = owned.Own(new WholeCluster(program, owned.Next(_runs++), datacenters: 1));
        var cluster = held.Value;
        cluster.Start();
        for (var i = 0; i < workers; i++) cluster.Launch(NodeRole.Worker, cluster.WorkerFile(i));
        await cluster.UntilKnownAsync(workers);
        var report = Measure(cluster, Job(cluster.Target, datacenters: 1, workers, RateOfWorker));
        var requests = (long)report["totals"]!["requests"]!;
        var served = await cluster.ServedAsync();
        foreach (var error in report["totals"]!["errorKinds"]!.AsArray())
            Console.WriteLine($"  {error!["count"]} times: {error["kind"]}");
        goals.Bound(
            $"the report has {requests} requests, the target {served}", requests > 0 && requests == served);
    }

    /// <summary>The workers run in this process, and report the numbers of 1,000,000 requests/s.</summary>
    public async Task OfMillionAsync(int datacenters)
    {
        var each = MillionWorkers / datacenters;
        Console.WriteLine($"\n{datacenters} x {each} workers, each reports {BusyWorker.Rate} requests/s");
        var stats = BusyWorker.Stats(MillionSteps);
        Console.WriteLine(
            $"  bytes of one worker: progress {BytesOf(ProgressPace.Thinned(stats, each))}, "
            + $"result {BytesOf(stats)}, "
            + $"without timeline and steps {BytesOf(stats.WithoutParts())}");
        var directory = owned.Next(_runs++);
        using var held = owned.Own(new WholeCluster(program, directory, datacenters));
        using var metrics = new MetricsRegistry();
        var services = new NodeServices(metrics, TimeProvider.System, NullLogger.Instance)
        {
            TemporaryDirectory = directory,
        };
        held.Value.Start();
        var workers = Enumerable.Range(0, MillionWorkers)
            .Select(i => NodePlan.Of(NodeSettingsReader.Read(held.Value.WorkerFile(i)), services))
            .Select(plan => plan with { Workloads = deliver => new ReplayedLoad(stats, deliver) })
            .Select(plan => RunningNode.Start(plan, services, listener: null)).ToList();
        await held.Value.UntilKnownAsync(MillionWorkers);
        Check(Measure(held.Value, Job(held.Value.Target, datacenters, each, BusyWorker.Rate)), stats);
        await Task.WhenAll(workers.Select(worker => worker.CrashAsync()));
    }

    private void Check(JsonNode report, AttemptStats ofWorker)
    {
        var totals = report["totals"]!;
        var p99 = (double)totals["p99Ms"]!;
        var measured = ofWorker.Latency.Quantile(990_000).Nanoseconds / 1e6;
        goals.Bound(
            $"all requests are counted ({totals["requests"]})",
            (long)totals["requests"]! == MillionWorkers * ofWorker.Requests);
        goals.Bound($"p99 is {measured:F1} ms ({p99:F1})", Math.Abs(p99 - measured) < 0.1);
        goals.Bound("the timeline has latencies", report["timeline"]?["intervals"]![0]!["p99Ms"] is not null);
    }

    private static JsonNode Measure(WholeCluster cluster, string job)
    {
        NodeRole[] roles = [NodeRole.Gate, NodeRole.Manager, NodeRole.Worker];
        var before = roles.SelectMany(cluster.Of).ToDictionary(node => node, node => node.CpuTime);
        var clock = Stopwatch.StartNew();
        var report = cluster.Run(job);
        var time = clock.Elapsed;
        Console.WriteLine(
            $"  {time.TotalSeconds:F1} s from submission to report; {report["totals"]!["dropped"]} requests "
            + $"dropped; {report["repeats"]!.AsArray().Count} parts repeated");
        Console.WriteLine($"  {"",-8}{"% of a core, mean",19}{"most",7}{"MiB, mean",12}{"most",7}");
        foreach (var role in roles.Where(role => cluster.Of(role).Any()))
        {
            var cpu = cluster.Of(role).Select(node => 100 * (node.CpuTime - before[node]) / time).ToList();
            var held = cluster.Of(role).Select(node => KernelAccount.MemoryMebibytes(node.Id)).ToList();
            Console.WriteLine(
                $"  {role,-8}{cpu.Average(),19:F1}{cpu.Max(),7:F1}{held.Average(),12:F0}{held.Max(),7:F0}");
        }

        return report;
    }

    private static int BytesOf(AttemptStats stats)
    {
        var writer = new FieldWriter();
        AttemptStats.Write(writer, stats);
        return writer.Length;
    }

    // All load processes start at once on one machine, so the timeouts are long.
    private static string Job(string url, int datacenters, int workers, int rateOfWorker) => $$"""
        { "name": "growth", "datacenters": { "count": {{datacenters}} }, "workflows": [
          { "name": "load", "kind": "http", "cores": 1, "workers": {{workers}},
            "duration": "30s", "timeout": "2m", "rate": {{workers * rateOfWorker}},
            "http": { "method": "GET", "url": "{{url}}", "timeout": "30s" } } ] }
        """;
}

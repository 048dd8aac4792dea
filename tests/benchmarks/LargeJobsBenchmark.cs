using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Benchmarks;

/// <summary>Three gate processes take 100 MB of large jobs, and so a snapshot: their memory, the slowest
/// answer, and whether leaders change.</summary>
internal sealed class LargeJobsBenchmark : IBenchmark
{
    private const int Jobs = 420;
    private const int BodyBytes = 240_000;

    public string Name => "large-jobs";

    public string Summary => "memory and leaders of three gates that take 420 jobs of 240 KB [--strict]";

    public int Run(string[] options)
    {
        var goals = new Goals(options);
        using var owned = new OwnedDirectory(Directory.CreateTempSubdirectory("hyperscale-large-").FullName);
        using var gates = owned.Own(GateCluster.Start(owned.Next(0)));
        MeasureAsync(gates.Value, goals).GetAwaiter().GetResult();
        return goals.ExitCode;
    }

    private static async Task MeasureAsync(GateCluster gates, Goals goals)
    {
        await using var client = NativeClient.Start(gates.Topology, gates.Addresses, gates.Services);
        var workflow = ((ClientRequest.SubmitJob)SampleMessages.Middle.Request).Spec.Workflows[0];
        // The gates choose their leaders.
        await Task.Delay(TimeSpan.FromSeconds(5));
        var (views, idle, slowest) = (await ViewsAsync(client), PeakMegabytes(), 0L);
        for (var job = 0; job < Jobs; job++)
        {
            var http = workflow.Http! with { Method = "POST", Body = $"{job}".PadRight(BodyBytes, 'x') };
            var spec = SubmittedJob.Spec() with { Workflows = [workflow with { Http = http }] };
            var clock = Stopwatch.StartNew();
            var answer = await client.AskAsync(
                new ClientRequest.SubmitJob(spec, SubmittedJob.KeyOf(job)), CancellationToken.None);
            if (answer is not ClientResponse.Accepted) Console.WriteLine($"job {job}: {answer}");
            slowest = Math.Max(slowest, clock.ElapsedMilliseconds);
        }

        // The snapshots end.
        await Task.Delay(TimeSpan.FromSeconds(5));
        var changes = await ViewsAsync(client) - views;
        Console.WriteLine(
            $"most memory of a gate: {PeakMegabytes()} MB, {idle} MB before; slowest answer {slowest} ms; "
            + $"{changes} changes of a leader");
        goals.Speed("no leader changes", changes == 0);
    }

    private static async Task<long> ViewsAsync(NativeClient client)
    {
        var answer = await client.AskAsync(new ClientRequest.GetCluster(false), CancellationToken.None);
        return ((ClientResponse.Cluster)answer).Gates.Max(gate => gate.Groups.Sum(replica => replica.View));
    }

    // The gates are the only children of this process.
    private static long PeakMegabytes() => File
        .ReadAllText($"/proc/self/task/{Environment.ProcessId}/children")
        .Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .Max(id =>
        {
            using var gate = Process.GetProcessById(int.Parse(id, CultureInfo.InvariantCulture));
            return gate.PeakWorkingSet64 / 1_000_000;
        });
}

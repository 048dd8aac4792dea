using System.Collections.Concurrent;
using System.Diagnostics;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Cli;

/// <summary>A worker that is stopped for longer than its lease, while what it started can run on.</summary>
public sealed class StoppedWorkerTests : IDisposable
{
    private readonly string _job = Path.GetTempFileName();
    private readonly ConcurrentQueue<(int Connection, long At)> _arrivals = new();

    public void Dispose() => File.Delete(_job);

    [Fact(Explicit = true)]
    public async Task The_load_of_a_stopped_worker_ends_before_another_worker_repeats_it()
    {
        using var target = new ScriptedTarget(request =>
        {
            _arrivals.Enqueue((request.Connection, Stopwatch.GetTimestamp()));
            return ScriptedResponse.Ok with { Delay = TimeSpan.FromMilliseconds(20) };
        });
        await File.WriteAllTextAsync(
            _job,
            $$"""
            { "name": "stopped", "workflows": [
              { "name": "browse", "kind": "http", "duration": "25s", "vus": 1,
                "http": { "url": "{{target.Url}}/" } } ] }
            """,
            TestContext.Current.CancellationToken);
        await using var cluster = await ProcessCluster.StartAsync();
        var id = (await CliCall.RunAsync("submit", _job, "--gate", cluster.Url)).Out.Trim();
        await WaitFor.TrueAsync(() => target.Requests.Count > 10);
        var worker = new[] { "worker-1", "worker-2" }.Single(
            name => cluster.Node(name).ErrorLines.Any(line => line.Contains($"attempt {id}/")));

        var paused = Stopwatch.GetTimestamp();
        cluster.Node(worker).Pause();
        await WaitFor.TrueAsync(() => target.Connections > 1 && _arrivals.Last().Connection > 1);
        await Task.Delay(3000, TestContext.Current.CancellationToken);
        cluster.Node(worker).Resume();

        var repeated = _arrivals.First(arrival => arrival.Connection > 1).At;
        var last = _arrivals.Last(arrival => arrival.Connection == 1).At;
        TestContext.Current.TestOutputHelper?.WriteLine(
            $"Once the worker stood still its load went on for {Seconds(paused, last)}. "
            + $"The next attempt began after {Seconds(paused, repeated)}.");
        var doubled = _arrivals.Where(arrival => arrival.Connection == 1 && arrival.At > repeated).ToList();
        Assert.True(
            doubled.Count == 0,
            $"{doubled.Count} requests came beside the next attempt, for {Seconds(repeated, last)}");
    }

    private static string Seconds(long from, long to) =>
        $"{Stopwatch.GetElapsedTime(from, to).TotalSeconds:0.0} s";
}

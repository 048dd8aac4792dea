using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Generator;
using Hyperscale.Det.Shell.Generator.Http;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Plans;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Tests.Shell.Generator;

/// <summary>Runs the load generator within the test's process.</summary>
internal static class Loads
{
    // What runs for the first time is compiled first, which takes longer than some tests do.
    private static readonly Lazy<Task> Warm = new(async () =>
    {
        var order = Order("http://127.0.0.1/", 1, vus: 1);
        await WarmUp.RunAsync(order);
        await WarmUp.RunAsync(order with
        {
            Scenario = """
                { "steps": [{ "webSocket": {
                  "url": "ws://127.0.0.1/", "send": "a", "await": { "json": "$" } } }] }
                """,
        });
    });

    public static HttpOrder Order(string url, int milliseconds, int? vus = null, int? rate = null) => new(
        "GET", url, [], null, [], 5_000_000_000, milliseconds * 1_000_000L, vus, null, rate * 1000L);

    /// <summary>Ends after a number of runs. In a short duration, a busy machine may send nothing.</summary>
    public static HttpOrder Counted(string url, int runs, int? vus = null, int? rate = null) =>
        Order(url, 25_000, vus, rate) with { Iterations = runs };

    public static Task WarmUpAsync() => Warm.Value;

    public static async Task<RunStats> RunAsync(HttpOrder order, CancellationToken stopping = default)
    {
        await WarmUpAsync();
        var ramp = new VuRamp(order.RampNanoseconds ?? 0, order.Vus ?? 0);
        Assert.True(HttpLoad.TryCreate(order, ramp, out var load, out var fault), fault);
        using (load)
        {
            await load.RunAsync(stopping).WaitAsync(TimeSpan.FromSeconds(30), CancellationToken.None);
            return load.Snapshot().Stats;
        }
    }

    /// <summary>Runs a plan on a single loop of fixed requests.</summary>
    public static async Task<RunStats> RunAsync(
        HttpOrder order, Func<LoadLoop, ILoadPlan> planOf, Func<Origin, TargetAddresses>? lookUp = null,
        TlsSettings? tls = null)
    {
        await WarmUpAsync();
        Assert.True(HttpTarget.TryCreate(order, out var target, out var fault), fault);
        LoadLoop? loop = null;
        using var origins = new Origins(tls ?? TlsSettings.Default, () => loop?.Queue.Wake(), lookUp);
        var recorder = new LoadRecorder(1, []);
        recorder.Begin(MonotonicClock.Nanoseconds);
        using (loop = new LoadLoop(
            origins, recorder[0], recorder.Ignored, (l, number) => new FixedUser(l, number, target)))
        {
            var plan = planOf(loop);
            await Task.Run(() => loop.Run(plan));
        }

        return recorder.Snapshot().Stats;
    }

    /// <summary>Each kind of error with its count.</summary>
    public static string Errors(RunStats stats) =>
        string.Join(", ", stats.ErrorKinds.Select(kind => $"{kind.Kind} {kind.Count}"));
}

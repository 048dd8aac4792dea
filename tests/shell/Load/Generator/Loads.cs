using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

/// <summary>Runs the load generator within the test's process.</summary>
internal static class Loads
{
    // What runs for the first time is compiled first, which takes longer than some tests do.
    private static readonly Lazy<Task> Warm = new(async () =>
    {
        var config = Config("http://127.0.0.1/", 1, vus: 1);
        await WarmUp.RunAsync(config);
        await WarmUp.RunAsync(config with
        {
            Scenario = """
                { "steps": [{ "webSocket": {
                  "url": "ws://127.0.0.1/", "send": "a", "await": { "json": "$" } } }] }
                """,
        });
    });

    public static TestConfig Config(string url, int milliseconds, int? vus = null, int? rate = null) =>
        new(url, milliseconds * 1_000_000L, vus, rate);

    /// <summary>Ends after a number of runs. In a short duration, a busy machine may send nothing.</summary>
    public static TestConfig Counted(string url, int runs, int? vus = null, int? rate = null) =>
        Config(url, 25_000, vus, rate) with { Iterations = runs };

    public static Task WarmUpAsync() => Warm.Value;

    public static async Task<AttemptStats> RunAsync(
        HttpLoadConfig config, CancellationToken stopping = default)
    {
        await WarmUpAsync();
        Assert.True(HttpLoad.TryCreate(config, new SystemHost(), out var load, out var fault), fault);
        using (load)
        {
            await load.RunAsync(stopping).WaitAsync(TimeSpan.FromSeconds(30), CancellationToken.None);
            return load.Snapshot().Stats;
        }
    }

    /// <summary>Runs a load of one loop turn by turn.</summary>
    /// <param name="onTurn">Is called on the loop's thread before each wait.</param>
    public static async Task<AttemptStats> RunAsync(
        HttpLoadConfig config, Action<HttpLoad> onTurn, ILoadHost? host = null, TlsSettings? tls = null)
    {
        await WarmUpAsync();
        var standIn = tls is null ? null : new StandIn(null, tls, at => new(at.Host, at.Port));
        Assert.True(
            HttpLoad.TryCreate(config, host ?? new SystemHost(), out var load, out var fault, null, standIn),
            fault);
        using (load)
        {
            var loop = Assert.Single(load.Threads.Groups);
            await Task.Run(() =>
            {
                load.Begin();
                while (loop.Prepare() is { } until)
                {
                    onTurn(load);
                    loop.Wait(until);
                }
            });
            return load.Snapshot().Stats;
        }
    }

    /// <summary>Keeps a loop from going on until something has happened.</summary>
    public static void HoldUntil(Func<bool> condition) =>
        Assert.True(SpinWait.SpinUntil(condition, TimeSpan.FromSeconds(20)));

    /// <summary>Each kind of error with its count.</summary>
    public static string Errors(AttemptStats stats) =>
        string.Join(", ", stats.ErrorKinds.Select(kind => $"{kind.Kind} {kind.Count}"));
}

using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

/// <summary>Lets one user go through a scenario once, however long that takes.</summary>
internal static class OneIteration
{
    public static async Task<AttemptStats> OfAsync(string scenario, string[]? allowed = null)
    {
        var config = Loads.Config("http://127.0.0.1/", 20_000, vus: 1) with
        {
            Scenario = scenario,
            AllowedTargets = allowed,
        };
        Assert.True(HttpLoad.TryCreate(config, new SystemHost(), out var load, out var why, _ => { }), why);
        using (load)
        {
            await load.RunAsync(CancellationToken.None).WaitAsync(TimeSpan.FromSeconds(30));
            return load.Snapshot().Stats;
        }
    }
}

using Hyperscale.Det.Shell.Cli.TestTarget;
using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class LoadThreadsTests
{
    [Fact]
    public async Task Loops_that_move_between_real_threads_lose_no_request_and_no_connection()
    {
        Assert.SkipWhen(Environment.ProcessorCount < 2, "needs two processors");
        var cancellation = TestContext.Current.CancellationToken;
        await using var target = await TargetServer.StartAsync(TargetOptions.Default, cancellation);
        var config = Loads.Config(target.Url, 2000, vus: 32);
        Assert.True(HttpLoad.TryCreate(config, new SystemHost(), out var load, out var fault), fault);
        using var disposed = load;
        var (samples, used) = (0, new HashSet<int>());

        load.Begin();
        var run = load.Threads.RunAsync(() =>
        {
            used.Add(load.Threads.Groups.Count(group => !group.IsEmpty));
            return new(Own: 1, Idle: samples++ % 6 == 0 ? 1 : 0, Others: 1, Busiest: 1);
        });
        while (!run.IsCompleted && load.Snapshot().Stats.Errors == 0) await Task.Yield();
        await run;

        var stats = load.Snapshot().Stats;
        Assert.Superset(new HashSet<int> { 1, 2 }, used);
        Assert.Equal(
            (target.Served, "", 32), (stats.Requests, Loads.Errors(stats), stats.Traffic!.Connections));
    }
}

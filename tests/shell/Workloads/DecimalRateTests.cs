using Hyperscale.Det.Shell.Cli.TestTarget;

namespace Hyperscale.Det.Tests.Shell.Workloads;

[Slow]
public sealed class DecimalRateTests
{
    [Theory]
    [InlineData(0.5, 1)]
    [InlineData(2.5, 3)]
    public async Task A_rate_with_decimals_starts_each_request_in_its_time(double rate, int requests)
    {
        await using var target = await TargetServer.StartAsync(
            TargetOptions.Default, TestContext.Current.CancellationToken);
        await using var attempts = new Attempts();
        // At 2.5 a second they start after 0, 400 and 800 ms.
        var exited = await attempts.RunAsync(Attempts.Http(target.Url, 1000, rate: (decimal)rate));

        // A machine that stands still at the end drops the last one.
        Assert.Equal(requests, exited.Stats.Requests + exited.Stats.Dropped);
        Assert.InRange(exited.Stats.Requests, 1, requests);
        Assert.Equal(exited.Stats.Requests, target.Served);
    }
}

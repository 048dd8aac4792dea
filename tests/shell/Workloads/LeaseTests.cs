using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Workloads;

/// <summary>A worker that stands still stops nothing: what it runs ends by itself.</summary>
[Slow]
public sealed class LeaseTests
{
    [Fact]
    public async Task A_load_ends_with_its_lease_and_reports_what_it_did()
    {
        using var target = new ScriptedTarget(
            _ => ScriptedResponse.Ok with { Delay = TimeSpan.FromMilliseconds(10) });
        await using var attempts = new Attempts();
        attempts.RenewLease(TimeSpan.FromMinutes(1));
        var attempt = attempts.Start(Attempts.Http(target.Url, 60_000, vus: 2));
        await Attempts.UntilAsync(() => target.Requests.Count > 2, "requests");

        attempts.RenewLease(TimeSpan.FromMilliseconds(300));
        var exited = await attempts.EndOf(attempt);

        Assert.Equal((true, 143, null), (exited.IsOutOfLease, exited.ExitCode, exited.Fault));
        Assert.Equal((target.Requests.Count, 0), (exited.Stats.Requests, exited.Stats.Errors));
    }

    [Fact]
    public async Task A_load_whose_lease_is_over_sends_nothing()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        await using var attempts = new Attempts();
        attempts.RenewLease(TimeSpan.Zero);

        var exited = await attempts.RunAsync(Attempts.Http(target.Url, 60_000, rate: 100));

        Assert.Equal((true, 0), (exited.IsOutOfLease, exited.Stats.Requests));
        Assert.Empty(target.Requests);
    }

    [Theory]
    [InlineData("exec sleep 30")]
    [InlineData("trap '' TERM; while true; do sleep 0.1; done")]
    public async Task A_command_ends_with_its_lease(string script)
    {
        await using var attempts = new Attempts();
        attempts.RenewLease(TimeSpan.FromMilliseconds(500));

        var exited = await attempts.RunAsync(Attempts.Shell(script));

        Assert.True(exited.IsOutOfLease);
        Assert.Null(exited.Fault);
    }

    [Fact]
    public async Task A_lease_that_is_renewed_in_time_ends_nothing()
    {
        await using var attempts = new Attempts();
        attempts.RenewLease(TimeSpan.FromSeconds(1));
        var attempt = attempts.Start(Attempts.Shell("sleep 1.5"));
        attempts.RenewLease(TimeSpan.FromMinutes(1));

        var exited = await attempts.EndOf(attempt);

        Assert.Equal((false, 0), (exited.IsOutOfLease, exited.ExitCode));
    }
}

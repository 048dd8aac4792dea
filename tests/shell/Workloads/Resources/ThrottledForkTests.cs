using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Workloads.Resources;

namespace Hyperscale.Det.Tests.Shell.Workloads.Resources;

/// <summary>Throttles that meet processes which nobody has looked at.</summary>
[NeedsNative]
public sealed class ThrottledForkTests
{
    private const int Rounds = 15;

    [Fact]
    public async Task What_was_started_between_a_look_and_a_throttle_runs_on_once_that_is_lifted()
    {
        var mark = $"{Random.Shared.Next(1, 1_000_000_000)}.{Random.Shared.Next(1, 1_000_000_000)}";
        await using var attempts = new Attempts(enforcer: new ProcEnforcer());
        var attempt = attempts.Start(Attempts.Shell(
            $"for i in 1 2 3; do (while :; do sh -c : {mark}; done) & done; wait"));
        await Attempts.UntilAsync(() => Attempts.Processes(mark).Count >= 4, "the loops");
        // Whatever they start from here on is in no list of members.
        Assert.Single(attempts.Sample());
        var group = GroupOf(Attempts.Processes(mark));

        for (var round = 0; round < Rounds; round++)
        {
            attempts.Throttle(attempt, new ThrottleOrder(CpuPercent: 10, RunPermille: 100));
            await Attempts.UntilAsync(() => AnyStopped(group), "the loops to be held");
            attempts.Throttle(attempt, null);
            await Attempts.UntilAsync(() => !AnyStopped(group), "all to run");
        }
    }

    private static bool AnyStopped(int group) =>
        ProcessScan.All().Entries.Any(each => each.Group == group && each.IsStopped);

    // Process ids wrap around, so the lowest one can be a child that has already ended.
    private static int GroupOf(List<int> processes)
    {
        foreach (var id in processes.Order())
            if (ProcessScan.Read(id, out var found) == ProcessLook.Found) return found.Group;
        throw new InvalidOperationException("no process of the workload is left");
    }
}

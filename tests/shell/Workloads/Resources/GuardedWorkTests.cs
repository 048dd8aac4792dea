using System.Text;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Cluster;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Workloads.Resources;
using Hyperscale.Det.Tests.Shell.Node.Cluster;

namespace Hyperscale.Det.Tests.Shell.Workloads.Resources;

/// <summary>Guards at work in a cluster, on real processes: quicker than by default, so that a test need not
/// wait for the default grace.</summary>
[Slow]
public sealed class GuardedWorkTests
{
    private const long Mib = 1024 * 1024;

    private static readonly ResourceConfig Quick = ResourceConfig.Default with
    {
        SampleInterval = Duration.FromMilliseconds(200),
        GracePeriod = Duration.FromSeconds(1),
    };

    private static readonly EmbeddedClusterOptions Guarded = TestCluster.Small with
    {
        Gates = 1,
        Datacenters = 1,
        Workers = 1,
        Settings = ReadSettings.Default with { Resources = Quick },
    };

    // A throttle has a grace to show that it holds, and a spike of a second to be over, on a busy machine,
    // too.
    private static readonly EmbeddedClusterOptions Patient = Guarded with
    {
        Settings = ReadSettings.Default with
        {
            Resources = Quick with { GracePeriod = Duration.FromSeconds(3) },
        },
    };

    [Fact]
    [NeedsNative]
    public async Task A_leak_is_warned_throttled_and_killed_with_all_that_broke_away_and_nothing_else_is()
    {
        var mark = Mark();
        await using var cluster = await TestCluster.StartAsync(Guarded);
        var job = await cluster.SubmitAsync(TestCluster.Job(
            1,
            Leak($"trap '' TERM; (setsid sleep {mark} &) ; ", mebibytes: 48),
            Attempts.Shell("sleep 4; echo undisturbed") with { Name = "neighbour" }));

        await cluster.Log.NextAsync("reached level kill of memory");
        var asked = Environment.TickCount64;
        var status = await cluster.EndOf(job);
        var lived = Environment.TickCount64 - asked;

        var results = status.Slots[0].Outcome!.Workflows;
        var kill = results[0].Outcome.Kill!;
        Assert.Equal(AttemptState.KilledByGuard, results[0].Outcome.State);
        Assert.Equal(
            [GuardLevel.Warn, GuardLevel.Throttle, GuardLevel.Kill], kill.Moves.Select(move => move.To));
        Assert.Equal(48 * Mib, kill.KillAt);
        // The grace is five intervals long, and three samples more are allowed; those that are left out on a
        // busy machine count for nothing.
        var (samples, ageMs) = FirstOver(kill);
        Assert.InRange(samples, 6, 9);
        Assert.InRange(ageMs, 1000, 10_000);
        Assert.True(kill.ProcessesKilled >= 4, $"{kill.ProcessesKilled} processes");
        // Nothing of it takes a SIGTERM, and it has five seconds to.
        Assert.True(kill.WasForced);
        Assert.InRange(lived, 4500, 12_000);
        Assert.Equal(0, Attempts.Living(mark));
        Assert.Equal(AttemptState.Completed, results[1].Outcome.State);
        await cluster.Log.NextAsync("ResourceKill");
        var counted = cluster.Cluster.Metrics.Write();
        Assert.Matches("resource_guard_kills_total{node=\"[^\"]*\",violation=\"memory\"} 1\n", counted);
        Assert.Matches(
            "resource_guard_level_changes_total{dimension=\"memory\",level=\"kill\",node=\"[^\"]*\"} 1\n",
            counted);
    }

    [Fact(Explicit = true)]
    [NeedsNative]
    public async Task A_leak_between_two_samples_ends_as_a_kill_by_the_guard_and_is_tried_again_if_wanted()
    {
        var enforcer = Enforcers.Probe().First(enforcer => enforcer.Fault is null);
        Assert.SkipWhen(enforcer.Name == "proc", "no control groups are ours");
        await using var cluster = await TestCluster.StartAsync(
            Guarded with { Settings = ReadSettings.Default });
        // The kernel may leave the command itself, which the guard then ends.
        var leak = Within(
            128, "head -c 500000000 /dev/zero | tail -c 499999999 | wc -c; sleep 20; echo survived");
        var once = leak with { Name = "once" };
        var twice = leak with { Name = "twice", Budget = leak.Budget! with { RetryKilled = true } };
        var job = await cluster.SubmitAsync(TestCluster.Job(1, once, twice) with { RetryBudget = 1 });

        var results = (await cluster.EndOf(job)).Slots[0].Outcome!.Workflows;

        Assert.Equal([1, 2], results.Select(result => result.Attempts));
        foreach (var outcome in results.Select(result => result.Outcome))
        {
            Assert.Equal(AttemptState.KilledByGuard, outcome.State);
            Assert.Contains("memory of 168.0 MiB against a budget of 128.0 MiB; ", outcome.Reason);
            Assert.Equal((128 * Mib, 168 * Mib), (outcome.Kill!.KillAt, outcome.Kill.Samples[^1].Raw));
            Assert.DoesNotContain("survived", Encoding.UTF8.GetString(outcome.Output.Span));
        }
    }

    [Fact(Explicit = true)]
    public async Task A_spike_shorter_than_the_grace_kills_nothing()
    {
        var mark = Mark();
        await using var cluster = await TestCluster.StartAsync(Patient);
        var job = await cluster.SubmitAsync(TestCluster.Job(
            1,
            Within(
                42,
                "sleep 0.5; head -c 50000001 /dev/zero "
                + $"| tail -s {mark} -c 50000000 | (sleep 1; wc -c); sleep 2; echo alive")));

        var end = cluster.EndOf(job);
        var over = 0;
        // As often as the guard looks, and by the same numbers.
        for (; !end.IsCompleted; await Task.Delay(200, TestContext.Current.CancellationToken))
            if (Attempts.Processes(mark).Any(id => ProcessScan.MemoryOf(id).Total > 42 * Mib)) over++;
        Assert.True(over >= 2, $"{over} looks over the budget");
        Assert.Equal(JobState.Completed, (await end).State);
    }

    [Fact(Explicit = true)]
    [NeedsNative]
    public async Task A_processor_hog_is_held_near_its_budget_and_completes()
    {
        await using var cluster = await TestCluster.StartAsync(Patient);
        var job = await cluster.SubmitAsync(TestCluster.Job(
            1,
            Attempts.Shell(
                "for i in 1 2 3 4; do sh -c 'while :; do :; done' & done; sleep 12; echo done") with
            {
                Budget = new ResourceBudget(15, null, null),
                Duration = Duration.FromSeconds(20),
            }));

        var status = await cluster.EndOf(job);

        Assert.True(status.State == JobState.Completed, status.Reason);
        await cluster.Log.NextAsync("is throttled to");
    }

    /// <summary>The last samples that were all over the budget, and how long before the kill the first of
    /// them was, in milliseconds.</summary>
    private static (int Samples, long AgeMs) FirstOver(ResourceKill kill)
    {
        var first = kill.Samples.Count - 1;
        while (first > 0 && kill.Samples[first - 1].Raw >= kill.KillAt) first--;
        return (kill.Samples.Count - first, kill.Samples[first].AgeMs);
    }

    private static string Mark() => $"{71 + Random.Shared.Next(20)}.{Random.Shared.Next(1, 1_000_000_000)}";

    // Grows to 70 MB in steps of 4 and stays there, below the kernel's limit. In another locale, gawk would
    // also keep a wide copy of the text.
    private static WorkflowSpec Leak(string before, int mebibytes) => Within(
        mebibytes,
        before + "LC_ALL=C exec awk 'BEGIN{s=\"x\"; while(length(s)<4000000) s=s s; "
            + "for(i=0;i<15;i++){a[i]=s i; system(\"sleep 0.1\")}; system(\"sleep 20\")}'");

    private static WorkflowSpec Within(int mebibytes, string script) => Attempts.Shell(script) with
    {
        Budget = new ResourceBudget(100, mebibytes * Mib, 1000),
        Duration = Duration.FromSeconds(30),
    };
}

using System.Globalization;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Workloads.Resources;

namespace Hyperscale.Det.Tests.Shell.Workloads.Resources;

/// <summary>Processes that start their successor in a session of its own and are gone before they are
/// found. The storm ends by itself after some seconds.</summary>
[NeedsNative]
[Slow]
public sealed class StormTests : IDisposable
{
    private const int Lines = 4;
    private const int StepsMax = 6000;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("storm-");

    private string Script => Path.Combine(_directory.FullName, "storm.sh");

    private string Log => Path.Combine(_directory.FullName, "steps");

    public StormTests()
    {
        File.WriteAllText(Log, "");
        File.WriteAllText(
            Script,
            $"[ $1 -gt 0 ] || exit 0\necho $$ >> {Log}\nsetsid sh \"$0\" $(($1-1)) $2 &\nexit 0\n");
    }

    public static TheoryData<string> Usable => EnforcerTests.Usable;

    [Theory]
    [MemberData(nameof(Usable))]
    public async Task A_storm_of_sessions_is_over_once_its_supervisor_was_told_to_kill(string name)
    {
        var mark = Mark();
        await using var attempts = new Attempts(enforcer: EnforcerTests.Make(name));
        var attempt = attempts.Start(Attempts.Shell($"{Storm(mark)}; exec sleep {mark}"));
        await Attempts.UntilAsync(() => Steps() > Lines * 10, "the storm");

        attempts.Stop(attempt, WorkloadSignal.Kill);
        await attempts.EndOf(attempt);

        await NothingLivesAsync(mark);
    }

    [Theory]
    [MemberData(nameof(Usable))]
    public async Task A_storm_that_outlives_its_supervisor_ends_with_the_attempt(string name)
    {
        var mark = Mark();
        await using var attempts = new Attempts(enforcer: EnforcerTests.Make(name));
        var attempt = attempts.Start(Attempts.Shell(StormWithoutSupervisor(mark)));

        await attempts.EndOf(attempt);
        Assert.True(Steps() > 0);

        await NothingLivesAsync(mark);
        var steps = File.ReadLines(Log)
            .Select(line => int.Parse(line, CultureInfo.InvariantCulture)).ToHashSet();
        await Attempts.UntilAsync(
            () => !ProcessScan.All().Entries.Any(each => steps.Contains(each.Id) && IsOwnZombie(each)),
            "everything to be reaped");
    }

    [Fact]
    public async Task A_storm_ends_while_another_thread_reaps_its_zombies()
    {
        var mark = Mark();
        var enforcer = EnforcerTests.Make("proc");
        await using var attempts = new Attempts(enforcer: enforcer);
        var end = attempts.EndOf(attempts.Start(Attempts.Shell(StormWithoutSupervisor(mark))));
        await Attempts.UntilAsync(() => Steps() > 0, "the storm");

        while (!end.IsCompleted) enforcer.Refresh();
        await end;

        await NothingLivesAsync(mark);
    }

    [Fact]
    public async Task A_storm_ends_although_a_look_at_all_processes_takes_longer_than_its_steps_live()
    {
        var mark = Mark();
        await using var attempts = new Attempts(enforcer: new SlowLooks());

        var exited = await attempts.RunAsync(Attempts.Shell(StormWithoutSupervisor(mark)));

        Assert.DoesNotContain("could not be killed", exited.Fault);
        await NothingLivesAsync(mark);
    }

    private string StormWithoutSupervisor(string mark) =>
        $"{Storm(mark)}; until [ $(wc -l < {Log}) -gt {Lines * 10} ]; do sleep 0.1; done; kill -9 $PPID";

    private static bool IsOwnZombie(ProcessStat process) =>
        process.IsZombie && process.Parent == Environment.ProcessId;

    public void Dispose() => _directory.Delete(recursive: true);

    private string Storm(string mark) =>
        $"for i in {string.Join(' ', Enumerable.Range(1, Lines))}; do sh {Script} {StepsMax} {mark} & done";

    // A step of a storm is easily overlooked among the processes, but not what it writes.
    private async Task NothingLivesAsync(string mark)
    {
        var steps = Steps();
        Assert.True(steps < Lines * StepsMax, "it ended by itself");
        await Task.Delay(500, TestContext.Current.CancellationToken);
        Assert.Equal(steps, Steps());
        Assert.Empty(Attempts.Processes(mark));
    }

    private int Steps() => File.ReadLines(Log).Count();

    private static string Mark() => $"{71 + Random.Shared.Next(20)}.{Random.Shared.Next(1, 1_000_000_000)}";

    /// <summary>The enforcer of a worker that gets little of the processor.</summary>
    private sealed class SlowLooks : IResourceEnforcer
    {
        private readonly ProcEnforcer _inner = new();

        public string Name => _inner.Name;

        public IHeldTree Hold(int root, bool holdsRoot, long? memoryLimit = null) =>
            new SlowTree(root, (ProcTree)_inner.Hold(root, holdsRoot));

        public void Refresh() => _inner.Refresh();

        public void Dispose() => _inner.Dispose();
    }

    private sealed class SlowTree(int root, ProcTree inner) : IHeldTree
    {
        private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(150);

        public TreeReading? Read(Instant at) => inner.Read(at);

        public void Throttle(ThrottleOrder? order) => inner.Throttle(order);

        public int Kill() => ProcessTree.KillAndReap(root, all =>
        {
            if (!all.IsPartial) Thread.Sleep(Look);
            return inner.Find(all);
        });

        public TreeEnd? ReadEnd() => inner.ReadEnd();

        public void Dispose() => inner.Dispose();
    }
}

using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Shell.Load.Generator.Loop;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Load.Generator;

/// <summary>Runs a load, and reports its numbers while it runs.</summary>
internal sealed class LoadReports(HttpLoad load, BeforeAfterIteration? once, Action<WorkloadReport> report)
{
    // What a shell reports of a process that SIGTERM ended.
    private const int Terminated = 143;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);

    /// <summary>No report follows its end, so the caller can send the last one.</summary>
    public async Task RunAsync(WorkloadLease lease, RampHold hold, CancellationToken stopping)
    {
        var run = load.RunAsync(stopping, lease, hold);
        var reports = new Thread(() => Follow(run)) { Name = "reports" };
        reports.Start();
        await run;
        reports.Join();
    }

    /// <summary>Reports the numbers so far.</summary>
    public void Report() => report(new WorkloadReport(NumbersOf(load.Snapshot()), null, null));

    /// <summary>The report of a load that has ended.</summary>
    public WorkloadReport Last(bool isStopped, bool isOutOfLease)
    {
        var last = load.Snapshot(isLast: true);
        var isCutOff = isStopped || isOutOfLease;
        var fault = isCutOff ? null : load.Fault;
        var exitCode = isCutOff ? Terminated : fault is null ? 0 : UserSession.NoSessionExitCode;
        var ending = new WorkloadReport(NumbersOf(last), exitCode, fault) { IsOutOfLease = isOutOfLease };
        return once?.Conclude(ending, last.Stats) ?? ending;
    }

    private WorkloadNumbers NumbersOf(MeasuredLoad measured) =>
        WorkloadNumbers.Of(once?.Masked(measured) ?? measured);

    // To add up all numbers takes some milliseconds, in which requests must leave on time.
    private void Follow(Task run)
    {
        Os.Process.GiveWay();
        while (Task.WaitAny([run], Interval) < 0) Report();
    }
}

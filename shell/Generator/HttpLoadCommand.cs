using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Plans;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.Generator;

/// <summary>The hidden command that is an http workload's process.</summary>
internal static class HttpLoadCommand
{
    // What a shell reports of a process that SIGTERM ended.
    private const int Terminated = 143;

    public static async Task<int> RunAsync()
    {
        Os.Process.DieWithParent();
        using var control = new WorkloadControl();
        var order = control.ReadOrder(WorkloadJson.Default.HttpOrder);
        using var stopping = new CancellationTokenSource();
        var ramp = new VuRamp(order.RampNanoseconds ?? 0, order.Vus ?? 0, order.Curve);
        control.Listen(command => Obey(command, stopping, ramp));
        var once = OnceRun.Of(order);
        if (!HttpLoad.TryCreate(order, ramp, out var load, out var fault, once is null ? null : once.Take))
        {
            control.Report(new WorkloadReport(null, null, fault));
            return 1;
        }

        await WarmUp.RunAsync(order);
        using (load)
        {
            var reports = new LoadReports(load, once, control.Report);
            await reports.RunAsync(control.Lease, stopping.Token);
            var isOutOfLease = control.Lease.WasOver;
            var isCutOff = isOutOfLease || stopping.IsCancellationRequested;
            fault = isCutOff ? null : load.Fault;
            var exitCode = isCutOff ? Terminated : fault is null ? 0 : UserSession.NoSessionExitCode;
            var last = load.Snapshot(isLast: true);
            var report = new WorkloadReport(reports.NumbersOf(last), exitCode, fault)
            {
                IsOutOfLease = isOutOfLease,
            };
            control.Report(once?.Conclude(report, last.Stats) ?? report);
        }

        return 0;
    }

    private static void Obey(byte command, CancellationTokenSource stopping, VuRamp ramp)
    {
        switch (command)
        {
            case WorkloadControl.Terminate:
                stopping.Cancel();
                break;
            case WorkloadControl.HoldRamp:
                ramp.Hold(MonotonicClock.Nanoseconds);
                break;
            case WorkloadControl.ResumeRamp:
                ramp.Resume(MonotonicClock.Nanoseconds);
                break;
            // The kernel's end is the only one that no busy thread pool can delay.
            default:
                Os.Process.Kill();
                break;
        }
    }
}

using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Plans;
using Hyperscale.Det.Shell.Linux;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.Generator;

/// <summary>The hidden command that is an http workload's process.</summary>
internal static class HttpLoadCommand
{
    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(500);

    public static async Task<int> RunAsync()
    {
        NativeProcess.DieWithParent();
        using var control = new WorkloadControl();
        var order = control.ReadOrder(WorkloadJson.Default.HttpOrder);
        using var stopping = new CancellationTokenSource();
        var ramp = new VuRamp(order.RampNanoseconds ?? 0, order.Vus ?? 0, order.Curve);
        control.Listen(command => Obey(command, stopping, ramp));
        if (!HttpLoad.TryCreate(order, ramp, out var load, out var fault))
        {
            control.Report(new WorkloadReport(null, null, fault));
            return 1;
        }

        await WarmUp.RunAsync(order);
        using (load)
        {
            var run = load.RunAsync(stopping.Token, control.Lease);
            var reports = new Thread(() => Report(load, run, control)) { Name = "reports" };
            reports.Start();
            await run;
            // The last report has the final numbers.
            reports.Join();
            var isOutOfLease = control.Lease.WasOver;
            var isCutOff = isOutOfLease || stopping.IsCancellationRequested;
            var exitCode = isCutOff ? 128 + NativeProcess.SignalTerminate : 0;
            control.Report(new WorkloadReport(WorkloadNumbers.Of(load.Snapshot()), exitCode, null)
            {
                IsOutOfLease = isOutOfLease,
            });
        }

        return 0;
    }

    // To add up all numbers takes some milliseconds, in which requests must leave on time.
    private static void Report(HttpLoad load, Task run, WorkloadControl control)
    {
        NativeProcess.GiveWay();
        while (Task.WaitAny([run], ReportInterval) < 0)
            control.Report(new WorkloadReport(WorkloadNumbers.Of(load.Snapshot()), null, null));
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
                NativeProcess.Signal(Environment.ProcessId, NativeProcess.SignalKill);
                break;
        }
    }
}

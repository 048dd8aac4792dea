using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Loop;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Load.Generator;

/// <summary>The hidden command that is an http workload's process.</summary>
public static class HttpLoadCommand
{
    public static async Task<int> RunAsync()
    {
        Os.Process.DieWithParent();
        using var control = new WorkloadControl();
        var config = control.ReadOrder(WorkloadJson.Default.HttpLoadConfig);
        // What follows depends on the job, so it is no delay of the worker.
        control.Report(new WorkloadReport(null, null, null) { HasStarted = true });
        using var stopping = new CancellationTokenSource();
        var hold = new RampHold();
        control.Listen(command => Obey(command, stopping, hold));
        var once = BeforeAfterIteration.Of(config);
        Action<SeenRequest>? onEach = once is null ? null : once.Take;
        if (!HttpLoad.TryCreate(config, new SystemHost(), out var load, out var fault, onEach))
        {
            control.Report(new WorkloadReport(null, null, fault));
            return 1;
        }

        await WarmUp.RunAsync(config);
        using (load)
        {
            var reports = new LoadReports(load, once, control.Report);
            using (RequestLogWriter.Start(config, load))
                await reports.RunAsync(control.Lease, hold, stopping.Token);
            control.Report(reports.Last(stopping.IsCancellationRequested, control.Lease.WasOver));
        }

        return 0;
    }

    private static void Obey(byte command, CancellationTokenSource stopping, RampHold hold)
    {
        switch (command)
        {
            case WorkloadControl.Terminate:
                stopping.Cancel();
                break;
            case WorkloadControl.HoldRamp or WorkloadControl.ResumeRamp:
                hold.IsOn = command == WorkloadControl.HoldRamp;
                break;
            // The kernel's end is the only one that no busy thread pool can delay.
            default:
                Os.Process.Kill();
                break;
        }
    }
}

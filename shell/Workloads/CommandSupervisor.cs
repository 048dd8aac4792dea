using Hyperscale.Det.Shell.Disk;
using Hyperscale.Det.Shell.LoadTools;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads;

/// <summary>The hidden command below which an exec workload runs: it adopts everything that the command
/// leaves behind and ends only when all of it has.</summary>
internal static class CommandSupervisor
{
    private const int LeaseLookMilliseconds = 100;

    // As long as a worker gives it.
    private const int StopGraceMilliseconds = 500;

    public static int Run()
    {
        using var control = new WorkloadControl();
        var order = control.ReadOrder(WorkloadJson.Default.CommandOrder);
        NativeProcess.AdoptOrphans();
        // A polite signal to this process must not leave the command behind.
        AppDomain.CurrentDomain.ProcessExit += (_, _) => KillAll();
        if (order.Directory is { } directory) Environment.CurrentDirectory = directory;
        // The pipe for the results must belong to this user, too.
        if (order.User is { } user) NativeUsers.Become(user);
        using var results = CommandResults.Of(order, control.Report);
        var command = Spawn.Start(
            order.Command, order.Environment, results.Descriptors, NativeProcess.SetGroup, out var error);
        results.Begin();
        if (command == 0)
        {
            var fault = results.StartFault(error) ?? WorkloadOrders.StartFault(order.Command[0], error);
            control.Report(new WorkloadReport(null, null, fault));
            return 1;
        }

        control.Listen(order => OnOrder(order, results));
        new Thread(() => EndWith(control.Lease, results)) { IsBackground = true, Name = "lease" }.Start();
        // Only this thread reaps. Once nobody is left to wait for, the whole tree is gone.
        int reaped, commandExit = 0;
        var isOutOfLease = false;
        while ((reaped = NativeProcess.Reap(-1, out var exitCode)) != 0)
        {
            if (reaped != command) continue;
            (commandExit, isOutOfLease) = (exitCode, control.Lease.WasOver);
            KillAllSoon();
        }

        control.Report(results.End(commandExit) with { IsOutOfLease = isOutOfLease });
        if (order is { User: not null, Directory: { } work }) JobFileDirectory.Empty(work);
        return 0;
    }

    private static void OnOrder(byte order, CommandResults results)
    {
        results.Interrupt();
        if (order == WorkloadControl.Terminate) Terminate();
        else KillAllSoon();
    }

    // The worker would stop the command, but it may stand still itself.
    private static void EndWith(WorkloadLease lease, CommandResults results)
    {
        while (!lease.IsOver) Thread.Sleep(LeaseLookMilliseconds);
        results.Interrupt();
        Terminate();
        Thread.Sleep(StopGraceMilliseconds);
        KillForGood();
    }

    private static void KillAllSoon() =>
        new Thread(KillForGood) { IsBackground = true, Name = "kill what is left" }.Start();

    private static void Terminate()
    {
        try
        {
            ProcessTree.Signal(Environment.ProcessId, NativeProcess.SignalTerminate);
        }
        // Who cannot be asked to end is killed for it later.
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
        }
    }

    // A process may start another one while we look, and that one is found in the next round. It goes on
    // until this process ends, as it does once it has nobody to wait for: a look that finds nobody is no
    // proof.
    private static void KillForGood()
    {
        while (true)
        {
            var found = ProcessTree.Kill(Environment.ProcessId);
            Thread.Sleep(found > 0 ? 1 : 10);
        }
    }

    private static void KillAll()
    {
        while (ProcessTree.Kill(Environment.ProcessId) > 0) Thread.Sleep(1);
    }
}

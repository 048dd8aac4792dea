using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Shell.Workloads.LoadTools;

namespace Hyperscale.Det.Shell.Workloads;

/// <summary>The hidden command below which an exec workload runs: it kills what the command leaves behind,
/// and ends only when all of it has.</summary>
internal sealed class CommandSupervisor(WorkloadControl control, ICommandTree tree, CommandResults results)
{
    private const int LeaseLookMilliseconds = 100;

    // As long as a worker gives it.
    private const int StopGraceMilliseconds = 500;

    public static int Run()
    {
        using var control = new WorkloadControl();
        var order = control.ReadOrder(WorkloadJson.Default.CommandConfig);
        using var tree = Os.Children.NewCommandTree();
        // A polite signal to this process must not leave the command behind.
        AppDomain.CurrentDomain.ProcessExit += (_, _) => KillAll(tree);
        if (order.Directory is { } directory) Environment.CurrentDirectory = directory;
        // The pipe for the results must belong to this user, too.
        if (order.User is { } user) Os.Process.Become(user);
        using var results = CommandResults.Of(order, control.Report);
        try
        {
            var command = tree.Start(order.Command, order.Environment, results.Tool);
            control.Report(
                new WorkloadReport(null, null, null) { HasStarted = true, CommandId = command.IdForWorker });
            results.Begin(command);
        }
        catch (ProgramStartException e)
        {
            control.Report(new WorkloadReport(null, null, results.StartFault(e)));
            return 1;
        }

        control.Report(new CommandSupervisor(control, tree, results).Supervise());
        if (order is { User: not null, Directory: { } work }) JobFileDirectory.Empty(work);
        return 0;
    }

    private WorkloadReport Supervise()
    {
        control.Listen(OnOrder);
        new Thread(EndWithLease) { IsBackground = true, Name = "lease" }.Start();
        var (exitCode, isOutOfLease) = (0, false);
        var isEmpty = tree.AwaitEnd(code =>
        {
            (exitCode, isOutOfLease) = (code, control.Lease.WasOver);
            KillAllSoon();
        });
        return results.End(exitCode) with { IsOutOfLease = isOutOfLease, HasLostProcess = !isEmpty };
    }

    private void OnOrder(byte order)
    {
        results.Interrupt();
        if (order == WorkloadControl.Terminate) tree.Terminate();
        else KillAllSoon();
    }

    // The worker would stop the command, but it may stand still itself.
    private void EndWithLease()
    {
        while (!control.Lease.IsOver) Thread.Sleep(LeaseLookMilliseconds);
        results.Interrupt();
        tree.Terminate();
        Thread.Sleep(StopGraceMilliseconds);
        KillForGood();
    }

    private void KillAllSoon() =>
        new Thread(KillForGood) { IsBackground = true, Name = "kill what is left" }.Start();

    // A process may start another one while we look, and that one is found in the next round. It goes on
    // until this process ends, as it does once it has nobody to wait for: a look that finds nobody is no
    // proof.
    private void KillForGood()
    {
        while (true) Thread.Sleep(tree.Kill() > 0 ? 1 : 10);
    }

    private static void KillAll(ICommandTree tree)
    {
        while (tree.Kill() > 0) Thread.Sleep(1);
    }
}

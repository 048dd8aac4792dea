using System.CommandLine;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class CancelCommand
{
    public static Command Create(CliContext context)
    {
        var id = SharedOptions.JobId();
        id.Arity = ArgumentArity.ZeroOrOne;
        var many = new MassCancelOptions();
        var gates = SharedOptions.Gates();
        var command = new DescribedCommand("cancel", "Cancel one job, or many", """
            Returns when the load has stopped. If a datacenter does not confirm that within 10 s, the command
            names it, and the exit code is 5. The cancellation stays stored, also after Ctrl-C.
            Cancelling a job that has already ended changes nothing and is not an error. A job's after steps
            still run. If they have found no worker for 2 s, cancel ends them too.
            --all, --target and --owner cancel the waiting jobs first. If no token and no job has the name
            given with --owner, the exit code is 2.

            Examples:
              hyperscale cancel 012-0000000042
              hyperscale cancel --all
              hyperscale cancel --target shop.example
            """)
        {
            id, gates,
        };
        foreach (var option in many.All) command.Add(option);
        command.Validators.Add(result =>
        {
            var hasId = result.GetResult(id) is { Tokens.Count: > 0 };
            if (hasId == many.IsGiven(result))
                result.AddError("give either a job's ID, or --all, --target or --owner");
        });
        command.SetAction((parsed, _) => Interrupts.RunChangeAsync(async cancellation =>
        {
            using var client = parsed.Client(gates, context);
            await (many.IsGiven(parsed.CommandResult)
                ? many.RunAsync(parsed, client, context, cancellation)
                : CancelAsync(parsed.GetValue(id), client, context, cancellation));
        }, context));
        return command;
    }

    private static async Task CancelAsync(
        JobId job, GateClient client, CliContext context, CancellationToken cancellation)
    {
        await client.FindReadyGateAsync(cancellation);
        var status = await client.CancelAsync(job, cancellation);
        if (status.State is JobState.Cancelling or JobState.Cancelled)
            ResultView.DrawEnd(status, context);
        else if (status.IsTerminal)
            context.Out.WriteLine($"job {status.Id} had already ended: {Figures.Word(status.State)}");
        else
            context.Out.WriteLine($"the load of job {status.Id} had already ended");
        var wasStopping = status.State == JobState.Cancelling;
        status = await new CancelledLoad(client, context.Time).WaitForStopAsync(status, cancellation);
        if (wasStopping) context.Out.WriteLine("its load has stopped");
        if (AfterOf(status) is { } after) context.Out.WriteLine(Figures.Clean(after));
    }

    private static string? AfterOf(StatusJson status) => status.After switch
    {
        { State: BeforeAfterState.Running } => "its after steps run; the job ends with them",
        { State: BeforeAfterState.Waiting, Reason: "" } => "its after steps have not started yet",
        { State: BeforeAfterState.Waiting } after =>
            $"its after steps still wait ({after.Reason}); without any worker, cancel ends them",
        { State: BeforeAfterState.Failed } after => $"its after steps did not complete: {after.Reason}",
        { State: BeforeAfterState.Skipped } after => $"its after steps did not run: {after.Reason}",
        _ => null,
    };
}

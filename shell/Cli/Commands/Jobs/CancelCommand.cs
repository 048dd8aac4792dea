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
    private static readonly TimeSpan StopWithin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(100);

    public static Command Create(CliContext context)
    {
        var id = SharedOptions.JobId();
        id.Arity = ArgumentArity.ZeroOrOne;
        var many = new MassCancelOptions();
        var gates = SharedOptions.Gates();
        var command = new DescribedCommand("cancel", "Cancel one job, or many", """
            Has the cluster store the cancellation, and waits up to 3 s until the datacenters have stopped
            the job. If one has not, a warning says until when load may run there; the exit code is still 0.
            Cancelling a job that has already ended changes nothing and is not an error. A job's after steps
            still run. If they have found no worker for 2 s, cancel ends them too.
            --all, --target and --owner cancel the waiting jobs first, and return when the load has stopped.
            If that is not sure, they name what they could not reach, and the exit code is 5.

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
        status = await AwaitStopAsync(client, status, context, cancellation);
        foreach (var slot in status.Slots.Where(slot => slot.LoadUntil is not null))
            context.Error.WriteLine(Figures.Clean($"warning: {slot.Silence(status.State)}"));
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

    /// <summary>The newest status that a gate gave before the load had stopped and no after steps waited, or
    /// the time was over.</summary>
    private static async Task<StatusJson> AwaitStopAsync(
        GateClient client, StatusJson status, CliContext context, CancellationToken cancellation)
    {
        using var patience = new CancellationTokenSource(StopWithin, context.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellation, patience.Token);
        try
        {
            while (status.Slots.Any(slot => slot is { LoadUntil: not null, SilentSeconds: null })
                || status.After?.State == BeforeAfterState.Waiting)
            {
                await Task.Delay(AskInterval, context.Time, end.Token);
                status = await client.GetAsync(status.Id, end.Token);
            }
        }
        catch (Exception e) when (e is OperationCanceledException or CliException)
        {
            // The cancellation is stored. The last status has the warnings.
        }

        return status;
    }
}

using System.CommandLine;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class CancelCommand
{
    public static Command Create(CliContext context)
    {
        var id = SharedOptions.JobId();
        var gates = SharedOptions.Gates();
        var command = new DescribedCommand("cancel", "Cancel a job", """
            Returns as soon as the cluster has stored the cancellation. The workers then stop the job's
            processes. Cancelling a job that has already ended changes nothing and is not an error.

            Examples:
              hyperscale cancel 012-0000000042
            """)
        {
            id, gates,
        };
        command.SetAction((parsed, _) => Interrupts.RunChangeAsync(async cancellation =>
        {
            using var client = parsed.Client(gates, context);
            var status = await client.CancelAsync(parsed.GetValue(id), cancellation);
            if (status.State is JobState.Cancelling or JobState.Cancelled)
                ResultView.DrawEnd(status, context);
            else
                context.Out.WriteLine($"job {status.Id} had already ended: {Figures.Word(status.State)}");
        }, context));
        return command;
    }
}

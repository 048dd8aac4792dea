using System.CommandLine;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class ResumeCommand
{
    public static Command Create(CliContext context)
    {
        var id = SharedOptions.JobId();
        var gates = SharedOptions.Gates();
        var command = new DescribedCommand("resume", "Let a job run that is held after a restore", """
            The job starts from its beginning in each datacenter that had not reported its result. So it
            sends its counter values and unique rows again. It needs a token with the role operate. A job that
            is not held stays as it is.

            Examples:
              hyperscale resume 012-0000000042
            """)
        {
            id, gates,
        };
        command.SetAction((parsed, _) => Interrupts.RunChangeAsync(async cancellation =>
        {
            using var client = parsed.Client(gates, context);
            ResultView.DrawEnd(await client.ResumeAsync(parsed.GetValue(id), cancellation), context);
        }, context));
        return command;
    }
}

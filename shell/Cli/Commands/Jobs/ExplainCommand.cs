using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class ExplainCommand
{
    public static Command Create(CliContext context)
    {
        var id = SharedOptions.JobId();
        var gates = SharedOptions.Gates();
        var json = SharedOptions.Json("Print the explanation as JSON");
        var command = new DescribedCommand("explain", "Show what a job is waiting for, and why", """
            Shows what each part of the job waits for and since when, for example free cores or another
            workflow. Also shows when the job counts as complete, and which workflows used its retry budget.
            The exit code is 0 even if the job failed.

            Examples:
              hyperscale explain 012-0000000042
              hyperscale explain 012-0000000042 --json | jq '.waits[] | {datacenter, workflow, for, since}'
            """)
        {
            id, gates, json,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            using var client = parsed.Client(gates, context);
            var explanation = await client.ExplainAsync(parsed.GetValue(id), cancellation);
            if (parsed.GetValue(json))
                context.Out.WriteLine(
                    JsonSerializer.Serialize(explanation, ApiJson.Indented.ExplanationJson));
            else ExplanationView.Draw(explanation, context);
            return (int)ExitCode.Ok;
        });
        return command;
    }
}

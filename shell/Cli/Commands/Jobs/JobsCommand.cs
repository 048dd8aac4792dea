using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Json;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class JobsCommand
{
    private const int LimitMax = 1000;

    public static Command Create(CliContext context)
    {
        var gates = SharedOptions.Gates();
        var limit = OptionParsers.Whole("--limit", 1, LimitMax, 50, "Show at most this many jobs");
        var json = SharedOptions.Json("Print the list as JSON");
        var command = new DescribedCommand("jobs", "List jobs, newest first", """
            A job is 'completed' when its load ran to the end, even if every request failed. The conclusion
            says how it went, and 'errors' is the share of its requests that failed.

            Examples:
              hyperscale jobs
              hyperscale jobs --json | jq -r '.jobs[] | select(.state == "running") | .id'
            """)
        {
            gates, limit, json,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            using var client = parsed.Client(gates, context);
            var list = await client.ListAsync(parsed.GetValue(limit), cancellation);
            if (parsed.GetValue(json))
                context.Out.WriteLine(JsonSerializer.Serialize(list, ApiJson.Indented.JobListJson));
            else Show(list, context);
            return (int)ExitCode.Ok;
        });
        return command;
    }

    public static void Show(JobListJson list, CliContext context)
    {
        Screen.Draw(JobsSheet.Of(list), context);
        if (list.Jobs.Any(job => job is { State: JobState.Completed, Conclusion: null }))
            context.WriteError(
                "a gate of an older release does not list conclusions; 'hyperscale status ID' shows them");
        if (list.Missing.Count == 0) return;
        var gates = string.Join(", ", list.Missing);
        context.WriteError($"the list is incomplete: no answer from {gates}");
    }
}

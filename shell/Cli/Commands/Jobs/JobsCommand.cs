using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class JobsCommand
{
    private const int LimitMax = 1000;
    public static Command Create(CliContext context)
    {
        var gates = SharedOptions.Gates();
        var limit = OptionParsers.Whole("--limit", 1, LimitMax, 50, "Show at most this many jobs");
        var name = Text("name", "Only jobs with exactly this name");
        var state = Text("state", $"Only jobs in this state: {string.Join(", ", JobFilterText.States)}");
        state.CompletionSources.Add([.. JobFilterText.States]);
        var owner = Text("owner", "Only jobs that a token with this name submitted");
        var json = SharedOptions.Json("Print the list as JSON");
        var command = new DescribedCommand("jobs", "List jobs, newest first", """
            A job is 'completed' when its load ran to the end, even if every request failed. The conclusion
            says how it went, and 'errors' is the share of its requests that failed.

            Examples:
              hyperscale jobs
              hyperscale jobs --name checkout --owner ci --limit 10
              hyperscale jobs --state running --json | jq -r '.jobs[].id'
            """)
        {
            gates, name, state, owner, limit, json,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var faults = new List<FaultJson>();
            var filter = JobFilterText.Read(
                parsed.GetValue(name), parsed.GetValue(state), parsed.GetValue(owner), faults);
            if (faults.Count > 0)
                throw new CliException(ExitCode.Usage, faults.ConvertAll(f => $"--{f.Path}: {f.Message}"));
            using var client = parsed.Client(gates, context);
            var list = await client.ListAsync(parsed.GetValue(limit), filter, cancellation);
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
        if (list.UnsearchedUntil is { } until)
            context.WriteError(
                $"jobs that ended by {Figures.Time(until)} may be missing: they are too old to search; "
                + "'hyperscale status ID' still finds them");
        if (list.Missing.Count == 0) return;
        context.WriteError($"the list is incomplete: no answer from {string.Join(", ", list.Missing)}");
    }

    private static Option<string?> Text(string name, string description) =>
        new($"--{name}") { HelpName = name.ToUpperInvariant(), Description = description };
}

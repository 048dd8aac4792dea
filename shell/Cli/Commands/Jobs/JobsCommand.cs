using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class JobsCommand
{
    private const int LimitMax = 1000;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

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

            If the list lacks jobs because gates do not answer, the command prints the rest and exits with 5.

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
            var list = await ListAsync(client, parsed.GetValue(limit), filter, context.Time, cancellation);
            if (parsed.GetValue(json))
                context.Out.WriteLine(JsonSerializer.Serialize(list, ApiJson.Indented.JobListJson));
            else Show(list, context);
            if (!ListGaps.LacksJobs(list.Missing)) return (int)ExitCode.Ok;
            throw new CliException(
                ExitCode.Unreachable,
                $"the list is incomplete: no answer from {string.Join(", ", list.Missing)}; try again, or "
                + "check the gates with 'hyperscale status --cluster'");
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
        if (list.Missing.Count == 0 || ListGaps.LacksJobs(list.Missing)) return;
        context.WriteError($"no answer from {string.Join(", ", list.Missing)}; other gates listed all jobs");
    }

    /// <summary>Asks again for as long as a change of leaders takes.</summary>
    private static async Task<JobListJson> ListAsync(
        GateClient client, int limit, JobFilter? filter, TimeProvider time, CancellationToken cancellation)
    {
        var began = time.GetTimestamp();
        while (true)
        {
            var list = await client.ListAsync(limit, filter, cancellation);
            var isLate = time.GetElapsedTime(began) >= MassCancel.Patience.ToTimeSpan();
            if (isLate || !ListGaps.LacksJobs(list.Missing)) return list;
            await Task.Delay(Pause, time, cancellation);
        }
    }

    private static Option<string?> Text(string name, string description) =>
        new($"--{name}") { HelpName = name.ToUpperInvariant(), Description = description };
}

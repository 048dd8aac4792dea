using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class StatusCommand
{
    private const string More = $"""
        Shows the numbers so far, or the result if the job has ended. The exit code is 0 even if the job
        failed; use 'watch' to get an exit code that says how the job ended. A result fits on one screen;
        --verbose shows all of it.

        {ClusterStatus.Help}

        Examples:
          hyperscale status --cluster
          hyperscale status 012-0000000042
          hyperscale status 012-0000000042 --json | jq -r .state
        """;

    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var id = SharedOptions.JobId();
        id.Arity = ArgumentArity.ZeroOrOne;
        var cluster = new ClusterStatus();
        var gates = SharedOptions.Gates();
        var json = SharedOptions.Json("Print the status as JSON");
        var command = new DescribedCommand("status", "Show the state of one job, or of the cluster", More)
        {
            id, cluster.Option, gates, json,
        };
        cluster.AddDetailsTo(command);
        command.Validators.Add(result =>
        {
            var isOfJob = result.GetResult(id) is { Tokens.Count: > 0 };
            if (isOfJob == result.GetResult(cluster.Option) is { Implicit: false })
                result.AddError("give either a job's ID or --cluster");
        });
        command.SetAction(async (parsed, cancellation) =>
        {
            using var client = parsed.Client(gates, context);
            if (parsed.GetValue(cluster.Option))
            {
                var told = await client.ClusterAsync(cancellation);
                return (int)cluster.Show(told, parsed, parsed.GetValue(json), context);
            }

            var status = await client.GetAsync(parsed.GetValue(id), cancellation);
            if (parsed.GetValue(json))
                context.Out.WriteLine(JsonSerializer.Serialize(status, ApiJson.Indented.StatusJson));
            else Show(status, context with { IsVerbose = parsed.GetValue(verbose) });
            return (int)ExitCode.Ok;
        });
        return command;
    }

    /// <summary>Draws a status: the result once there is one.</summary>
    public static void Show(StatusJson status, CliContext context)
    {
        var plan = JobPlan.Of(status);
        if (status.Report is not null)
        {
            ResultView.Draw(status, plan, context);
            return;
        }

        ResultView.DrawEnd(status, context);
        var elapsed = ClockText.Of(status, plan, context.Time);
        context.Out.WriteLine(status.State == JobState.Accepted ? elapsed : $"elapsed: {elapsed}");
        Screen.Draw(ProgressSheet.Of(status), context);
        foreach (var reason in ProgressSheet.Reasons(status)) context.Out.WriteLine(Figures.Clean(reason));
        FailureLines.Draw(status.Failures, context);
        ExplanationView.DrawSlo(status.Slo, context);
    }
}

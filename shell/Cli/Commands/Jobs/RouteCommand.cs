using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class RouteCommand
{
    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var file = SharedOptions.JobFile();
        var target = SharedOptions.Target();
        var values = new JobValueOptions(changesLoad: false);
        var gates = SharedOptions.Gates();
        var json = SharedOptions.Json("Print the decision as JSON");
        var dryRun = new Option<bool>("--dry-run")
        {
            Description = "Has no effect: this command never submits the job; use 'submit' for that",
        };
        var command = new DescribedCommand("route", "Show which datacenters would run a job, and why", """
            It gives the answer that 'submit' would give now, and submits nothing. --verbose lists all
            datacenters in the order in which the job would try them, with their waits, health and latencies.

            Examples:
              hyperscale route job.yaml --target http://127.0.0.1:8080
              hyperscale route job.yaml --json | jq '.datacenters[] | {datacenter, wait}'
            """)
        {
            file, target, gates, json, dryRun,
        };
        values.AddTo(command);
        command.SetAction(async (parsed, cancellation) =>
        {
            var job = LocalJob.Open(parsed.GetRequiredValue(file), values.Read(parsed));
            var spec = job.CheckOrThrow(parsed.GetValue(target));
            using var client = parsed.Client(gates, context);
            var routing = await AskAsync(client, job, spec, parsed.GetValue(target), context, cancellation);
            var shown = context with { IsVerbose = parsed.GetValue(verbose) };
            if (parsed.GetValue(json))
                context.Out.WriteLine(JsonSerializer.Serialize(routing, ApiJson.Indented.RoutingJson));
            else RoutingDecisionView.Draw(routing, spec.Datacenters, shown);
            return (int)ExitCode.Ok;
        });
        return command;
    }

    private static async Task<RoutingJson> AskAsync(
        GateClient client, LocalJob job, JobSpec spec, string? target, CliContext context,
        CancellationToken cancellation)
    {
        if (target is null && job.NeedsTarget)
        {
            context.WriteError("without --target, the answer ignores where the target is slow");
            target = JobTarget.StandIn;
        }

        if (target != JobTarget.StandIn || (await client.ClusterAsync(cancellation)).AllowedTargets is null)
            return await client.RouteAsync(job.Bytes, target, cancellation);
        return await client.RouteAsync(RoutingJson.RequestOf(spec), cancellation);
    }
}

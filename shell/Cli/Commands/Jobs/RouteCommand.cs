using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

internal static class RouteCommand
{
    public static Command Create(CliContext context)
    {
        var file = SharedOptions.JobFile();
        var target = SharedOptions.Target();
        var variables = SharedOptions.Variables();
        var gates = SharedOptions.Gates();
        var json = SharedOptions.Json("Print the decision as JSON");
        var dryRun = new Option<bool>("--dry-run")
        {
            Description = "Has no effect: this command never submits the job; use 'submit' for that",
        };
        var command = new DescribedCommand("route", "Show which datacenters would run a job, and why", """
            Lists the datacenters in the order in which the job would try them. Health decides first, then the
            score; a lower score is better. The list also shows how each score was calculated, which
            datacenters cannot take the job, and what would change the order. It does not submit the job.

            Examples:
              hyperscale route job.yaml --dry-run
              hyperscale route job.yaml --dry-run --json | jq '.datacenters[] | {datacenter, score}'
            """)
        {
            file, target, variables, gates, json, dryRun,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var job = LocalJob.Open(parsed.GetRequiredValue(file), parsed.GetValue(variables));
            var spec = job.CheckOrThrow(parsed.GetValue(target));
            using var client = parsed.Client(gates, context);
            await CheckSharesAsync(client, spec.Datacenters, cancellation);
            var routing = await AskAsync(client, RoutingJson.RequestOf(spec), cancellation);
            if (parsed.GetValue(json))
                context.Out.WriteLine(JsonSerializer.Serialize(routing, ApiJson.Indented.RoutingJson));
            else RoutingDecisionView.Draw(routing, spec.Datacenters, context);
            return (int)ExitCode.Ok;
        });
        return command;
    }

    // The gate gets shares as 'only' or 'prefer', and would blame a field that the job file does not have.
    private static async Task CheckSharesAsync(
        GateClient client, DatacenterChoice places, CancellationToken cancellation)
    {
        if (places.Shares.Count == 0) return;
        var known = (await client.ClusterAsync(cancellation)).Datacenters.Select(one => one.Name).ToList();
        if (places.Named.Except(known).FirstOrDefault() is { } name)
            throw new CliException(
                ExitCode.Usage,
                $"$.datacenters.shares: unknown datacenter '{name}'; use one of {string.Join(", ", known)}");
    }

    private static async Task<RoutingJson> AskAsync(
        GateClient client, ClientRequest.PreviewRoute job, CancellationToken cancellation)
    {
        try
        {
            return await client.RouteAsync(job, cancellation);
        }
        // A gate of protocol 4.2 refuses the parameter. It routes jobs with and without an slo alike.
        catch (CliException e) when (job.HasSlo && e.Message.Contains("?slo:", StringComparison.Ordinal))
        {
            return await client.RouteAsync(job with { HasSlo = false }, cancellation);
        }
    }
}

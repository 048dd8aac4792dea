using System.CommandLine;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>Tells the gates that the earlier hosts of a rebuilt datacenter are off.</summary>
internal static class DismissCommand
{
    private const string More = """
        A host that is cut off looks like a dead one, and may still send load. So when a datacenter gets new
        managers, the gates do not start its jobs again, and confirm no stop. 'hyperscale status --cluster'
        says so.

        Make sure that the earlier managers and workers are off. Then run this. The jobs go on with their
        remaining load, and cancelled jobs count as stopped.

        Examples:
          hyperscale dismiss east
        """;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the gates may take to store it.</summary>
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(15);

    public static Command Create(CliContext context)
    {
        var datacenter = new Argument<string>("DATACENTER") { Description = "The rebuilt datacenter" };
        var gates = SharedOptions.Gates();
        var command = new DescribedCommand(
            "dismiss", "Say that a rebuilt datacenter's earlier hosts are off", More)
        {
            datacenter, gates,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            using var client = parsed.Client(gates, context);
            var name = parsed.GetRequiredValue(datacenter);
            context.Out.WriteLine(await DismissAsync(client, name, context, cancellation)
                ? $"the earlier hosts of {name} are dismissed"
                : $"no job waits for earlier hosts of {name}. If its new managers do not lead yet, run this "
                    + "again when they do");
            return (int)ExitCode.Ok;
        });
        return command;
    }

    /// <returns>Whether any job has waited for that.</returns>
    private static async Task<bool> DismissAsync(
        GateClient client, string datacenter, CliContext context, CancellationToken cancellation)
    {
        var began = context.Time.GetTimestamp();
        var doubt = EarlierHosts.DescribeDoubt(datacenter);
        var wasDoubted = false;
        while (true)
        {
            var cluster = await client.DismissAsync(datacenter, cancellation);
            var isDoubted = cluster.Problems
                .Any(problem => problem.StartsWith(doubt, StringComparison.Ordinal));
            var (groups, led) = ClusterProblems.GroupsOf(cluster);
            wasDoubted |= isDoubted;
            if (!isDoubted && groups > 0 && led == groups) return wasDoubted;
            if (context.Time.GetElapsedTime(began) > AnswerMax)
                throw new CliException(
                    ExitCode.Unreachable,
                    "the gates have not stored the dismissal; see 'hyperscale status --cluster', and try "
                    + "again");
            await Task.Delay(Pause, context.Time, cancellation);
        }
    }
}

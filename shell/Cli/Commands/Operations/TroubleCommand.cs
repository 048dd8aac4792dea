using System.CommandLine;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Serving;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

internal static class TroubleCommand
{
    private const string End = "end";

    private const string More = """
          stop PLACE          ends a node, or all nodes of a datacenter, as a crash would
          cut-off PLACE       loses all messages between it and the rest of the cluster
          slow-target DC      dev's test target responds later to the http workflows of this datacenter
          slow-start DC       new jobs reach this datacenter later
          end [PLACE]         ends its troubles, or all troubles; stopped nodes start again

        The nodes are not told. They find out as they would in production. Only the gates of 'hyperscale dev'
        take this command. It prints the troubles that the cluster has afterwards.

        Examples:
          hyperscale trouble stop dc-a/worker-1
          hyperscale trouble slow-target dc-a --by 200ms
          hyperscale trouble end
        """;

    public static Command Create(CliContext context)
    {
        var how = new Argument<string>("HOW")
        {
            Description = $"{string.Join(", ", DevTroubles.Kinds)} or end",
        };
        how.AcceptOnlyFromAmong([.. DevTroubles.Kinds, End]);
        var place = new Argument<string?>("PLACE")
        {
            Description = "A datacenter such as dc-a, or a node such as gate-1 or dc-a/worker-1",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var by = OptionParsers.Time(
            "--by", DevTroubles.DelayMax, "The delay of slow-target and slow-start", Duration.FromSeconds(1));
        var gates = SharedOptions.Gates();
        var command = new DescribedCommand("trouble", "Stop, cut off or slow down a part of 'dev'", More)
        {
            how, place, by, gates,
        };
        command.SetAction(async (parsed, cancellation) =>
        {
            var (kind, where) = (parsed.GetRequiredValue(how), parsed.GetValue(place));
            if (kind != End && where is null)
                throw new CliException(
                    ExitCode.Usage, $"name a place, as in: hyperscale trouble {kind} dc-a");
            if (kind is not (DevTroubles.SlowTarget or DevTroubles.SlowStart)
                && parsed.GetResult(by) is { Implicit: false })
                throw new CliException(ExitCode.Usage, "--by is only for slow-target and slow-start");
            using var client = parsed.Client(gates, context);
            var query = where is null ? "" : $"place={Uri.EscapeDataString(where)}";
            var all = await (kind == End
                ? AskAsync(client, HttpMethod.Delete, query, cancellation)
                : AskAsync(
                    client, HttpMethod.Put, $"{query}&kind={kind}&by={parsed.GetValue(by)}", cancellation));
            foreach (var line in all.Troubles.DefaultIfEmpty("none"))
                context.Out.WriteLine(Figures.Clean($"trouble: {line}"));
            return (int)ExitCode.Ok;
        });
        return command;
    }

    private static async Task<TroublesJson> AskAsync(
        GateClient client, HttpMethod method, string query, CancellationToken cancellation)
    {
        try
        {
            return await client.TroubleAsync(method, query, cancellation);
        }
        catch (CliException e) when (e.Problem?.Status == StatusCodes.Status404NotFound)
        {
            throw new CliException(ExitCode.Usage, "only a cluster of 'hyperscale dev' can have troubles");
        }
        catch (CliException e) when (e.Problem?.Faults is [{ Path: "?place" } fault])
        {
            throw new CliException(ExitCode.Usage, $"the place {fault.Message}");
        }
    }
}

using System.CommandLine;
using System.Net.Sockets;
using Hyperscale.Det.Nodes.Layouts;
using Hyperscale.Det.Nodes.Repairs;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>Changes the gates or managers of a stopped cluster.</summary>
internal static class ResizeCommand
{
    private const string More = """
        Stop all nodes, and change their files. Then run this once, with the new files of all gates and
        managers. It writes their data directories anew. Jobs, results and idempotency keys stay, and so do
        the clusterId and the certificates. Do not run 'hyperscale init' for added nodes.

        It needs all directories on this machine. If the nodes have several hosts, copy the directories into
        one folder, name it with --data, and copy them back afterwards.

        If it is interrupted, run it again. No node starts with a half-written directory.

        Examples:
          hyperscale resize --config gate-*.json manager-*.json
          hyperscale resize --config gate-[123].json manager-*.json --removed data/gate-4 data/gate-5
          hyperscale resize --config bundles/hosts/*/*.json --data collected
        """;

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(2);

    public static Command Create(CliContext context)
    {
        var config = new Option<string[]>("--config")
        {
            HelpName = "FILE",
            Description = "The new files of the gates and managers; workers are skipped",
            Required = true,
            AllowMultipleArgumentsPerToken = true,
        };
        var removed = new Option<string[]>("--removed")
        {
            HelpName = "DIR",
            Description = "Data directories of the nodes that leave",
            AllowMultipleArgumentsPerToken = true,
        };
        var data = new Option<string?>("--data")
        {
            HelpName = "DIR",
            Description = "A folder with the directories of all nodes, also of those that leave. Each has "
                + "its node's id as its name, with . for /, such as dc-a.manager-1",
        };
        var command = new DescribedCommand("resize", "Change a stopped cluster's gates or managers", More)
        {
            config, removed, data,
        };
        command.SetAction(async (parsed, _) =>
        {
            var folder = parsed.GetValue(data) is { } given ? Existing(given) : null;
            var nodes = Read(parsed.GetRequiredValue(config), folder);
            var others = (parsed.GetValue(removed) ?? []).Select(Existing)
                .Concat(folder is null ? [] : Directory.GetDirectories(folder))
                .Except(nodes.Select(node => node.DataDirectory));
            await RefuseRunningAsync(nodes);
            var plan = new ResizePlan(nodes.ConvertAll(NodeDisk.CreateTarget), [.. others]);
            var isResumed = RepairHost.Run(plan);
            Tell(plan, isResumed, context);
            return (int)ExitCode.Ok;
        });
        return command;
    }

    private static List<NodeSettings> Read(IEnumerable<string> files, string? folder)
    {
        var all = files.Select(file => (File: file, Node: NodeSettingsReader.Read(file)))
            .Where(one => one.Node.Role != NodeRole.Worker).ToList();
        if (all.Count == 0) throw Usage("--config: name the files of gates or managers");
        var faults = all.SelectMany(other => ConfigCommand.Differences(all[0], other)).ToList();
        if (faults.Count > 0) throw new CliException(ExitCode.Usage, faults);
        var nodes = all.ConvertAll(one => one.Node with
        {
            DataDirectory = Path.TrimEndingDirectorySeparator(folder is null
                ? one.Node.DataDirectory
                : Path.Combine(folder, NodeSettings.FileNameOf(one.Node.Id.Name))),
        });
        if (nodes.GroupBy(node => node.Id).FirstOrDefault(same => same.Count() > 1) is { } twice)
            throw Usage($"--config: two files are of {twice.Key}; name each node once");
        return nodes.GroupBy(one => one.DataDirectory).FirstOrDefault(same => same.Count() > 1) is { } shared
            ? throw Usage(
                $"{string.Join(" and ", shared.Select(node => node.Id))} have the directory {shared.Key}; "
                + "copy their directories into one folder, and name it with --data")
            : nodes;
    }

    /// <summary>A directory here may be a copy, whose lock says nothing about its node.</summary>
    private static async Task RefuseRunningAsync(List<NodeSettings> nodes)
    {
        var answers = await Task.WhenAll(nodes.Select(node => AnswersAsync(node.Addresses[node.Id])));
        var running = nodes.Where((_, at) => answers[at])
            .Select(node => $"{node.Id} at {node.Addresses[node.Id]}");
        if (answers.Contains(true))
            throw Usage(
                $"did not resize: these nodes still take connections: {string.Join(", ", running)}. Stop all "
                + "nodes. If you have copied their directories, copy them again after that");
    }

    private static async Task<bool> AnswersAsync(PeerAddress address)
    {
        using var late = new CancellationTokenSource(AnswerWithin);
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(address.Host, address.Port, late.Token);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return false;
        }
    }

    private static void Tell(ResizePlan plan, bool isResumed, CliContext context)
    {
        if (isResumed) context.Out.WriteLine("finished the interrupted resize");
        foreach (var move in plan.Moves)
        {
            foreach (var source in move.Sources.Where(source => source.IsDamaged))
                context.WriteError($"warning: {source.Place} is damaged; the other copies were enough");
            context.Out.WriteLine($"{WhoOf(move)}: wrote {string.Join(", ", move.Members)}");
        }

        if (plan.Moves.Count > 0)
            context.Out.WriteLine(
                $"start all nodes with the new files. When they work, delete {plan.Aside} in each directory");
        else if (!isResumed)
            context.Out.WriteLine("nothing to change: the directories fit the files");
    }

    private static string WhoOf(LedgerMove move) =>
        move.To.Datacenter == "" ? "gates" : $"managers of {move.To.Datacenter}";

    private static string Existing(string directory) => Directory.Exists(directory)
        ? Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory))
        : throw Usage($"the directory {directory} does not exist");

    private static CliException Usage(string message) => new(ExitCode.Usage, message);
}

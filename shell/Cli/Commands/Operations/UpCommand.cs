using System.CommandLine;
using Hyperscale.Det.Shell.Cli.Bundles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Serving;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

/// <summary>Runs all nodes of one host's bundle.</summary>
internal static class UpCommand
{
    private const string More = """
        Runs the nodes in one process until SIGINT or SIGTERM, as 'hyperscale gate' runs one. If one node
        fails, all stop.

        Add --init only at the first start of a new cluster or datacenter. It fails if the host has data. For
        a host that has lost its disk, run 'hyperscale recover'.

        Examples:
          hyperscale up bundles/hosts/10.0.0.1 --init
        """;

    public static Command Create(CliContext context, Option<bool> verbose)
    {
        var folder = new Argument<string>("DIR") { Description = "The bundle that 'hyperscale setup' made" };
        var init = new Option<bool>("--init") { Description = "Create the data directories first" };
        var command = new DescribedCommand("up", "Run all nodes of a host's bundle", More) { folder, init };
        command.SetAction((parsed, _) => RunAsync(
            parsed.GetRequiredValue(folder), parsed.GetValue(init), parsed.GetValue(verbose), context));
        return command;
    }

    private static async Task<int> RunAsync(string folder, bool isNew, bool isVerbose, CliContext context)
    {
        var files = Bundle.NodeFilesIn(folder);
        List<NodeSettings> all = [.. files.Select(NodeSettingsReader.Read)];
        using var interrupts = Interrupts.Listen();
        using var logs = NodeLogging.Create(isVerbose, LogLevel.Information);
        var logger = logs.CreateLogger("hyperscale");
        foreach (var (settings, file) in all.Zip(files)) Exposure.Check(settings, file);
        if (isNew) NodeDisk.Init(all);
        var nodes = new List<ServedNode>();
        var watches = all.Zip(files, (settings, file) => new AddressWatch(file, settings, logger)).ToList();
        try
        {
            foreach (var settings in watches.Select(watch => watch.Settings))
            {
                nodes.Add(await ServedNode.StartAsync(settings, logger));
                await NodeCommand.TellReadyAsync(settings, nodes[^1], context);
            }

            var stop = Task.WhenAny([interrupts.UntilAskedAsync(), .. nodes.Select(node => node.Completion)]);
            await ServiceNotifier.ReportUntilAsync(stop, nodes, context.Time, logger);
            await Task.WhenAll(nodes.Select(node => node.DrainAsync()));
            return (int)nodes.Max(node => node.ExitCode);
        }
        finally
        {
            // Workers first: they still have something to tell their managers.
            foreach (var node in Enumerable.Reverse(nodes)) await node.DisposeAsync();
            foreach (var watch in watches) watch.Dispose();
        }
    }
}

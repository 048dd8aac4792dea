using System.CommandLine;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

internal static class DrainCommand
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>How long the node may take to say that it drains.</summary>
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(15);

    /// <summary>How long the gates may take to learn of a worker that has just started.</summary>
    private static readonly TimeSpan ListedWithin = TimeSpan.FromSeconds(3);

    public static Command Create(CliContext context)
    {
        var node = new Argument<string>("NODE")
        {
            Description = "The node's id, as in its configuration file",
        };
        var undo = new Option<bool>("--undo") { Description = "Let the node work again" };
        var gates = SharedOptions.Gates();
        var command = new DescribedCommand("drain", "Take a node out of work, so that it can be stopped", """
            The node gets no new work. A worker ends its workflows. A gate or manager hands over what it
            leads. The command waits until the node may stop. To stop it, end its process. The node works
            again after --undo or a restart. Ctrl-C ends only the waiting.

            A worker that is gone for good is dismissed: the status no longer counts it as a problem.

            Examples:
              hyperscale drain worker-1
              hyperscale drain gate-1 --gate http://127.0.0.1:8401
              hyperscale drain worker-1 --undo
            """)
        {
            node, undo, gates,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(node) is { } name && !NodeId.IsValid(name))
                result.AddError($"'{name}' is not a node id; use 1 to 64 characters of a-z 0-9 - _ . /");
        });
        command.SetAction(async (parsed, cancellation) =>
        {
            using var client = parsed.Client(gates, context);
            var id = NodeId.Of(parsed.GetRequiredValue(node));
            if (parsed.GetValue(undo)) await UndoAsync(client, id, context, cancellation);
            else await DrainAsync(client, id, context, cancellation);
            return (int)ExitCode.Ok;
        });
        return command;
    }

    private static async Task DrainAsync(
        GateClient client, NodeId node, CliContext context, CancellationToken cancellation)
    {
        if (IsStopped(await OrderAsync(client, node, isDraining: true, context, cancellation), node))
        {
            context.Out.WriteLine($"{node} is gone, and no longer counts as a problem");
            return;
        }

        for (var told = ""; ;)
        {
            var cluster = await client.ClusterAsync(cancellation, isPatient: true);
            if (Find(cluster, node) is not { } found)
                throw new CliException(
                    ExitCode.Unreachable, $"{node} no longer drains: it was stopped, restarted or undone");
            if (ClusterView.Of(found) is var text && text != told) context.Out.WriteLine(told = text);
            if (found.Rest.Length == 0) return;
            await Task.Delay(Pause, context.Time, cancellation);
        }
    }

    private static async Task UndoAsync(
        GateClient client, NodeId node, CliContext context, CancellationToken cancellation)
    {
        var began = context.Time.GetTimestamp();
        var cluster = await client.ClusterAsync(cancellation);
        while (Find(cluster, node) is null && IsUnknown(cluster, node))
        {
            if (context.Time.GetElapsedTime(began) > ListedWithin) throw RefuseUnknown(node);
            await Task.Delay(Pause, context.Time, cancellation);
            cluster = await client.ClusterAsync(cancellation);
        }

        if (Find(cluster, node) is null)
        {
            context.Out.WriteLine($"{node} does not drain");
            return;
        }

        await OrderAsync(client, node, isDraining: false, context, cancellation);
        context.Out.WriteLine($"{node} takes work again");
    }

    /// <summary>Repeats the order until the node follows it.</summary>
    private static async Task<ClusterJson> OrderAsync(
        GateClient client, NodeId node, bool isDraining, CliContext context, CancellationToken cancellation)
    {
        var began = context.Time.GetTimestamp();
        while (true)
        {
            var cluster = await client.DrainAsync(node, isDraining, cancellation);
            if (Find(cluster, node) is not null == isDraining || IsStopped(cluster, node)) return cluster;
            var waited = context.Time.GetElapsedTime(began);
            if (waited > ListedWithin && IsUnknown(cluster, node)) throw RefuseUnknown(node);
            if (waited > AnswerMax)
                throw new CliException(
                    ExitCode.Unreachable,
                    $"{node} does not answer; check its id, and that the node runs. A node that was asked to "
                    + "stop cannot work again");
            await Task.Delay(Pause, context.Time, cancellation);
        }
    }

    private static CliException RefuseUnknown(NodeId node) => new(
        ExitCode.Unreachable,
        $"the cluster has no node {node}; 'hyperscale status --cluster --all' lists the ids");

    /// <summary>False also if the gate's list may lack a worker: a datacenter has no leader that lists its
    /// workers, or has more than a list holds.</summary>
    internal static bool IsUnknown(ClusterJson cluster, NodeId node) =>
        cluster.Nodes is { Count: < ManagerReport.WorkersMax } nodes
        && nodes.All(one => one.Id != node.Name)
        && cluster.Datacenters.All(datacenter => nodes.Any(one => one.Datacenter == datacenter.Name
            && one is { Leads: true, IsProblem: false }));

    private static bool IsStopped(ClusterJson cluster, NodeId node) =>
        Find(cluster, node) is null && (cluster.Nodes ?? [])
            .Any(one => one.Id == node.Name && one is { Role: "worker", State: NodeJson.Stopped });

    private static DrainingJson? Find(ClusterJson cluster, NodeId node) =>
        cluster.Draining.FirstOrDefault(draining => draining.Node == node.Name);
}

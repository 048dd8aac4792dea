using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Versions;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Runs;

/// <summary>Runs plans.</summary>
public static class PlanRunner
{
    public static RunResult Run(
        Plan plan,
        ITrace? trace = null,
        Func<NodePlace, INode>? createNode = null,
        IReadOnlyList<Checker>? checkers = null,
        Instant? giveUpAt = null)
    {
        checkers ??= AllCheckers.Create();
        var fitting = AllCheckers.Fit(checkers, plan);
        var world = new World(plan, fitting, createNode, trace)
        {
            GiveUpAt = giveUpAt ?? Instant.Never,
        };
        RunFailure? failure = null;
        try
        {
            if (plan.Rebuild is { } rebuild) RebuiltRun.Run(world, rebuild);
            else world.Run();
        }
        catch (Exception e) when (e is not (MissingBuildException or IOException))
        {
            // A checker that throws at the end fails this seed too, and the search goes on.
            failure = RunFailure.Of(e) with { Detail = $"{e}" };
            trace?.OnFailed(world.Now, failure.Message);
        }

        world.Checks.CountUses();
        var dropped = checkers.Except(fitting).Where(rule => rule.IsRule).Select(rule => rule.Name).ToList();
        if (dropped.Count > 0)
            world.Coverage.Skipped($"a ledger's history ends, without {string.Join(", ", dropped)}");
        return new RunResult(
            plan,
            failure,
            world.Scheduler.Hash,
            world.Scheduler.Events,
            world.Now - Instant.Zero,
            world.Coverage,
            FiguresOf(world));
    }

    /// <summary>Runs a plan twice. It is a failure if the two runs differ.</summary>
    public static RunResult RunTwice(Plan plan, Func<NodePlace, INode>? createNode = null) =>
        (RunResult)Run(plan, createNode: createNode).ComparedWith(Run(plan, createNode: createNode));

    private static RunFigures FiguresOf(World world) => new(
        world.Network.MessagesSent,
        world.Network.BytesSent,
        world.Clients.Accepted.Count,
        world.Processes.StartedCount,
        world.Hosts.Max(host => host.MailboxCountMax),
        world.Hosts.Max(host => host.HeldCountMax),
        world.Network.InFlightMax);
}

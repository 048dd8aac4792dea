using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Single faults under which every node runs and answers, so that no failover mends them.</summary>
internal static class QuietFaults
{
    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration Length = Second * 44;

    public static bool CutsOffWorkers(PlannedFault? fault) =>
        fault is PlannedFault.Partition { From: [var manager] } cut
        && manager.Contains("/manager-", StringComparison.Ordinal) && cut.To.All(WorldNames.IsWorker);

    public static Plan AddTo(Plan plan, Duration at, Rng rng)
    {
        var all = WorldNames.Of(plan.Topology).ToList();
        // The second member of a group leads its first view.
        var member = rng.Pick([0, 1, 1, 2]);
        var (gate, datacenter) = (WorldNames.Gate(member), plan.Topology.Datacenters[0]);
        return rng.Below(4) switch
        {
            0 => SingleFault.With(WithFiles(plan, rng), new PlannedFault.DiskFull(at, at + Length, gate)),
            1 => SingleFault.With(plan, new PlannedFault.WallJump(at, gate, rng.Pick([-3, 3]) * 3_600_000)),
            2 => SingleFault.With(plan, new PlannedFault.Partition(
                at, at + Length, [WorldNames.Manager(datacenter.Name, member)],
                all.FindAll(WorldNames.IsWorker),
                OneWay: false)),
            _ => SingleFault.With(
                WithCancelledAfter(plan, at),
                new PlannedFault.StopLoad(at, at + Length, WorldNames.Worker(datacenter.Name, 0))),
        };
    }

    private static Plan WithFiles(Plan plan, Rng rng) => plan with
    {
        Operations = [.. plan.Operations.Select(operation => operation is PlannedOperation.Submit submit
            ? submit with { Job = submit.Job with { Files = [(int)rng.Below(PlannedFile.Count)] } }
            : operation)],
    };

    /// <summary>A job whose <c>after</c> steps find the only worker stopped.</summary>
    private static Plan WithCancelledAfter(Plan plan, Duration stopAt)
    {
        var load = new PlannedWorkflow(WorkflowKind.Http, Cores: 1, Second * 20, Second, []);
        var job = new PlannedJob("stopped", 1, [], [], null, null, null, [load])
        {
            Target = plan.Targets[0].Host,
            After = Second,
        };
        var datacenter = plan.Topology.Datacenters[0];
        return plan with
        {
            Topology = plan.Topology with { Datacenters = [datacenter with { WorkerCores = [4] }] },
            Operations =
            [
                .. plan.Operations,
                new PlannedOperation.Submit(Second * 3, Client: 0, job, Watches: true),
                new PlannedOperation.Cancel(stopAt + (Second * 5), Client: 0, plan.Operations.Count),
            ],
        };
    }
}

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Quotas;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>One machine of a healthy cluster has a defect, while the same job comes again and again.
/// </summary>
internal static class HalfBrokenPlans
{
    public const string Name = "half-broken";

    private static readonly Duration Second = Duration.FromSeconds(1);

    public static readonly Profile Profile = Profile.Smoke with
    {
        Name = Name,
        About = "a disk hangs, or a worker lacks a program, room or its route",
        Subject = [Probe.JobCompleted, FaultFamily.HalfBroken],
        LedgerGroups = [1, 2],
        FaultsEnd = Second * 60,
        Families = [],
        HasMoodyTargets = false,
    };

    public static Plan AddTo(Plan plan)
    {
        var rng = Rng.Stream(plan.Seed, Name);
        // They take turns, so that a few seeds have them all.
        var defect = plan.Seed % 2 == 0 ? Defect.HungDisk : (Defect)(1 + (plan.Seed / 2 % 4));
        var datacenter =
            new PlanDatacenter("dc-a", rng.Pick([1, 3]), rng.Pick<int[]>([[2, 2], [4, 1], [2, 2, 2]]));
        var options = plan.Options;
        plan = plan with
        {
            Topology = plan.Topology with { Gates = rng.Pick([1, 3]), Datacenters = [datacenter] },
            Options = options with
            {
                Gate = GateConfig.Default with { Release = "simulated" },
                Worker = options.Worker with { Release = "simulated" },
            },
        };
        plan = defect == Defect.HungDisk ? WithHungDisk(plan, rng) : WithBrokenWorkers(plan, defect, rng);
        var looks =
            Enumerable.Range(2, 11).Select(i => new PlannedOperation.ClusterStatus(Second * 5 * i, 0));
        return plan with { Operations = [.. plan.Operations, .. looks] };
    }

    /// <summary>An operator then drains another member of the ledger, and a user cancels a long load. A
    /// second datacenter is idle.</summary>
    private static Plan WithHungDisk(Plan plan, Rng rng)
    {
        var role = rng.Pick(["gate-", "dc-a/manager-"]);
        var members = rng.Shuffle(
            WorldNames.Of(plan.Topology).Where(name => name.Contains(role, StringComparison.Ordinal)));
        var idle = new PlanDatacenter("dc-b", 1, [2]);
        List<PlannedOperation> operations =
        [
            Submit(Second * 6, CreateJob(plan, "long", WorkflowKind.Http, Second * 120)),
            Submit(Second * 13, CreateJob(plan, "short", WorkflowKind.Http, Second * 2)),
            new PlannedOperation.Cancel(Second * rng.Between(13, 45), Client: 0, JobOf: 0),
            .. from other in members.Skip(1).Take(1)
               from at in Enumerable.Range(35, 5)
               select new PlannedOperation.Drain(Second * at, Client: 0, other, IsDraining: at < 39),
        ];
        return plan with
        {
            Topology = plan.Topology with { Datacenters = [.. plan.Topology.Datacenters, idle] },
            Operations = operations,
            Faults = [new PlannedFault.HalfBroken(Second * 12, members[0], Defect.HungDisk)],
        };
    }

    /// <summary>The first worker has the defect, because idle workers are taken by name. Or all have it.
    /// </summary>
    private static Plan WithBrokenWorkers(Plan plan, Defect defect, Rng rng)
    {
        var workers = WorldNames.Of(plan.Topology).Where(WorldNames.IsWorker).ToList();
        var kind = defect == Defect.NoProgram ? WorkflowKind.Exec : WorkflowKind.Http;
        var job = CreateJob(plan, "nightly", kind, Second * rng.Pick([2, 12])) with { Files = [1] };
        var allowing = plan.Options.Worker with { Commands = new CommandPolicy { IsAllowed = true } };
        return plan with
        {
            Options = plan.Options with { Worker = allowing },
            Operations = [.. Enumerable.Range(1, 6).Select(i => Submit(Second * 8 * i, job))],
            Faults =
            [
                .. from worker in workers.Take(rng.Chance(1, 4) ? workers.Count : 1)
                   select new PlannedFault.HalfBroken(Second, worker, defect),
            ],
        };
    }

    private static PlannedOperation.Submit Submit(Duration at, PlannedJob job)
    {
        var name = $"{job.Name}-{at.Milliseconds}";
        return new(at, Client: 0, job with { Name = name }, Watches: true, Key: name);
    }

    private static PlannedJob CreateJob(Plan plan, string name, WorkflowKind kind, Duration length) =>
        new(name, 1, ["dc-a"], [], null, null, null, [new(kind, Cores: 1, length, Second * 10, [])])
        {
            Target = plan.Targets[0].Host,
            Owner = "ci",
        };
}

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Gives a healthy cluster one fault. The rules can then say how soon it must be mended.</summary>
internal static class SingleFault
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    // The cluster has formed by then.
    private static readonly Duration Earliest = Second * 10;

    // A probe through another member takes two round trips, and has half a second for them.
    private static readonly Duration WanLatencyMax = Duration.FromMilliseconds(40);

    /// <summary>The plan's only fault, if it is simple and all else is healthy. Null for other
    /// plans.</summary>
    public static PlannedFault? Of(Plan plan) =>
        plan is { Faults: [var fault], Overrides: [] }
            && plan.Options.Families.All(one => one == fault.Family)
            && IsSimple(fault, plan)
            ? fault
            : null;

    /// <summary>Whether it hits one node or cuts the datacenters off, in a fast cluster that has
    /// formed.</summary>
    public static bool IsSimple(PlannedFault fault, Plan plan) =>
        plan.Build is null && fault.At >= Earliest && plan.Options.Network.WanLatencyMax <= WanLatencyMax
        && fault switch
        {
            PlannedFault.Partition { OneWay: false, Stays: false } cut => IsSimpleCut(cut, plan),
            PlannedFault.DiskLoss { Kind: DiskLossKind.Everything } or PlannedFault.Stop
                or PlannedFault.Crash { Point: CrashPoint.Anywhere } or PlannedFault.DiskFull
                or PlannedFault.WallJump or PlannedFault.StopLoad
                or PlannedFault.StaysDown { How: Outage.Dead } => true,
            _ => false,
        };

    public static Plan AddTo(Plan plan)
    {
        var rng = Rng.Stream(plan.Seed, "single fault");
        var all = WorldNames.Of(plan.Topology).ToList();
        var role = rng.Pick(["gate-", "dc-a/manager-"]);
        var ledger = rng.Shuffle(all.Where(name => name.StartsWith(role, StringComparison.Ordinal)));
        var (node, at) = (ledger[0], rng.Between(Earliest, Second * 14));
        var length = rng.Pick([Second / 10, Second * 4, Second * 34]);
        var kind = rng.Below(7);
        if (rng.Chance(1, 3)) return QuietFaults.AddTo(plan, at, rng);
        if (kind == 6 && role != "gate-") return WithoutQuorum(plan, at, ledger);
        if (kind == 4) plan = WithCancelledChain(plan, at);
        PlannedFault fault = kind switch
        {
            0 => new PlannedFault.Partition(at, at + length, [node], [.. all.Except([node])], OneWay: false),
            1 => new PlannedFault.Partition(at, at + length, [node], [ledger[1]], OneWay: false),
            2 => new PlannedFault.DiskLoss(at, node, DiskLossKind.Everything, length),
            3 => new PlannedFault.Stop(at, node, Second * 5, length),
            4 => new PlannedFault.Partition(
                at, at + (Second * 44), [.. all.Where(InDatacenter)],
                [.. all.Where(one => !InDatacenter(one))],
                OneWay: false),
            _ => new PlannedFault.Crash(
                at, node, CrashPoint.Anywhere, rng.Pick(Enum.GetValues<CrashExtent>()), length),
        };
        return With(plan, fault);
    }

    /// <summary>The plan with this fault alone, and with an operator who watches the cluster.</summary>
    public static Plan With(Plan plan, PlannedFault fault)
    {
        var network = plan.Options.Network with { WanLatencyMax = WanLatencyMax };
        var looks = Enumerable.Range(0, 40)
            .Select(i => new PlannedOperation.ClusterStatus(fault.At + (Second * i * 9 / 10), Client: 0));
        return plan with
        {
            Faults = [fault],
            Operations = [.. plan.Operations, .. looks],
            Options = plan.Options with { Families = [fault.Family], Network = network },
        };
    }

    /// <summary>One loss of power takes all managers but the first leader or another one.</summary>
    private static Plan WithoutQuorum(Plan plan, Duration at, List<string> managers)
    {
        var left = Rng.Stream(plan.Seed, "last manager").Pick([WorldNames.Manager("dc-a", 1), managers[0]]);
        List<PlannedFault> crashes = [.. managers.Where(node => node != left).Select(node =>
            new PlannedFault.Crash(at, node, CrashPoint.Anywhere, CrashExtent.Machine, Second * 34))];
        return With(plan, crashes[0]) with { Faults = crashes };
    }

    /// <summary>A long chain of workflows, which is cancelled just after its datacenter is cut off.</summary>
    private static Plan WithCancelledChain(Plan plan, Duration cutAt)
    {
        var chain = Enumerable.Range(0, 14).Select(i =>
            new PlannedWorkflow(WorkflowKind.Exec, Cores: 1, Second * 4, Second, i == 0 ? [] : [i - 1]));
        var job = new PlannedJob(
            "chain", Datacenters: 1, Preferred: [], Only: [], RetryBudget: null, RetryBudgetPerWorkflow: null,
            BestEffort: null, [.. chain])
        {
            Target = plan.Targets[0].Host,
        };
        return plan with
        {
            Operations =
            [
                .. plan.Operations,
                new PlannedOperation.Submit(Second * 3, Client: 0, job, Watches: true),
                new PlannedOperation.Cancel(cutAt + Second, Client: 0, plan.Operations.Count),
            ],
        };
    }

    private static bool IsSimpleCut(PlannedFault.Partition cut, Plan plan) => cut is { From: [_], To: [_] }
        || QuietFaults.CutsOffWorkers(cut)
        || (cut.From.Count + cut.To.Count == WorldNames.Of(plan.Topology).Count()
            && (cut.From.Count == 1 || (cut.From.All(InDatacenter) && !cut.To.Any(InDatacenter))));

    private static bool InDatacenter(string node) => node.Contains('/', StringComparison.Ordinal);
}

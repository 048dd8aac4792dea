using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Operators use their commands on a cluster that works. Half of the runs end in a resize or a
/// restore, and go on in the new cluster.</summary>
internal static class OperatorPlans
{
    public const string Name = "operators";

    private static readonly Duration Second = Duration.FromSeconds(1);

    public static readonly Profile Profile = Profile.Smoke with
    {
        Name = Name,
        About = "operators stop, drain, back up, restore and resize, and remove and add datacenters",
        Subject = [Probe.ClusterRestored, Probe.ClusterResized, FaultFamily.Drain, FaultFamily.Retirement],
        GatesMax = 4,
        DatacentersMin = 2,
        ManagersMax = 3,
        LedgerGroups = [1, 4],
        JobsMin = 4,
        JobsMax = 8,
        FaultsEnd = Second * 40,
        Beat = Second * 40,
        HasFiles = true,
        Families =
        [
            FaultFamily.Stop, FaultFamily.RollingRestart, FaultFamily.Drain, FaultFamily.StopLoad,
            FaultFamily.Retirement,
        ],
    };

    public static Plan AddTo(Plan plan)
    {
        if (plan.Seed % 2 == 1) return plan;
        var rng = Rng.Stream(plan.Seed, "rebuild");
        Duration? backupAt = plan.Seed % 4 == 0 ? rng.Between(Second * 10, Second * 35) : null;
        return plan with
        {
            Rebuild = new PlannedRebuild((int)rng.Between(1, 5), rng.Pick([1, 3]), backupAt),
            // Keys must outlive the rebuild, so that the same submissions find their jobs.
            Options = plan.Options with
            {
                Gate = plan.Options.Gate with { Idempotency = GateConfig.Default.Idempotency },
                Manager = plan.Options.Manager with { Idempotency = ManagerConfig.Default.Idempotency },
            },
        };
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>All gates, or all managers of a datacenter, get new disks in turn. Their links are narrow, so
/// each needs many seconds for its data.</summary>
internal static class ReplacementPlans
{
    public const string Name = "replacements";

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly AllClear[] Obeyed =
        [AllClear.Drain, AllClear.Status, AllClear.Probes, AllClear.Drain];

    public static readonly Profile Profile = Profile.Smoke with
    {
        Name = Name,
        About = "an operator wipes one disk after the other, each as soon as the cluster allows it",
        Subject = [Probe.AllNodesReplaced, Probe.EndedJobsArchived],
        GatesMin = 3,
        GatesMax = 5,
        DatacentersMax = 1,
        ManagersMin = 3,
        ManagersMax = 3,
        WorkersMax = 2,
        LedgerGroups = [1, 2],
        JobsMin = 12,
        JobsMax = 20,
        FaultsEnd = Second * 120,
        Beat = Second * 60,
        HasFiles = true,
        HasArchive = true,
        Families = [FaultFamily.Crash, FaultFamily.Partition, FaultFamily.ConnectionLoss, FaultFamily.Stop],
    };

    /// <summary>Only <c>drain</c> is safe while other nodes fail.</summary>
    public static bool IsQuiet(ulong seed) => seed % 4 != 0;

    public static Plan AddTo(Plan plan)
    {
        var rng = Rng.Stream(plan.Seed, Name);
        var obeys = Obeyed[plan.Seed % 4];
        var role = rng.Chance(1, 4) ? "dc-a/manager-" : "gate-";
        var nodes = rng.Shuffle(
            WorldNames.Of(plan.Topology).Where(name => name.StartsWith(role, StringComparison.Ordinal)));
        var at = rng.Between(Second * 45, Second * 60);
        var width = rng.Pick([10_000, 20_000, 100_000]);
        return plan with
        {
            Faults = [.. plan.Faults, new PlannedFault.NarrowPath(at, plan.FaultsEnd, nodes, nodes, width)],
            Operations = [.. plan.Operations, new PlannedOperation.Replace(at, Client: 0, nodes, obeys)],
        };
    }
}

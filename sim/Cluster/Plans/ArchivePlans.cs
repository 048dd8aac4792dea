using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Lets gates move every ended job to a file, and lets users ask for such jobs.</summary>
internal static class ArchivePlans
{
    private const int ReadsPerJob = 4;

    public static Plan AddTo(Plan plan)
    {
        var rng = Rng.Stream(plan.Seed, "archive");
        var archive = ArchiveConfig.Default with
        {
            Retention = Duration.FromSeconds(rng.Pick([0, 0, 10, 30])),
            JobsInMemory = 0,
            JobsPerFile = rng.Pick([1, 1, 2, 3]),
        };
        // An earlier build can have another rule for the size limit.
        var size = Rng.Stream(plan.Seed, "archive size");
        if (plan.Build is null && size.Chance(1, 2))
            archive = archive with { BytesMax = size.Pick([1000, 3000, 9000]) };
        var operations = plan.Operations.ToList();
        foreach (var (index, operation) in plan.Operations.Index())
        {
            if (operation is not PlannedOperation.Submit || operation.At >= plan.FaultsEnd) continue;
            for (var read = 0; read < ReadsPerJob; read++)
                operations.Add(
                    new PlannedOperation.Get(
                        rng.Between(operation.At, plan.FaultsEnd), operation.Client, index));
        }

        return plan with
        {
            Options = plan.Options with { Gate = plan.Options.Gate with { Archive = archive } },
            Operations = operations,
        };
    }
}

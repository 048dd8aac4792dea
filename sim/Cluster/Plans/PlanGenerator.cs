using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Creates the plan of a seed. Every part has its own random stream, so a change in one does not
/// affect the others.</summary>
public static class PlanGenerator
{
    private static readonly Duration Settling = Duration.FromMinutes(5);

    public static Plan Generate(ulong seed, Profile profile)
    {
        profile = profile.VariantOf(seed);
        var topology = TopologyOf(seed, profile);
        var families = FamiliesOf(seed, profile);
        var options = OptionsGenerator.Generate(seed, families);
        options = options with
        {
            Host = options.Host with { InvariantsEvery = profile.GetInvariantsEvery(seed) },
        };
        if (!profile.HasShortLogs) options = WithUsualLogs(options);
        else if (families.Keys.Except(FaultFamilies.OfWorkloads).Any())
            options = OptionsGenerator.WithSmallSizes(seed, options);
        else if (Rng.Stream(seed, "stop without gate").Chance(1, 2))
            options = OptionsGenerator.WithShortStopWithoutGate(options);
        // Small ledgers then need many steps for a snapshot, as large ones do, and crash between them.
        if (options.Has(FaultFamily.StepCrash))
            options = options with { Gate = options.Gate with { SnapshotStepBytes = 200 } };
        options = OptionsGenerator.WithSmallWorkers(seed, options);
        var faults = FaultGenerator.Generate(seed, profile, topology, families);
        var clientBuild = Rng.Stream(seed, "build of clients").Chance(1, 2) ? profile.Build : null;
        if (profile.Build is not null)
            faults = [.. faults, .. UpgradeGenerator.Generate(seed, topology, profile.FaultsEnd)];
        var operations = OperationGenerator.Generate(seed, profile, topology);
        var plan = new Plan(
            Plan.FormatVersion,
            seed,
            profile.Name,
            topology,
            options,
            profile.FaultsEnd,
            Settling + (options.Gate.DefaultDeadlineAllowance * 2),
            faults,
            operations,
            Overrides: [])
        {
            Build = profile.Build,
            ClientBuild = clientBuild,
            Targets = TargetGenerator.Generate(seed, profile, topology),
        };
        return LateJobs.AddTo(WithPatterns(plan, profile, families), profile);
    }

    private static Plan WithPatterns(Plan plan, Profile profile, SortedDictionary<FaultFamily, int> families)
    {
        if (profile.StreamEvery is { } every) plan = JobStream.AddTo(plan, every, profile.DemandsGoodput);
        if (profile.HasSingleFault) plan = SingleFault.AddTo(plan);
        if (profile.HasOnceSteps) plan = BeforeAfterPlans.WithFullDatacenter(plan);
        if (profile.HasWrittenJobs) plan = WrittenJobs.AddTo(TypedSettings.AddTo(plan));
        if (profile.Name == TotalPlans.Name) plan = TotalPlans.AddTo(plan);
        if (profile.Name == LastingPlans.Name) plan = LastingPlans.AddTo(plan);
        if (profile.Name == HalfBrokenPlans.Name) plan = HalfBrokenPlans.AddTo(plan);
        if (profile.Name == OperatorPlans.Name) plan = OperatorPlans.AddTo(plan);
        if (profile.Name == EmergencyPlans.Name) plan = EmergencyPlans.AddTo(plan);
        if (profile.Name == ReplacementPlans.Name) plan = ReplacementPlans.AddTo(plan);
        if (profile.Name == HostPlans.Name) plan = HostPlans.AddTo(plan);
        if (profile.HasMixedCrowd) plan = MixedCrowd.AddTo(plan);
        else if (profile.Name == Profile.Users.Name) plan = ShortAllowance.AddTo(plan);
        plan = ClientPatterns.AddTo(FaultPatterns.AddTo(plan, families));
        // Half of the worlds with typed settings keep those of the archive too.
        var keepsArchive = profile.HasWrittenJobs && Rng.Stream(plan.Seed, "typed archive").Chance(1, 2);
        return profile.HasArchive && !keepsArchive ? ArchivePlans.AddTo(plan) : plan;
    }

    private static PlanOptions WithUsualLogs(PlanOptions options) => options with
    {
        Gate = options.Gate with { SnapshotEveryRecords = GateConfig.Default.SnapshotEveryRecords },
        Manager = options.Manager with { SnapshotEveryRecords = ManagerConfig.Default.SnapshotEveryRecords },
    };

    private static PlanTopology TopologyOf(ulong seed, Profile profile)
    {
        var rng = Rng.Stream(seed, "topology");
        var gates = (int)rng.Between(profile.GatesMin, profile.GatesMax);
        var datacenters = new List<PlanDatacenter>();
        var count = rng.Between(profile.DatacentersMin, profile.DatacentersMax);
        for (var i = 0; i < count; i++)
        {
            var one = Rng.Stream(seed, "datacenter", "", (ulong)i);
            var managers = (int)one.Between(profile.ManagersMin, profile.ManagersMax);
            var workers = Enumerable.Range(0, (int)one.Between(profile.WorkersMin, profile.WorkersMax))
                .Select(_ => (int)one.Between(1, profile.WorkerCoresMax));
            datacenters.Add(new PlanDatacenter($"dc-{(char)('a' + i)}", managers, [.. workers]));
        }

        var groups = rng.Pick(profile.LedgerGroups);
        return new PlanTopology(gates, groups, datacenters, (int)rng.Between(1, profile.ClientsMax));
    }

    /// <summary>Each family is off with a probability of one half; otherwise it has a random
    /// intensity.</summary>
    private static SortedDictionary<FaultFamily, int> FamiliesOf(ulong seed, Profile profile)
    {
        var families = new SortedDictionary<FaultFamily, int>();
        if (profile.Name == TotalPlans.Name && TotalPlans.IsQuiet(seed)) return families;
        if (profile.Name == LastingPlans.Name && LastingPlans.IsQuiet(seed)) return families;
        if (profile.Name == EmergencyPlans.Name && EmergencyPlans.IsQuiet(seed)) return families;
        if (profile.Name == ReplacementPlans.Name && ReplacementPlans.IsQuiet(seed)) return families;
        if (profile.Name == HostPlans.Name && HostPlans.IsQuiet(seed)) return families;
        foreach (var family in profile.Families.Union(profile.AlwaysOn))
        {
            var rng = Rng.Stream(seed, "family", family.ToString());
            var isOn = rng.Chance(1, 2) || profile.AlwaysOn.Contains(family);
            var intensity = (int)rng.Between(1, profile.IntensityMax);
            if (isOn && !profile.AlwaysOff.Contains(family)) families.Add(family, intensity);
        }

        return families;
    }
}

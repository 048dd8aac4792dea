using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Clients;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Coverage;

/// <summary>Records the situations that only some profiles have, and exist for. Checks no rule.</summary>
public sealed class ProfileSituations() : SituationCounter("profile-situations", CheckerViews.Effects)
{
    // By place, for the nodes that have started.
    private readonly Dictionary<int, bool> _ranOtherBuild = [];

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        if (_ranOtherBuild.TryGetValue(host.Place.Index, out var before) && before && !host.IsOtherBuild)
            World.Coverage.Sometimes(Probe.NodeUpgraded);
        _ranOtherBuild[host.Place.Index] = host.IsOtherBuild;
        if (host.Errors.Crashes.Count > 0) World.Coverage.Sometimes(Probe.NodeStartedAfterPlantedError);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        if (process.Workflow.Files.Count > 0) World.Coverage.Sometimes(Probe.WorkloadGotFiles);
        if (process.Workflow.IsAfter) World.Coverage.Sometimes(Probe.AfterStepsRan);
        if (World.Plan.Build is null) return;
        var builds = World.Hosts.Where(host => host.IsRunning && host.Place.HasDisk)
            .DistinctBy(host => host.IsOtherBuild);
        if (builds.Count() == 2) World.Coverage.Sometimes(Probe.WorkloadStartedInMixedCluster);
    }

    public override void OnProcessEnded(SimProcess process)
    {
        if (process.Machine is not null) World.Coverage.Sometimes(Probe.LoadMachineRan);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.UseFile { Order: FileEffect.WritePiece { File.IsArchive: true } })
            World.Coverage.Sometimes(Probe.EndedJobsArchived);
    }

    public override void OnStopped(MassCancelRun run) => World.Coverage.Sometimes(Probe.ManyJobsCancelled);

    public override void OnDetectedStop() => World.Coverage.Sometimes(Probe.LedgerStoppedForGood);
}

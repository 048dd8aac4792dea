using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary>A rule about a world in which only the faults that stay are left.</summary>
public abstract class LastingChecker(string name, CheckerViews views) : Checker(name, views)
{
    // The times of the manual. A worker is lost after its lease and a backoff.
    private static readonly Duration AtOnce = Duration.FromSeconds(5);
    private static readonly Duration AfterLostWorker = Duration.FromSeconds(13);
    private static readonly Duration AfterLostDatacenter = Duration.FromSeconds(28);
    private static readonly Duration AfterLostQuorum = Duration.FromSeconds(35);

    // A manager's connection to a deaf worker breaks only once it leads and sends. Then the next one tries.
    private static readonly Duration AfterDeafWorker = Duration.FromSeconds(20);

    // A gate that restarts behind a cut must notice it again. It then gives up its jobs to another gate.
    private static readonly Duration ToNoticeCut = Duration.FromSeconds(8);

    // Failed views, dials and placements have their longest pauses after many faults.
    private static readonly Duration AfterStorm = Duration.FromSeconds(60);

    private static readonly Duration Forming = Duration.FromSeconds(8);

    private bool? _hasStorm;

    /// <summary>Whether the world also has faults that pass.</summary>
    protected bool HasStorm => _hasStorm ??= World.Plan.Build is not null || World.Plan.Overrides.Count > 0
        || World.Plan.Options.Families.Concat(World.Plan.Faults.Select(fault => fault.Family))
            .Any(family => family is not (FaultFamily.StaysDown or FaultFamily.SlowTarget));

    /// <summary>From when on the faults that pass are over.</summary>
    protected Instant SteadyFrom => Instant.Zero + (HasStorm ? World.Plan.FaultsEnd : Forming);

    /// <summary>The faults of the family <see cref="FaultFamily.StaysDown"/> so far, by their times.
    /// </summary>
    protected IEnumerable<IGrouping<Duration, PlannedFault>> Strikes => World.Plan.Faults
        .Where(fault => fault.Family == FaultFamily.StaysDown && Instant.Zero + fault.At <= World.Now)
        .GroupBy(fault => fault.At);

    /// <summary>When the cluster must have dealt with something that has waited since then. Each fault that
    /// it meets adds the time that the manual promises for it.</summary>
    protected Instant DueAt(Instant since)
    {
        var due = HasStorm ? Instant.Later(since, SteadyFrom + AfterStorm) : Instant.Later(since, SteadyFrom);
        foreach (var strike in Strikes.OrderBy(strike => strike.Key))
        {
            var (at, cost) = (Instant.Zero + strike.Key, strike.Max(fault => CostOf(fault, strike)));
            // It may strike again at any time.
            if (strike.Any(fault => fault is PlannedFault.StaysDown { How: Outage.Restarting })) due += cost;
            else if (at <= due + AtOnce) due = Instant.Later(due, at + cost);
        }

        // Nodes that come back make new leaders too.
        var allUpAt = World.Faults.AllUpAt;
        if (allUpAt <= World.Now && allUpAt <= due + AtOnce)
            due = Instant.Later(due, allUpAt + AfterLostDatacenter);
        return due + AtOnce;
    }

    /// <summary>The open jobs, each from the gate that knows most of it.</summary>
    protected IEnumerable<LedgerJob> OpenJobs() =>
        from ledgerGroup in Enumerable.Range(0, World.Topology.LedgerGroups)
        let newest = World.Hosts.Select(host => host.Node).OfType<GateNode>()
            .MaxBy(gate => gate.Ledger.AppliedOp(ledgerGroup))
        from job in newest?.Ledger.In(ledgerGroup) ?? []
        where !job.IsEnded
        select job;

    protected IEnumerable<SimProcess> ProcessesOf(JobId job) =>
        World.Topology.Datacenters.SelectMany(datacenter => World.Processes.Of(job, datacenter.Name));

    /// <summary>Whether a workload went wrong by itself. Other rules judge what follows from that.</summary>
    protected bool HasFailedWorkload(JobId job) => ProcessesOf(job).Any(process =>
        process.Behaviour.Fate != WorkloadFate.Completes || process.Shape.Shape != RunawayShape.None
        || process is { IsDone: true, IsOutOfLease: false, IsRunning: false, ExitCode: not 0 });

    private Duration CostOf(PlannedFault fault, IEnumerable<PlannedFault> strike) => fault switch
    {
        PlannedFault.StaysDown { How: Outage.Drained } => Duration.Zero,
        PlannedFault.StaysDown { How: Outage.Stopped } down when IsWorker(down.Node) => Duration.Zero,
        PlannedFault.StaysDown down when IsWorker(down.Node) => AfterLostWorker,
        PlannedFault.StaysDown when strike.Count() > 1 && strike.SelectMany(PlanCheck.NodesOf).All(IsManager)
            => AfterLostQuorum,
        PlannedFault.Partition { OneWay: true } cut when cut.From.All(IsManager) && cut.To.All(IsWorker) =>
            AfterLostDatacenter + (AfterDeafWorker * (cut.From.Count - 1)),
        // Gates cannot know that their answers are lost, so their wait begins when the connection breaks.
        PlannedFault.Partition { OneWay: true } cut when SilencesGates(cut) =>
            World.Plan.Options.Network.StallLimit + AfterLostDatacenter,
        PlannedFault.Crash crash when IsWorker(crash.Node) => crash.Restart,
        PlannedFault.Crash crash when IsGateBehindCut(crash.Node) =>
            crash.Restart + ToNoticeCut + AfterLostDatacenter,
        PlannedFault.Crash crash => crash.Restart + AfterLostDatacenter,
        _ => AfterLostDatacenter,
    };

    /// <summary>Whether the managers of some datacenter hear no gate after this cut.</summary>
    private bool SilencesGates(PlannedFault.Partition cut) =>
        World.Topology.Gates.All(gate => cut.From.Contains(gate.Name))
        && World.Topology.Datacenters.Any(one => one.Managers.All(manager => cut.To.Contains(manager.Name)));

    private bool IsGateBehindCut(string node) => IsGate(node)
        && Strikes.SelectMany(strike => strike).OfType<PlannedFault.Partition>()
            .Any(cut => cut.Stays && PlanCheck.NodesOf(cut).Contains(node));

    private bool IsManager(string node) => World.HostOf(node).Place.Role == NodeRole.Manager;

    private bool IsWorker(string node) => World.HostOf(node).Place.Role == NodeRole.Worker;
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>What a fault does to a cluster, as far as rules care.</summary>
[Flags]
internal enum Harm : byte
{
    None = 0,

    /// <summary>Nodes, disks or the network do not work as they should.</summary>
    Nodes = 1,

    Workloads = 2,

    /// <summary>Nodes have tight limits or different settings, or the plan changes single messages.</summary>
    Settings = 4,

    WallClocks = 8,

    MonotonicClocks = 16,

    /// <summary>A process stands still, or is slow.</summary>
    Stalls = 32,

    Clocks = WallClocks | MonotonicClocks,

    Any = Nodes | Workloads | Settings | Clocks,
}

/// <summary>A time in which a fault disturbs a part of the cluster.</summary>
/// <param name="Until">Includes the time that the cluster needs to get over it.</param>
/// <param name="Homes">The datacenters that it hits, or <see cref="FaultHits.Gates"/>.</param>
/// <param name="Fault">Null for a family that strikes all the time.</param>
internal sealed record Hit(
    Harm Harm, Instant At, Instant Until, IReadOnlyList<string> Homes, PlannedFault? Fault = null);

/// <summary>When and where the faults of a plan disturb the cluster. Rules use it to widen their bounds for
/// the jobs that were hit, and for no others.</summary>
internal sealed class FaultHits(World world)
{
    /// <summary>The home of gates and clients. What hits them hits every job.</summary>
    public const string Gates = "";

    // Pauses between dials, views and retries grow while faults go on.
    private static readonly Duration AftermathMin = Duration.FromSeconds(30);
    private static readonly Duration AftermathMax = Duration.FromSeconds(90);

    private (Plan? Plan, Instant AllUpAt) _madeFor;
    private List<Hit> _all = [];
    private (PlannedFault? Fault, Instant Until) _lone;

    /// <summary>The first fault, if it is a simple one and no other has hit so far.</summary>
    public PlannedFault? Lone => All.Count > 0 && world.Now < _lone.Until ? _lone.Fault : null;

    /// <summary>Earliest first.</summary>
    public List<Hit> All
    {
        get
        {
            if (!ReferenceEquals(_madeFor.Plan, world.Plan) || _madeFor.AllUpAt != world.Faults.AllUpAt)
                Make();
            return _all;
        }
    }

    /// <param name="datacenter">Null for any.</param>
    public IEnumerable<Hit> Between(Harm harm, Instant from, Instant until, string? datacenter) =>
        All.TakeWhile(hit => hit.At <= until).Where(hit => (hit.Harm & harm) != Harm.None && hit.Until >= from
            && (datacenter is null || hit.Homes.Contains(Gates) || hit.Homes.Contains(datacenter)));

    /// <summary>Slow networks and disks keep a tail after the faults. A message then takes up to five times
    /// as long, and an answer may wait for two syncs.</summary>
    public Duration SlowestAnswerTo(SimHost replica)
    {
        var (network, disk) = (world.Plan.Options.Network, world.Plan.Options.Disk);
        var isFar = replica.Place.Role == NodeRole.Gate && network.TailDoublings > 0;
        return (isFar ? network.WanLatencyMax * 10 : default) + (disk.SyncMin * (2L << disk.TailDoublings));
    }

    private void Make()
    {
        var plan = world.Plan;
        _madeFor = (plan, world.Faults.AllUpAt);
        _all =
        [
            .. plan.Options.Families.SelectMany(HitsOf)
                .Concat(plan.Overrides.Take(1).Select(_ => ForGood(Harm.Settings)))
                .Concat(plan.Faults.Where(fault => fault.At < plan.FaultsEnd).SelectMany(HitsOf))
                .OrderBy(hit => hit.At),
        ];
        var first = _all.FirstOrDefault()?.Fault;
        var second = _all.Find(hit => !ReferenceEquals(hit.Fault, first));
        _lone = (first is not null && SingleFault.IsSimple(first, plan)
            ? first
            : null, second?.At ?? Instant.Never);
    }

    private static Hit ForGood(Harm harm) => new(harm, Instant.Zero, Instant.Never, [Gates]);

    private IEnumerable<Hit> HitsOf(FaultFamily family)
    {
        var until = Instant.Zero + world.Plan.FaultsEnd + AftermathMax;
        if (family is FaultFamily.Latency or FaultFamily.Loss or FaultFamily.Reordering
            or FaultFamily.Corruption or FaultFamily.Drain)
            yield return new Hit(Harm.Nodes, Instant.Zero, until, [Gates]);
        if (family is FaultFamily.Workload or FaultFamily.Runaway)
            yield return new Hit(Harm.Workloads, Instant.Zero, until, [Gates]);
        if (family is FaultFamily.TightLimits or FaultFamily.Reconfiguration)
            yield return ForGood(Harm.Settings);
    }

    private IEnumerable<Hit> HitsOf(PlannedFault fault)
    {
        // A slow target must not affect the cluster.
        if (fault is PlannedFault.SlowTarget) yield break;

        var (at, end) = (Instant.Zero + fault.At, EndOf(fault));
        var until = end == Instant.Never
            ? end
            : end + Duration.Shorter(AftermathMin + (end - at), AftermathMax);
        var stalls = fault is PlannedFault.Pause or PlannedFault.SlowProcess
            or PlannedFault.StaysDown { How: Outage.Frozen };
        var hit = new Hit(stalls ? Harm.Nodes | Harm.Stalls : Harm.Nodes, at, until, HomesOf(fault), fault);
        yield return hit;
        if (fault is PlannedFault.HalfBroken { Defect: Defect.NoProgram or Defect.NoRoom or Defect.NoRoute })
            yield return hit with { Harm = Harm.Workloads };
        // Nobody sets a clock right again.
        if (fault is PlannedFault.WallJump)
            yield return hit with { Harm = Harm.WallClocks, Until = Instant.Never };
        if (fault is PlannedFault.ClockRate or PlannedFault.ClockStep)
            yield return hit with { Harm = Harm.MonotonicClocks, Until = Instant.Never };
    }

    private Instant EndOf(PlannedFault fault)
    {
        if (fault.Family == FaultFamily.QuorumLoss) return Instant.Never;
        if (fault.IsLasting) return Instant.Later(world.Faults.AllUpAt, Instant.Zero + fault.At);

        var healed = world.Plan.FaultsEnd;
        return Instant.Zero + Duration.Shorter(healed, fault switch
        {
            PlannedFault.Crash { Point: CrashPoint.Anywhere } crash => crash.At + crash.Restart,
            PlannedFault.DiskLoss loss => loss.At + loss.Restart,
            PlannedFault.Pause pause => pause.At + pause.Length,
            PlannedFault.Stop stop => stop.At + stop.Within + stop.Restart,
            PlannedFault.ConnectionLoss or PlannedFault.ClockStep or PlannedFault.WallJump => fault.At,
            // The others wait for a moment to strike, or last until the world heals.
            _ => FaultDriver.EndOf(fault) ?? healed,
        });
    }

    /// <summary>A cut that treats all gates alike hits only the datacenter on one of its sides. If it
    /// stops only what the gates send, their connections break one by one, which is not alike.</summary>
    private List<string> HomesOf(PlannedFault fault)
    {
        if (fault is not PlannedFault.Partition cut) return HomesOf(PlanCheck.NodesOf(fault));
        if (cut.OneWay && cut.From.Contains(world.Topology.Gates[0].Name)) return [Gates];

        foreach (var (side, other) in new[] { (cut.From, cut.To), (cut.To, cut.From) })
        {
            var gates = world.Topology.Gates.Count(gate => other.Contains(gate.Name));
            if (HomesOf(side) is [not Gates] home && (gates == 0 || gates == world.Topology.Gates.Count))
                return home;
        }

        return [Gates];
    }

    private List<string> HomesOf(IEnumerable<string> nodes) =>
        [.. nodes.Select(node => world.HostOf(node).Place.Datacenter).Distinct()];
}

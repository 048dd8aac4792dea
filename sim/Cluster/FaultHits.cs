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

    /// <summary>A node, a disk or a path is out of order for some time.</summary>
    Outages = 1,

    Workloads = 2,

    /// <summary>Nodes have tight limits or different settings, or the plan changes single messages.</summary>
    Settings = 4,

    WallClocks = 8,

    MonotonicClocks = 16,

    /// <summary>A process stands still, or is slow.</summary>
    Stalls = 32,

    /// <summary>Datagrams are lost, and messages are a little late or repeated.</summary>
    Noise = 64,

    /// <summary>A node runs and answers, but refuses work, does it badly or tells wrong numbers.</summary>
    Service = 128,

    Failures = Outages | Service,

    Nodes = Failures | Noise,

    Clocks = WallClocks | MonotonicClocks,

    Any = Nodes | Workloads | Settings | Clocks,
}

/// <summary>A time in which a fault disturbs a part of the cluster.</summary>
/// <param name="Until">Includes the time that the cluster needs to get over it.</param>
/// <param name="From">One end of the paths that it hits. A node that is hit is at both ends.</param>
/// <param name="Fault">Null if the plan does not tell its time.</param>
internal sealed record Hit(
    Harm Harm, Instant At, Instant Until, List<NodePlace> From, List<NodePlace> To,
    PlannedFault? Fault = null);

/// <summary>When and where the faults of a plan disturb the cluster. Rules about time use it to excuse the
/// jobs that were hit, and no others.</summary>
internal sealed class FaultHits(World world)
{
    // A lease must end. Pauses between dials, views and retries grow while faults go on.
    private static readonly Duration AftermathMin = Duration.FromSeconds(13);
    public static readonly Duration AftermathMax = Duration.FromSeconds(30);

    // Outages whose time no plan tells.
    private readonly List<Hit> _seen = [];
    private (Plan? Plan, Instant AllUpAt) _madeFor;
    private List<Hit> _all = [];

    // Those that were not over at some time, and when the first of them ends. Most questions are about now.
    private List<Hit>? _current;
    private Instant _currentUntil;

    /// <summary>Whether a search holds messages and syncs back until the world heals. Set it before the
    /// run.</summary>
    public bool AreEventsHeld { get; set; }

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

    public IEnumerable<Hit> Between(Harm harm, Instant from, Instant until, Scope scope)
    {
        var hits = ListCandidates(from);
        var at = -1;
        while ((at = FindIndex(hits, at + 1, new Question(harm, from, until, scope))) >= 0)
            yield return hits[at];
    }

    /// <summary>The first of <see cref="Between"/>; null if there is none.</summary>
    public Hit? FindFirst(Harm harm, Instant from, Instant until, Scope scope)
    {
        var hits = ListCandidates(from);
        var at = FindIndex(hits, 0, new Question(harm, from, until, scope));
        return at < 0 ? null : hits[at];
    }

    /// <summary>The fault that hits these nodes now, if it is simple and no other has met it.</summary>
    public PlannedFault? FindLone(Harm harm, Scope scope)
    {
        if (FindFirst(harm, world.Now, world.Now, scope) is not { Fault: { } fault } first) return null;
        var since = new Question(harm, first.At, world.Now, scope);
        for (var at = FindIndex(_all, 0, since); at >= 0; at = FindIndex(_all, at + 1, since))
            if (!ReferenceEquals(_all[at].Fault, fault)) return null;
        return SingleFault.IsSimple(fault, world.Plan) ? fault : null;
    }

    /// <summary>Slow networks and disks keep a tail after the faults. A message then takes up to five times
    /// as long, and an answer may wait for two syncs.</summary>
    public Duration SlowestAnswerTo(SimHost replica)
    {
        var (network, disk) = (world.Plan.Options.Network, world.Plan.Options.Disk);
        var isFar = replica.Place.Role == NodeRole.Gate && network.TailDoublings > 0;
        return (isFar ? network.WanLatencyMax * 10 : default) + (disk.SyncMin * (2L << disk.TailDoublings));
    }

    public void AddOutage(NodePlace from, NodePlace to, Instant end)
    {
        var hit = new Hit(Harm.Outages, world.Now, AddAftermath(world.Now, end), [from], [to]);
        All.Insert(All.FindLastIndex(one => one.At <= hit.At) + 1, hit);
        _seen.Add(hit);
        _current = null;
    }

    public void OnProcessEnded(SimHost host)
    {
        var restart = world.Plan.Faults
            .Where(fault =>
                Instant.Zero + fault.At <= world.Now && PlanCheck.NodesOf(fault).Contains(host.Id.Name))
            // A process that stands still stops later than planned.
            .Max(fault => fault is PlannedFault.Stop stop && host.HamperedUntil > Instant.Zero + stop.At
                ? stop.Restart
                : FindDelayedRestart(fault));
        if (restart is null) return;

        var (end, healed) = (world.Now + restart.Value, Instant.Zero + world.Plan.FaultsEnd);
        AddOutage(host.Place, host.Place, world.Now < healed ? Instant.Sooner(end, healed) : end);
    }

    private static int FindIndex(List<Hit> hits, int start, in Question asked)
    {
        for (var at = start; at < hits.Count && hits[at].At <= asked.Until; at++)
        {
            var hit = hits[at];
            if (hit.Until >= asked.From && (hit.Harm & asked.Harm) != Harm.None && asked.Scope.IsHitBy(hit))
                return at;
        }

        return -1;
    }

    private List<Hit> ListCandidates(Instant from)
    {
        var all = All;
        if (from < world.Now) return all;
        if (_current is not null && world.Now <= _currentUntil) return _current;

        _current = all.FindAll(hit => hit.Until >= world.Now);
        _currentUntil = _current.Select(hit => hit.Until).DefaultIfEmpty(Instant.Never).Min();
        return _current;
    }

    /// <summary>Null unless the fault waits for its moment. Such a fault hits only when it ends a
    /// process.</summary>
    private static Duration? FindDelayedRestart(PlannedFault fault) => fault switch
    {
        PlannedFault.Crash { Point: not CrashPoint.Anywhere } crash => crash.Restart,
        PlannedFault.DiskError error => error.Restart,
        PlannedFault.WriteError error => error.Restart,
        PlannedFault.PlantedError error => error.Restart,
        _ => null,
    };

    private static Instant AddAftermath(Instant at, Instant end) => end == Instant.Never
        ? end
        : end + Duration.Shorter(AftermathMin + (end - at), AftermathMax);

    private void Make()
    {
        var plan = world.Plan;
        _madeFor = (plan, world.Faults.AllUpAt);
        _current = null;
        _all =
        [
            .. plan.Options.Families.SelectMany(HitsOf)
                .Concat(plan.Overrides.Take(1).Select(_ => HitAll(Harm.Settings | Harm.Noise, Instant.Never)))
                .Concat(plan.Faults.Where(fault => fault.At < plan.FaultsEnd).SelectMany(HitsOf))
                .Concat(_seen).OrderBy(hit => hit.At),
        ];
        if (AreEventsHeld) _all.Insert(0, HitAll(Harm.Outages, Instant.Zero + plan.FaultsEnd + AftermathMax));
    }

    private Hit HitAll(Harm harm, Instant until) =>
        new(harm, Instant.Zero, until, [.. world.Places], [.. world.Places]);

    private IEnumerable<Hit> HitsOf(FaultFamily family)
    {
        var until = Instant.Zero + world.Plan.FaultsEnd + AftermathMin;
        if (family is FaultFamily.Latency or FaultFamily.Loss or FaultFamily.Reordering
            or FaultFamily.Corruption)
            yield return HitAll(Harm.Noise, until);
        if (family is FaultFamily.Drain) yield return HitAll(Harm.Service, until);
        if (family is FaultFamily.Workload or FaultFamily.Runaway)
            yield return HitAll(Harm.Workloads, until);
        if (family is FaultFamily.TightLimits or FaultFamily.Reconfiguration)
            yield return HitAll(Harm.Settings, Instant.Never);
    }

    private IEnumerable<Hit> HitsOf(PlannedFault fault)
    {
        // A slow target must not affect the cluster.
        if (fault is PlannedFault.SlowTarget || FindDelayedRestart(fault) is not null) yield break;

        var at = Instant.Zero + fault.At;
        var until = AddAftermath(at, EndOf(fault));
        var (from, to) = EndsOf(fault);
        var hit = new Hit(HarmOf(fault), at, until, PlacesOf(from), PlacesOf(to), fault);
        yield return hit;
        if (SplitsGates(hit))
        {
            var gates = PlacesOf(world.Topology.Gates.Select(gate => gate.Name));
            yield return hit with { Harm = Harm.Service, From = gates, To = gates };
        }

        // The gates restart when a datacenter leaves or returns.
        if (fault is PlannedFault.Retired) yield return HitAll(Harm.Outages, until) with { At = at };
        // Nobody sets a clock right again.
        if (fault is PlannedFault.WallJump)
            yield return hit with { Harm = Harm.WallClocks, Until = Instant.Never };
        if (fault is PlannedFault.ClockRate or PlannedFault.ClockStep)
            yield return hit with { Harm = Harm.MonotonicClocks, Until = Instant.Never };
    }

    /// <summary>Whether only some gates lose a datacenter, and so hand their jobs over. If a fault stops only
    /// what the gates send, their connections break one by one. A late copy of a message keeps one gate
    /// in touch for longer.</summary>
    private bool SplitsGates(Hit hit)
    {
        var ends = hit.From.Union(hit.To).ToList();
        var gates = ends.Count(place => place.Role == NodeRole.Gate);
        return gates > 0 && ends.Exists(place => place.Role == NodeRole.Manager)
            && (gates < world.Topology.Gates.Count
                || hit.Fault is not PlannedFault.Partition { OneWay: false }
                || world.Plan.Options.Families.Contains(FaultFamily.Duplication));
    }

    private static Harm HarmOf(PlannedFault fault) => fault switch
    {
        PlannedFault.Pause or PlannedFault.SlowProcess or PlannedFault.LateTimers
            or PlannedFault.StaysDown { How: Outage.Frozen } => Harm.Outages | Harm.Stalls,
        PlannedFault.HalfBroken { Defect: Defect.NoProgram or Defect.NoRoom or Defect.NoRoute } =>
            Harm.Service | Harm.Workloads,
        PlannedFault.HalfBroken { Defect: Defect.Unreadable } or PlannedFault.ReadError
            or PlannedFault.Straggler or PlannedFault.FalseCapacity or PlannedFault.PoisonedDigest
            or PlannedFault.WallJump or PlannedFault.StaysDown { How: Outage.Drained } => Harm.Service,
        PlannedFault.Replay or PlannedFault.EarlyTimers
            or PlannedFault.ClockRate => Harm.Noise,
        _ => Harm.Outages,
    };

    private Instant EndOf(PlannedFault fault)
    {
        if (fault.Family == FaultFamily.QuorumLoss) return Instant.Never;
        if (fault.IsLasting) return Instant.Later(world.Faults.AllUpAt, Instant.Zero + fault.At);

        var healed = world.Plan.FaultsEnd;
        return Instant.Zero + Duration.Shorter(healed, fault switch
        {
            PlannedFault.Crash crash => crash.At + crash.Restart,
            PlannedFault.DiskLoss { IsAllowed: true } when world.Plan.Story is not null => healed,
            PlannedFault.DiskLoss loss => loss.At + loss.Restart,
            PlannedFault.Pause pause => pause.At + pause.Length,
            PlannedFault.Stop stop => stop.At + stop.Within + stop.Restart,
            PlannedFault.ConnectionLoss or PlannedFault.ClockStep or PlannedFault.WallJump => fault.At,
            // Some last until the world heals.
            _ => FaultDriver.EndOf(fault) ?? healed,
        });
    }

    private static (IEnumerable<string> From, IEnumerable<string> To) EndsOf(PlannedFault fault) =>
        fault switch
        {
            PlannedFault.Partition cut => (cut.From, cut.To),
            PlannedFault.OfPaths paths => (paths.From, paths.To),
            PlannedFault.ConnectionLoss loss => ([loss.A], [loss.B]),
            _ => (PlanCheck.NodesOf(fault), PlanCheck.NodesOf(fault)),
        };

    private List<NodePlace> PlacesOf(IEnumerable<string> nodes) =>
        [.. nodes.Select(node => world.HostOf(node).Place)];

    private readonly record struct Question(Harm Harm, Instant From, Instant Until, Scope Scope);
}

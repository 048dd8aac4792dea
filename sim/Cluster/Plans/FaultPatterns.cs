using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>Draws one strike of a family from <see cref="FaultFamily.Replay"/> on. A strike can be several
/// simple faults, so a shrinker can keep only those that matter.</summary>
internal sealed partial class FaultPatterns
{
    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration Millisecond = Duration.FromMilliseconds(1);

    private readonly Plan _plan;
    private readonly Rng _rng;
    private readonly Duration _at;
    private readonly Duration _until;
    private readonly List<string> _all;

    private FaultPatterns(Plan plan, Rng rng)
    {
        (_plan, _rng) = (plan, rng);
        _at = rng.Between(Second * 2, plan.FaultsEnd - Second);
        _until = _at + rng.Between(Second / 2, Second * rng.Pick([2, 6, 15]));
        _all = [.. WorldNames.Of(plan.Topology)];
    }

    private List<string> Gates => Named("gate-");

    private List<string> Managers => Named("/manager-");

    private List<string> Workers => Named("/worker-");

    private List<string> Clients => Named("client-");

    private List<string> Disks => [.. Gates, .. Managers];

    private List<string> Servers => [.. Disks, .. Workers];

    public static Plan AddTo(Plan plan, IReadOnlyDictionary<FaultFamily, int> families)
    {
        var faults =
            from family in families
            where family.Key >= FaultFamily.Replay
            from strike in Enumerable.Range(0, (family.Value + 1) / 2)
            let rng = Rng.Stream(plan.Seed, "fault", family.Key.ToString(), (ulong)strike)
            let patterns = new FaultPatterns(plan, rng)
            from fault in patterns.OfNetwork(family.Key).Concat(patterns.OfNodes(family.Key))
            select fault.Family == family.Key ? fault : fault with { PartOf = family.Key };
        return plan with
        {
            Faults = [.. plan.Faults, .. faults],
            Options = families.ContainsKey(FaultFamily.TightLimits)
                ? OptionsGenerator.WithTightLimits(plan.Seed, plan.Options)
                : plan.Options,
        };
    }

    private IEnumerable<PlannedFault> OfNodes(FaultFamily family) => family switch
    {
        FaultFamily.StepCrash => [StepCrash()],
        FaultFamily.CrashLoop => CrashLoop(_rng.Pick(Servers)),
        FaultFamily.LongPause => new[] { Disks, Workers }.Select(nodes =>
            new PlannedFault.Pause(_at, _rng.Pick(nodes), _plan.Options.Manager.DeadAfterTakeover)),
        FaultFamily.QuorumCrash => QuorumOf(Ledger(copiesMin: 2)).Select(node => Crash(_at, node)),
        FaultFamily.DatacenterCrash => Named(_rng.Pick(_plan.Topology.Datacenters).Name + "/")
            .Select(node => Crash(_at, node) with { Extent = CrashExtent.Machine }),
        FaultFamily.RollingRestart => _rng.Pick([Gates, Managers, Workers]).Select((node, i) =>
            new PlannedFault.Stop(_at + (Second * 3 * i), node, Second * 2, Second / 10)),
        FaultFamily.NewIdentity => ReplaceWorker(),
        FaultFamily.StaysDown => new LastingStrikes(_plan, _rng).DrawLasting(_at),
        FaultFamily.HalfBroken => [new LastingStrikes(_plan, _rng).DrawDefect(_at)],
        FaultFamily.Retirement =>
            Retire(_plan.Topology.Datacenters[^1].Name, _at / 2, _until + (Second * 20)),
        FaultFamily.WriteError => [new PlannedFault.WriteError(_at, _rng.Pick(Disks), Second)],
        FaultFamily.ReadError =>
            QuorumOf(Ledger(copiesMin: 1)).Select(node => new PlannedFault.ReadError(_at / 4, _until, node)),
        FaultFamily.DiskDamage => Enumerable.Range(1, 3)
            .Select(i => Loss(_at * i / 3, _rng.Pick(Ledger(copiesMin: 3)), Damage())),
        FaultFamily.OlderDisk => PutBackDisk(_rng.Pick(Ledger(copiesMin: 3))),
        FaultFamily.QuorumLoss => LoseQuorum(),
        FaultFamily.ClockStep => [ClockStep(_rng.Pick(_all))],
        FaultFamily.Timers =>
        [
            new PlannedFault.EarlyTimers(_at, _until, _rng.Pick(_all), Millisecond * _rng.Between(1, 50)),
            new PlannedFault.LateTimers(_at, _until, _rng.Pick(_all), Millisecond * _rng.Between(5, 2000)),
        ],
        FaultFamily.Straggler =>
            [new PlannedFault.Straggler(_at / 2, _until, _rng.Pick(Workers), (int)_rng.Between(2, 10))],
        FaultFamily.FalseCapacity => Lie(_rng.Pick(Enum.GetValues<CapacityLie>())),
        FaultFamily.PoisonedDigest =>
        [
            new PlannedFault.PoisonedDigest(
                _at / 2, _until, _rng.Pick(Workers), _rng.Pick([Duration.Zero, Second, Second * 60_000])),
        ],
        FaultFamily.Reconfiguration => [Reconfigure()],
        FaultFamily.StopLoad =>
            [new PlannedFault.StopLoad(_at, _until, _rng.Pick([.. Managers, .. Workers]))],
        FaultFamily.WrongIdentity => [MixUp(_rng.Shuffle(Disks))],
        _ => [],
    };

    private PlannedFault.Crash Crash(Duration at, string node) => new(
        at, node, CrashPoint.Anywhere, _rng.Pick(Enum.GetValues<CrashExtent>()),
        _rng.Between(Millisecond * 10, _until - _at));

    private PlannedFault.Crash StepCrash() => Crash(_at, _rng.Pick(Disks)) with
    {
        Point = (CrashPoint)_rng.Between((long)CrashPoint.AfterAppend, (long)CrashPoint.AfterRename),
        Skips = (int)_rng.Below(3),
    };

    /// <summary>After each crash, the start crashes too, in one of its syncs.</summary>
    private IEnumerable<PlannedFault> CrashLoop(string node)
    {
        var restart = Millisecond * 10;
        var at = _at;
        for (var rounds = _rng.Between(2, 4); rounds > 0; rounds--)
        {
            yield return Crash(at, node) with { Restart = restart };
            yield return Crash(at + restart + (Millisecond / 2), node) with
            {
                Point = CrashPoint.DuringSync,
                Skips = (int)_rng.Below(6),
                Restart = restart,
            };
            at += _rng.Between(Second / 2, Second * 3);
        }
    }

    /// <summary>As the manual says: a datacenter stops before the gates lose it, and starts after they have
    /// it again.</summary>
    private IEnumerable<PlannedFault> Retire(string datacenter, Duration at, Duration until)
    {
        var turn = Second * 2;
        var back = until + (turn * Gates.Count);
        yield return new PlannedFault.Retired(at, until, WorldNames.Manager(datacenter, 0));
        foreach (var node in Named($"{datacenter}/"))
            yield return new PlannedFault.Stop(at, node, Second, back - at);
        foreach (var (index, gate) in Gates.Index())
        {
            yield return new PlannedFault.Stop(at + (turn * (index + 1)), gate, Second, Second / 10);
            yield return new PlannedFault.Stop(until + (turn * index), gate, Second, Second / 10);
        }
    }

    /// <summary>The new worker is kept from its first start until the old one is gone.</summary>
    private IEnumerable<PlannedFault> ReplaceWorker()
    {
        var workers = _rng.Shuffle(Named(_rng.Pick(_plan.Topology.Datacenters).Name + "/worker-"));
        if (workers.Count < 2) yield break;
        yield return Crash(Duration.Zero, workers[0]) with { Restart = _at };
        yield return Crash(_at, workers[1]) with { Restart = _plan.FaultsEnd };
    }

    private IEnumerable<PlannedFault> PutBackDisk(string node) =>
        [Loss(_at / 3, node, DiskLossKind.Everything), Loss(_until, node, DiskLossKind.OlderDisk)];

    private IEnumerable<PlannedFault> LoseQuorum()
    {
        var ledger = Ledger(copiesMin: 1);
        return (_rng.Chance(1, 4) ? ledger : QuorumOf(ledger)).Select(node => Loss(
            _at + _rng.Between(Duration.Zero, Second / 2),
            node,
            _rng.Pick([DiskLossKind.Everything, DiskLossKind.OneFile, Damage()])));
    }

    private PlannedFault.DiskLoss Loss(Duration at, string node, DiskLossKind kind) =>
        new(at, node, kind, _rng.Between(Millisecond * 10, Second * 2));

    private DiskLossKind Damage() =>
        (DiskLossKind)_rng.Between((long)DiskLossKind.Log, (long)DiskLossKind.MisdirectedRead);

    /// <summary>Gates and managers time the leases of others, so their steps stay within the margin of a
    /// lease.</summary>
    private PlannedFault.ClockStep ClockStep(string node) =>
        new(_at, node, _rng.Between(Millisecond, Disks.Contains(node) ? Millisecond * 50 : Second * 20));

    private IEnumerable<PlannedFault> Lie(CapacityLie lie) =>
        Named(_rng.Pick(_plan.Topology.Datacenters).Name + "/manager-")
            .Select(manager => new PlannedFault.FalseCapacity(_at, _until + (Second * 5), manager, lie));

    private PlannedFault.Stop Reconfigure() => new(_at / 2, _rng.Pick(Disks), Second, Second / 10)
    {
        Settings = OptionsGenerator.Changed(_plan.Options.Gate, _rng),
    };

    private PlannedFault.WrongIdentity MixUp(List<string> nodes) => new(_at, nodes[0], nodes[1]);

    /// <summary>The nodes of a ledger with so many copies; the gates if there is none.</summary>
    private List<string> Ledger(int copiesMin) => _rng.Pick(
        _plan.Topology.Datacenters.Select(datacenter => Named(datacenter.Name + "/manager-")).Append(Gates)
            .Where(nodes => nodes.Count >= copiesMin).DefaultIfEmpty(Gates).ToList());

    private List<string> QuorumOf(List<string> nodes) => _rng.Shuffle(nodes)[..((nodes.Count / 2) + 1)];

    private List<string> Named(string part) =>
        _all.FindAll(name => name.Contains(part, StringComparison.Ordinal));
}

using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Network;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Triggers the planned faults, and heals the world after them.</summary>
public sealed class FaultDriver
{
    private readonly World _world;

    public FaultDriver(World world)
    {
        _world = world;
        (Lasting, Hits) = (new LastingFaults(world), new FaultHits(world));
        AllUpAt = Instant.Zero + world.Plan.FaultsEnd;
        if (world.Plan.Faults.Any(fault => fault.IsLasting && fault.At < world.Plan.FaultsEnd))
        {
            AllUpAt += LastingFaults.Term;
            world.Scheduler.At(AllUpAt, new PlainEvent(SimEvent.World, 2, "the rest heals", EndTerm));
        }

        for (var i = 0; i < world.Plan.Faults.Count; i++)
        {
            var fault = world.Plan.Faults[i];
            if (fault.At < world.Plan.FaultsEnd) Schedule(fault.At, fault, i, () => Begin(fault));
            if (EndOf(fault) is { } end && end < world.Plan.FaultsEnd)
                Schedule(end, fault, i + world.Plan.Faults.Count, () => End(fault));
        }

        world.Scheduler.At(
            Instant.Zero + world.Plan.FaultsEnd, new PlainEvent(SimEvent.World, 1, "the world heals", Heal));
        if (world.Plan.Options.Network.TailDoublings > 0) world.Coverage.Fired(FaultFamily.Latency);
    }

    /// <summary>From when on all nodes and links work again, at the latest.</summary>
    public Instant AllUpAt { get; private set; }

    internal LastingFaults Lasting { get; }

    internal FaultHits Hits { get; }

    internal SecondProcess? Clone { get; private set; }

    /// <summary>Adds a fault to the plan, and begins it before the next event.</summary>
    internal void Inject(PlannedFault fault)
    {
        _world.Plan = _world.Plan with { Faults = [.. _world.Plan.Faults, fault] };
        Begin(fault);
        if (EndOf(fault) is { } end) Schedule(end, fault, _world.Plan.Faults.Count, () => End(fault));
    }

    /// <summary>Ends the faults now, before the planned time.</summary>
    internal void HealEarly()
    {
        _world.Plan = _world.Plan with { FaultsEnd = _world.Now - Instant.Zero };
        AllUpAt = _world.Now;
        Heal();
    }

    /// <summary>Ends the faults that have outlasted the others.</summary>
    internal void EndLasting()
    {
        if (Lasting.Active.Count == 0) return;

        AllUpAt = _world.Now;
        foreach (var cut in Lasting.EndAll().OfType<PlannedFault.Partition>())
            ForEachWay(cut, _world.Network.Unblock);
    }

    private void EndTerm()
    {
        if (Lasting.Active.Count > 0) _world.Coverage.Sometimes(Probe.ExcusedReplicaNeeded);
        EndLasting();
    }

    private void Schedule(Duration at, PlannedFault fault, int number, Action then) =>
        _world.Scheduler.At(
            Instant.Zero + at, new PlainEvent(SimEvent.World, 1000 + (ulong)number, fault.ToString(), then));

    private void Begin(PlannedFault fault)
    {
        if (fault.IsLasting) Lasting.Begin(fault);
        switch (fault)
        {
            case PlannedFault.StaysDown or PlannedFault.HalfBroken:
                break;
            case PlannedFault.Cloned cloned:
                Clone = new SecondProcess(_world, HostOf(cloned.Node));
                break;
            case PlannedFault.Restored restored:
                ClusterRebuild.RestoreManagers(_world, HostOf(restored.Node));
                break;
            case PlannedFault.Partition partition:
                _world.Coverage.Fired(fault.Family);
                ForEachWay(partition, _world.Network.Block);
                break;
            case PlannedFault.PlantedError error:
                foreach (var host in _world.Hosts) host.Errors.Plant(error);
                break;
            case PlannedFault.ConnectionLoss loss:
                _world.Network.Reset(PlaceOf(loss.A), PlaceOf(loss.B));
                break;
            case PlannedFault.OfPaths paths:
                _world.Network.Hamper(paths, isOn: true);
                break;
            default:
                BeginOnMachine(fault);
                break;
        }
    }

    private void BeginOnMachine(PlannedFault fault)
    {
        switch (fault)
        {
            case PlannedFault.OfNode one:
                HostOf(one.Node).BeginFault(one);
                break;
            case PlannedFault.Crash crash:
                HostOf(crash.Node).Arm(crash);
                break;
            case PlannedFault.DiskStall or PlannedFault.DiskFull:
                _world.Coverage.Fired(fault.Family);
                HamperDisk(fault);
                break;
            case PlannedFault.DiskError error:
                HostOf(error.Node).FailNextSync(error.Restart);
                break;
            case PlannedFault.DiskLoss loss:
                LoseDisk(loss);
                break;
            case PlannedFault.SlowProcess slow:
                _world.Coverage.Fired(FaultFamily.SlowProcess);
                HostOf(slow.Node).SlowBy = slow.PerBatch;
                break;
            case PlannedFault.SlowTarget slow:
                _world.Coverage.Fired(FaultFamily.SlowTarget);
                _world.Targets.Slow(slow, slow.Times);
                break;
            case PlannedFault.Pause pause:
                _world.Coverage.Fired(fault.Family);
                HostOf(pause.Node).Pause(pause.Length);
                break;
            case PlannedFault.Stop stop:
                HostOf(stop.Node).AskToStop(stop);
                break;
            case PlannedFault.ClockRate or PlannedFault.WallJump:
                _world.Coverage.Fired(FaultFamily.Clock);
                SetClock(fault);
                break;
            default:
                throw new UnreachableException($"unhandled {fault}");
        }
    }

    private void HamperDisk(PlannedFault fault)
    {
        if (fault is PlannedFault.DiskStall stall) HostOf(stall.Node).DiskStall = stall.PerSync;
        if (fault is PlannedFault.DiskFull full) HostOf(full.Node).FillDisk(true);
    }

    private void SetClock(PlannedFault fault)
    {
        if (fault is PlannedFault.ClockRate rate) HostOf(rate.Node).SetClockRate(rate.PerThousand);
        if (fault is PlannedFault.WallJump jump) HostOf(jump.Node).Clock.SetWall(jump.Milliseconds);
    }

    private void End(PlannedFault fault)
    {
        switch (fault)
        {
            case PlannedFault.Partition partition:
                ForEachWay(partition, _world.Network.Unblock);
                break;
            case PlannedFault.OfPaths paths:
                _world.Network.Hamper(paths, isOn: false);
                break;
            case PlannedFault.Lasting lasting:
                HostOf(lasting.Node).EndFault(lasting);
                break;
            case PlannedFault.DiskStall stall:
                HostOf(stall.Node).DiskStall = Duration.Zero;
                break;
            case PlannedFault.DiskFull full:
                HostOf(full.Node).FillDisk(false);
                break;
            case PlannedFault.SlowProcess slow:
                HostOf(slow.Node).SlowBy = Duration.Zero;
                break;
            case PlannedFault.SlowTarget slow:
                _world.Targets.Slow(slow, times: 1);
                break;
            default:
                throw new UnreachableException($"{fault} has no end");
        }
    }

    // Only as many disks may be lost at the same time as the quorums allow: one of three to five.
    private void LoseDisk(PlannedFault.DiskLoss loss)
    {
        var host = HostOf(loss.Node);
        if (loss.Family == FaultFamily.QuorumLoss || loss.IsAllowed || IsSpare(host))
            host.LoseDisk(loss);
    }

    /// <summary>Whether the others that keep its ledgers are a quorum, and all are well.</summary>
    private bool IsSpare(SimHost host) =>
        host.Place.HasDisk && _world.Topology.CopiesOf(host.Id) >= 3 && _world.Hosts
            .Where(other => other != host && other.Place.Role == host.Place.Role)
            .Where(other => other.Place.Datacenter == host.Place.Datacenter)
            .All(other => other.IsWhole);

    private void Heal()
    {
        if (_world.IsHealed) return;
        _world.IsHealed = true;
        _world.Network.Heal();
        foreach (var cut in Lasting.Active.OfType<PlannedFault.Partition>())
            ForEachWay(cut, _world.Network.Block);
        foreach (var host in _world.Hosts) host.Recover();
        Lasting.FreezeAgain();
        _world.Targets.Heal();
        _world.Clients.Settle();
    }

    private void ForEachWay(PlannedFault.Partition partition, Action<int, int> then)
    {
        foreach (var from in partition.From.Select(PlaceOf))
        {
            foreach (var to in partition.To.Select(PlaceOf))
            {
                if (from == to) continue;
                then(from, to);
                if (!partition.OneWay) then(to, from);
            }
        }
    }

    /// <summary>When a fault ends; null if it has no length.</summary>
    internal static Duration? EndOf(PlannedFault fault) => fault switch
    {
        PlannedFault.OfPaths paths => paths.Until,
        PlannedFault.Lasting lasting => lasting.Until,
        PlannedFault.Partition { Stays: false } partition => partition.Until,
        PlannedFault.DiskStall stall => stall.Until,
        PlannedFault.DiskFull full => full.Until,
        PlannedFault.SlowProcess slow => slow.Until,
        PlannedFault.SlowTarget slow => slow.Until,
        _ => null,
    };

    private SimHost HostOf(string name) => _world.HostOf(name);

    private int PlaceOf(string name) => HostOf(name).Place.Index;
}

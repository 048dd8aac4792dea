using System.Diagnostics;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Worker;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Keeps nodes and links out of order after the rest of the world has healed.</summary>
/// <remarks>They end when every job has ended, or else after <see cref="Term"/>.</remarks>
internal sealed class LastingFaults(World world)
{
    /// <summary>Much longer than any time that the product promises.</summary>
    public static readonly Duration Term = Duration.FromMinutes(3);

    private static readonly Duration Beat = Duration.FromSeconds(1);
    private static readonly Duration StopsWithin = Duration.FromSeconds(5);

    private readonly List<PlannedFault> _active = [];

    public IReadOnlyList<PlannedFault> Active => _active;

    /// <summary>Whether the node is out of order, or may be at any moment.</summary>
    public bool Has(SimHost host) =>
        _active.Exists(fault => fault is PlannedFault.StaysDown down && down.Node == host.Id.Name);

    /// <summary>Null unless the node's machine is half broken.</summary>
    public Defect? FindDefect(SimHost host)
    {
        foreach (var fault in _active)
            if (fault is PlannedFault.HalfBroken half && half.Node == host.Id.Name) return half.Defect;
        return null;
    }

    public void Begin(PlannedFault fault)
    {
        world.Coverage.Fired(
            fault is PlannedFault.HalfBroken ? FaultFamily.HalfBroken : FaultFamily.StaysDown);
        _active.Add(fault);
        if (fault is PlannedFault.StaysDown down) Keep(down, life: -1, since: world.Now);
    }

    /// <summary>Healing has woken every process.</summary>
    public void FreezeAgain()
    {
        foreach (var down in _active.OfType<PlannedFault.StaysDown>().Where(one => one.How == Outage.Frozen))
            world.HostOf(down.Node).Pause(Beat * 2);
    }

    /// <summary>Returns the faults that it has ended.</summary>
    public List<PlannedFault> EndAll()
    {
        List<PlannedFault> ended = [.. _active];
        _active.Clear();
        foreach (var down in ended.OfType<PlannedFault.StaysDown>())
        {
            var host = world.HostOf(down.Node);
            host.StaysDown = false;
            host.Recover();
            if (down.How == Outage.Drained) Drain(host, isDraining: false);
        }

        // A fault may have swallowed the order that was to end a drain, so the operator repeats it.
        if (ended.Exists(fault => fault is not PlannedFault.HalfBroken))
            foreach (var host in world.Hosts.Where(one => one.Node is WorkerNode { IsDraining: true }))
                Drain(host, isDraining: false);
        return ended;
    }

    /// <summary>Other faults restart the node, so this looks at it again and again.</summary>
    /// <param name="life">Of the process that it saw last.</param>
    /// <param name="since">When it first saw that process.</param>
    private void Keep(PlannedFault.StaysDown down, int life, Instant since)
    {
        if (!_active.Contains(down)) return;

        var host = world.HostOf(down.Node);
        host.StaysDown |= down.How is Outage.Dead or Outage.Stopped;
        var (isFirst, isNew) = (life < 0, host.IsRunning && host.Life != life);
        if (isNew) (life, since) = (host.Life, world.Now);
        switch (down.How)
        {
            case Outage.Dead: Crash(CrashExtent.Machine); break;
            case Outage.Frozen: host.Pause(Beat * 2); break;
            case Outage.Stopped when isNew:
                host.AskToStop(new PlannedFault.Stop(down.At, down.Node, StopsWithin, default));
                break;
            case Outage.Drained when isNew: Drain(host, isDraining: true); break;
            case Outage.Restarting when host.IsRunning && (isFirst || world.Now - since >= down.UpFor):
                Crash(CrashExtent.Process);
                break;
            case Outage.Stopped or Outage.Drained or Outage.Restarting: break;
            default: throw new UnreachableException($"unhandled {down.How}");
        }

        world.Scheduler.After(Beat, new PlainEvent(
            SimEvent.World, 100 + (ulong)host.Place.Index, $"{down.Node} stays {down.How}",
            () => Keep(down, life, since)));

        void Crash(CrashExtent extent) => host.Arm(
            new PlannedFault.Crash(down.At, down.Node, CrashPoint.Anywhere, extent, Beat * 3 / 2)
            {
                PartOf = FaultFamily.StaysDown,
            });
    }

    private void Drain(SimHost worker, bool isDraining)
    {
        var order = new ClientRequest.GetCluster(LocalOnly: true) { Drain = new(worker.Id, isDraining) };
        var manager = world.Topology.Datacenter(worker.Place.Datacenter)!.Managers[0];
        worker.Post(new NodeInput.Received(manager, new Message.ClientCall(0, 1, order)));
    }
}

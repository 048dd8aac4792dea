using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A worker never runs more work than it has cores and one list of <c>after</c> steps,
/// its manager never assigns more, and the reported
/// numbers match.</summary>
public sealed class CoreConservation() : Checker("core-conservation", CheckerViews.Steps)
{
    public override void OnProcessStarted(SimProcess process)
    {
        var running = World.Processes.RunningOn(process.Host.Place.Index);
        var cores = running.Sum(one => one.Workflow.Cores);
        var spare = running.Any(one => one.Workflow.IsAfter) ? 1 : 0;
        Require(cores <= process.Host.Place.Cores + spare, $"{Describe(process.Host, cores)}");
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (host.Place.Role != NodeRole.Manager) return;
        foreach (var effect in effects)
        {
            if (effect is not NodeEffect.Send { Message: Message.ManagerHeartbeat told }) continue;
            JudgeHeartbeat(host, told);
            // All gates get the same report.
            break;
        }

        if (host.Node is not ManagerNode { Leads: true } manager) return;
        foreach (var worker in manager.Workers)
        {
            var active = manager.Ledger.CoresOn(worker.Id);
            var usesSpare = active == worker.Cores + 1
                && manager.Ledger.LiveOn(worker.Id).Any(one => manager.Ledger.SpecOf(one).IsAfter);
            JudgeWorker(host, worker, usesSpare ? worker.Cores : active);
        }
    }

    /// <summary>Checks a worker's cores as its manager counts them.</summary>
    /// <param name="active">Cores of the work that runs according to the ledger.</param>
    public void JudgeWorker(SimHost manager, WorkerView worker, int active)
    {
        var cores = World.HostOf(worker.Id.Name).Place.Cores;
        Require(worker.Cores == cores,
            $"{manager.Id} counts {worker.Cores} cores of {worker.Id}, which has {cores}");
        // Proposed work that is not in the ledger yet is neither active nor free.
        Require(worker.FreeCores >= 0 && active + worker.FreeCores <= cores,
            $"{manager.Id} counts {active} active and {worker.FreeCores} free cores of {worker.Id}, "
            + $"which has {cores}");
    }

    private void JudgeHeartbeat(SimHost host, Message.ManagerHeartbeat told)
    {
        var cores = World.Plan.Topology.Datacenters
            .First(datacenter => datacenter.Name == host.Place.Datacenter).WorkerCores.Sum();
        Require(told.CoresFree >= 0 && told.CoresFree <= told.CoresTotal && told.CoresTotal <= cores,
            $"{host.Id} tells of {told.CoresFree} free cores of {told.CoresTotal}; there are {cores}");
        var most = told.Capacity?.Steps.Max(step => (int?)(step.Idle ?? step.Free).Total);
        Require(!(most > told.CoresTotal),
            $"{host.Id} has {told.CoresTotal} cores, and tells that {most} become free");
    }

    private string Describe(SimHost host, int cores)
    {
        var running = World.Processes.RunningOn(host.Place.Index)
            .Select(one => $"{one.Attempt} with {one.Workflow.Cores}");
        return $"{host.Id} has {host.Place.Cores} cores and runs {cores}: {string.Join(", ", running)}";
    }
}

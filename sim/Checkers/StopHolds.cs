using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.LoadLimits;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Clients;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A stop of many jobs takes all that match and no others. No waiting job starts instead, and the
/// stop says "stopped" exactly if their load has stopped. So does <c>stop-load</c>, on any node.</summary>
public sealed class StopHolds() : Checker("stop-holds", CheckerViews.Steps)
{
    private static readonly Duration Within = Duration.FromSeconds(3);

    private readonly List<SimProcess> _loads = [];

    // Jobs whose load must never start again.
    private readonly SortedKeys<JobId> _stopped = [];

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        // Only stop-load asks a manager.
        if (input is not NodeInput.ClientRequested || host.Node is not ManagerNode manager) return;
        if (World.Plan.Faults is not [PlannedFault.StopLoad] || World.Plan.Options.Families.Count > 0) return;
        var waiting = manager.Ledger.Reserved.Where(slot => slot.Spec.Datacenters.Count == 1);
        _stopped.UnionWith(waiting.Select(slot => slot.Key.Job));
    }

    public override void OnProcessStarted(SimProcess process)
    {
        if (process.Workflow.IsOnce) return;
        _loads.Add(process);
        var job = process.Attempt.Slot.Job;
        if (_stopped.Count > 0)
            Require(!_stopped.Contains(job) || IsCutOff(process), $"{process.Attempt} starts after its stop");
    }

    public override void OnLoadStopped(SimHost host, Instant askedAt, string rest)
    {
        var load = _loads.Find(load => load.IsRunning && IsMeant(load));
        Require(rest != "" || load is null, $"{host.Id} says that no load runs, and {load?.Attempt} does");
        if (ExcusesNodes(IsHitBesides(FaultFamily.StopLoad, askedAt, Scope.Inside(host.Place.Datacenter))))
            return;
        Require(rest == "" || World.Faults.Hits.AreEventsHeld, $"all is well, and {host.Id} says: {rest}");

        // Other jobs can still come to a datacenter. A worker that stands still ends no workload.
        bool IsMeant(SimProcess load) => host.Place.Role == NodeRole.Worker
            ? load.Host == host
            : load.Host.Place.Datacenter == host.Place.Datacenter && load.StartedAt < askedAt
                && !Excuses(load.Attempt.Slot.Job, StandsStill(load));

        bool StandsStill(SimProcess load) =>
            IsHit(Harm.Stalls | Harm.Clocks, load.StartedAt, Scope.Around(load.Host));
    }

    public override void OnStopped(MassCancelRun run)
    {
        var report = run.Report;
        var began = Instant.Zero + run.Order.At;
        foreach (var (job, doubt) in report.Jobs)
        {
            Require(Matches(run.Order, job.Name), $"the stop cancels {job.Id}, which does not match");
            if (doubt is null) _stopped.Add(job.Id);
        }

        foreach (var load in _loads.Where(load => load.IsRunning && !IsCutOff(load)))
            Require(!_stopped.Contains(load.Attempt.Slot.Job), $"{load.Attempt} runs, and is called stopped");
        foreach (var job in World.Clients.Accepted.Values.Where(job => job.AcceptedAt < began))
        {
            if (report.IsConfirmed && Matches(run.Order, job.Spec.Name))
                Require(_stopped.Contains(job.Id) || IsOver(job.Id), $"the stop misses {job.Id}");
            if (report.IsConfirmed && Matches(run.Order, job.Spec.Name) && TrialNames.IsTrial(job.Spec.Name))
                Require(!MayBeFollowed(job.Id), $"the stop is confirmed, and a trial may follow {job.Id}");
        }

        if (!ExcusesNodes(IsHit(Harm.Any, Instant.Zero, Scope.Cluster))) CheckCalm(report, began);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (request is ClientRequest.CancelJob { By: { } by }
            && response is ClientResponse.CancelAccepted { Job: { State: JobState.Cancelling } job })
            Require(Excuses(job.Id, !IsSteady) || job.CancelledBy == by,
                $"{job.Id} does not say that {by} has cancelled it");
    }

    /// <summary>A search goes on after a trial that has completed, unless it finds a cancellation there.
    /// </summary>
    private bool MayBeFollowed(JobId trial)
    {
        var copies = World.Hosts
            .Select(host => (host.Node as GateNode)?.FindEndedStatus(trial, host.LocalNow))
            .OfType<JobStatus>().ToList();
        return copies.Exists(one => one.State == JobState.Completed)
            && copies.TrueForAll(one => one.CancelledBy is null);
    }

    private void CheckCalm(MassCancelReport report, Instant began)
    {
        Require(report.IsConfirmed, $"the stop is in doubt without a fault");
        Require(World.Now - began <= Within + World.Plan.Options.Worker.StopGrace, $"the stop ends only now");
        var firstEnd = _loads.Where(load => load.EndedAt > began).Min(load => (Instant?)load.EndedAt);
        foreach (var load in _loads.Where(load => _stopped.Contains(load.Attempt.Slot.Job)))
            Require(!(load.StartedAt > firstEnd), $"{load.Attempt} starts in the place of a stopped job");
    }

    // A manager gives up a worker that is out of reach, and its lease ends the load.
    private bool IsCutOff(SimProcess process) =>
        IsHitBesides(FaultFamily.StopLoad, process.StartedAt, Scope.Around(process.Host));

    private bool Matches(PlannedOperation.CancelAll order, string name) =>
        World.Plan.Operations.OfType<PlannedOperation.Submit>().Select(submit => submit.Job).Any(job =>
            job.Name == name && (order.Owner ?? job.Owner) == job.Owner
            && (order.Target is null
                || (order.Target == job.Target && job.Workflows.Any(one => one.Kind != WorkflowKind.Exec))));
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers.Lasting;

/// <summary>Requests that a client has seen are in the result, or the result says that some are unknown. It
/// never tells them as 0. A part that may move keeps them, unless its gate is lost at the same time.
/// </summary>
public sealed class NumbersStay() : LastingChecker("numbers-stay", CheckerViews.None)
{
    // A gate saves the last report of a datacenter that has fallen silent.
    private static readonly Duration SavedWithin = Duration.FromSeconds(8);

    private readonly SortedMap<(JobId Job, int Slot), (long Requests, Instant At)> _shown = [];

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: var job }) return;
        if (HasOlderBuild(FirstAsked(job.Spec.Name))) return;

        foreach (var slot in job.Slots)
        {
            var requests = slot.Outcome?.Workflows.Sum(one => one.Stats.Requests)
                ?? slot.Workflows.Sum(one => one.Stats.Requests);
            var shown = _shown.GetValueOrDefault((job.Id, slot.Slot));
            if (job.IsTerminal && shown.Requests > 0) Judge(job, slot, requests, shown);
            else if (requests > shown.Requests) _shown[(job.Id, slot.Slot)] = (requests, World.Now);
        }
    }

    private void Judge(JobStatus job, SlotStatus slot, long requests, (long Requests, Instant At) shown)
    {
        var what = $"slot {slot.Slot} of {job.Id} showed {shown.Requests} requests at {shown.At}";
        Require(
            requests >= shown.Requests || JobReport.Of(job).Coverage.IsPartlyUnknown,
            $"{what}; the result has {requests}, and does not say that some are unknown");
        Require(
            requests > 0 || ShareJson.Of(job, slot) is null or { IsUnreported: true },
            $"{what}; the result tells them as 0");
        if (!job.Spec.Datacenters.MovesOnLoss || job.State != JobState.Completed) return;

        var moves = job.Slots.Count - job.Spec.Datacenters.Count;
        var hasNoRetry = World.Plan.Options.Gate.TermsOf(job.Spec).RetryBudget <= moves;
        var hasExcuse = (MayHaveLostGate(shown.At) && Excuse(Probe.ExcusedByFault))
            || (hasNoRetry && Excuse(Probe.ExcusedNoRetryLeft));
        Require(Excuses(job.Id, hasExcuse) || requests >= shown.Requests,
            $"{what}; the result has only {requests}");
    }

    private bool MayHaveLostGate(Instant shownAt) =>
        HasStorm || Strikes.SelectMany(strike => strike).Any(fault =>
        Instant.Zero + fault.At <= shownAt + SavedWithin
        && PlanCheck.NodesOf(fault).Any(node => World.HostOf(node).Place.Role == NodeRole.Gate));
}

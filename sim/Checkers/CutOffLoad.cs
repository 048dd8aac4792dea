using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A job that is over tells the truth about datacenters that have not reported. Their targets get no
/// request after the time that the status names, requests that nobody reported are not shown as 0, and the
/// late numbers of a cancelled job join its result.</summary>
/// <remarks>Earlier releases promise none of this, so the jobs that met one are excused.</remarks>
public sealed class CutOffLoad() : Checker("cut-off-load", CheckerViews.Steps)
{
    // The earliest end of its load that any client was told.
    private readonly SortedMap<(JobId Job, string Datacenter), Instant> _endsBy = [];

    // Slots whose result a gate has taken.
    private readonly SortedKeys<SlotKey> _finished = [];

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is NodeInput.Received { Message: Message.SlotFinished finished }
            && verdict == NodeVerdict.Accepted)
            _finished.Add(finished.Slot);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        var job = (response as ClientResponse.Status)?.Job
            ?? (response as ClientResponse.CancelAccepted)?.Job;
        if (job is not ({ IsTerminal: true } or { State: JobState.Cancelling })) return;
        if (HasOlderBuild(FirstAsked(job.Spec.Name))) return;

        var open = job.Slots.Where(slot => slot.Outcome is null && slot.Datacenter != "");
        // After a move, a datacenter can have several slots.
        foreach (var slots in open.GroupBy(slot => slot.Datacenter))
        {
            var until = slots.Max(slot => slot.LoadUntil);
            var end = World.Now + Duration.Longer((until - TrueClock.WallAt(World.Now)) ?? default, default);
            var key = (job.Id, slots.Key);
            _endsBy[key] = Instant.Sooner(end, _endsBy.GetValueOrDefault(key, Instant.Never));
        }

        foreach (var slot in open.Where(_ => job.IsTerminal)) IsNotZero(job, slot);
    }

    public override void OnEnd()
    {
        foreach (var ((job, datacenter), end) in _endsBy) HasStopped(job, datacenter, end);
        var cancelled = World.Hosts.Select(host => host.Node).OfType<GateNode>()
            .SelectMany(gate => gate.Ledger.All).Where(job => job.State == JobState.Cancelled);
        foreach (var job in cancelled.Where(job => !HasOlderBuild(FirstAsked(job.Id))))
            foreach (var slot in job.Slots) HasJoined(job, slot);
    }

    private void IsNotZero(JobStatus job, SlotStatus slot)
    {
        var counted = CountOf(job.Id, slot.Slot, slot.Datacenter);
        if (counted == 0) return;
        var report = JobReport.Of(job);
        Require(
            report.Coverage is { IsPartlyUnknown: true, DoneRequests: not 0 }
            && report.Totals is { IsUnknown: true } or { Requests: > 0 },
            $"the result of {job.Id} has {report.Totals.Requests} requests and does not say that some are "
            + $"unknown; the target counted {counted} from {slot.Datacenter}");
    }

    private void HasStopped(JobId job, string datacenter, Instant end)
    {
        var last = World.Targets.All.SelectMany(target => target.SeenFrom(datacenter))
            .Where(batch => batch.Job == job).Select(batch => batch.At).DefaultIfEmpty(end).Max();
        // The time is told by wall clocks, and a worker that stands still ends no workload.
        if (Excuses(job, IsHit(
            Harm.Clocks | Harm.Stalls, FirstAsked(job), Scope.WayTo(datacenter), until: last))) return;
        Require(last <= end,
            $"a client was told that the load of {job} in {datacenter} ends by {end}; the target got "
            + $"requests at {last}");
    }

    private void HasJoined(LedgerJob job, LedgerSlot slot)
    {
        var counted = CountOf(job.Id, slot.Slot, slot.Datacenter);
        Require(slot.Stage != SlotStage.Closed || counted == 0 || !_finished.Contains(slot.KeyIn(job.Id)),
            $"{slot.Datacenter} reported on the cancelled {job.Id}, but the result lacks its numbers; the "
            + $"target counted {counted} requests");
        var requests = slot.Outcome?.Workflows.Sum(result => result.Stats.Requests) ?? 0;
        Require(requests <= counted,
            $"{job.Id} has {requests} requests from {slot.Datacenter}; the target counted {counted}");
    }

    private long CountOf(JobId job, int slot, string datacenter) => World.Processes.Of(job, datacenter)
        .Select(process => process.Attempt).Where(attempt => attempt.Slot.Slot == slot).Distinct()
        .Sum(attempt => World.Targets.CountOf(attempt).Requests);
}

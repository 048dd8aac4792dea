using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Targets;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>The requests in a job's result are those that its target counted. Each one has a latency or got
/// no answer. After a lost worker, only requests after its last report may be missing, and the result says
/// so.</summary>
/// <remarks>Compares with the target, not with the workloads' reports, because both could have the same
/// error.</remarks>
public sealed class TargetCounts() : Checker("target-counts", CheckerViews.Steps | CheckerViews.Effects)
{
    private const string NoAnswer = "no answer";

    private readonly SortedKeys<JobId> _judged = [];

    // Requests in the last report that the leading manager surely got before it gave the attempt up.
    private readonly SortedMap<AttemptKey, (NodeId Manager, long Requests)> _reported = [];

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (verdict != NodeVerdict.Accepted || host.Node is not ManagerNode manager) return;
        if (input is not NodeInput.Received { Message: Message.AttemptProgressed told }) return;
        // An entry on its way may be the one that gives the attempt up.
        if (!manager.Leads || manager.Replicas.Any(replica => replica.Op != replica.Commit)) return;
        _reported[told.Attempt] = (host.Id, told.Stats.Requests);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        // A new leader has not heard any reports.
        if (effect is not NodeEffect.Emit { Event: TelemetryEvent.GroupLed }) return;
        if (host.Place.Role != NodeRole.Manager) return;
        foreach (var (attempt, _) in _reported.Where(one =>
            World.HostOf(one.Value.Manager.Name).Place.Datacenter == host.Place.Datacenter).ToList())
            _reported.Remove(attempt);
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        var job = response switch
        {
            ClientResponse.Status status => status.Job,
            ClientResponse.CancelAccepted cancelled => cancelled.Job,
            _ => null,
        };
        if (job is not { IsTerminal: true } || !_judged.Add(job.Id)) return;
        var notes = JobReport.Of(job).Notes;
        foreach (var slot in job.Slots.Where(slot => job.HeirOf(slot) is null))
        {
            foreach (var result in slot.Outcome?.Workflows ?? []) Judge(job, slot, result, notes);
        }
    }

    private void Judge(JobStatus job, SlotStatus slot, WorkflowResult result, IReadOnlyList<string> notes)
    {
        var spec = job.Spec.Workflows[result.Workflow];
        var (name, part) = (spec.Name, spec.Part);
        var workflow = part.Count == 1
            ? $"workflow '{name}'"
            : $"part {part.Index + 1} of {part.Count} of workflow '{name}'";
        var what = $"the result of {workflow} of {job.Id} in {slot.Datacenter}";
        var attempts = World.Processes.Of(job.Id, slot.Datacenter)
            .Select(process => process.Attempt)
            .Where(attempt => attempt.Slot.Slot == slot.Slot && attempt.Workflow == result.Workflow)
            .Distinct().ToList();
        var counted = attempts.Aggregate(
            default(TargetCount), (sum, attempt) => sum.With(World.Targets.CountOf(attempt)));
        var stats = result.Stats;
        var unanswered = stats.ErrorKinds.Where(kind => kind.Kind == NoAnswer).Sum(kind => kind.Count);
        Require(stats.Requests == stats.Timed + unanswered,
            $"{what} has {stats.Requests} requests: {stats.Timed} with a latency, {unanswered} without an "
            + $"answer");
        Require(stats.Requests <= counted.Requests,
            $"{what} has {stats.Requests} requests; the target counted {counted.Requests}");
        if (stats.Requests == counted.Requests)
        {
            Require(unanswered == counted.Unanswered,
                $"{what} has {unanswered} requests without an answer; the target gave "
                + $"{counted.Unanswered} none");
            return;
        }

        JudgeLoss(what, result, attempts, stats.Requests, counted.Requests);
        World.Coverage.Sometimes(Probe.RequestsMissingFromResult);
        var place = $"{workflow} in {slot.Datacenter}";
        var isSaid = job.State is JobState.Cancelled or JobState.Failed
            || notes.Any(note => note.StartsWith(place, StringComparison.Ordinal)
                && note.Contains("missing", StringComparison.Ordinal));
        Require(isSaid,
            $"{what} lacks {counted.Requests - stats.Requests} requests that the target counted, and does "
            + $"not say so: {string.Join("; ", notes)}");
    }

    private void JudgeLoss(
        string what, WorkflowResult result, IReadOnlyList<AttemptKey> attempts, long requests, long counted)
    {
        var states = result.Earlier.Select(earlier => earlier.State).Append(result.Outcome.State);
        var isCutShort = attempts.SelectMany(World.Processes.Of).Any(process => process.IsCutShort);
        Require(isCutShort || states.Any(state => state is AttemptState.Lost or AttemptState.Cancelled),
            $"{what} has {requests} requests; the target counted {counted}, and no attempt was lost");
        var heard = attempts.Sum(attempt => _reported.GetValueOrDefault(attempt).Requests);
        Require(requests >= heard,
            $"{what} has {requests} requests; its manager had heard of {heard}");
    }
}

using System.Globalization;
using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A result tells when a guard or the routing has acted on its job, and only then.</summary>
/// <remarks>It reads the sentences that users get, and compares them with the processes that ran and with
/// the datacenters that were asked.</remarks>
public sealed partial class TrueDecisions()
    : Checker("true-decisions", CheckerViews.Steps | CheckerViews.Sent)
{
    private readonly SortedMap<JobId, List<(SlotKey Slot, string Datacenter)>> _asked = [];
    private readonly SortedMap<AttemptKey, (Instant SampledAt, Duration Time)> _held = [];
    private readonly SortedKeys<JobId> _judged = [];

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.ReserveSlot { Slot: var slot } || !World.TryPlace(to, out var at)) return;

        _asked.TryAdd(slot.Job, []);
        if (!_asked[slot.Job].Exists(one => one.Slot == slot))
            _asked[slot.Job].Add((slot, World.Places[at].Datacenter));
    }

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is not NodeInput.ResourcesSampled sampled) return;
        foreach (var (attempt, _) in sampled.Workloads)
        {
            var (before, time) = _held.GetValueOrDefault(attempt, (World.Now, Duration.Zero));
            // A late sample can outlive its workload.
            if (World.Processes.Of(attempt)
                .Any(one => one.IsRunning && (one.HeldSince != Instant.Never || one.IsRampHeld)))
                time += World.Now - before;
            _held[attempt] = (World.Now, time);
        }
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: { State: JobState.Completed } job }) return;
        if (!_judged.Add(job.Id) || job.IsRestored || HasOlderBuild(FirstAsked(job.Spec.Name))) return;

        var told = string.Join('\n', DecisionNotes.Of(job).Select(note => note.Text));
        var processes = job.Slots.Select(slot => slot.Datacenter).Distinct()
            .SelectMany(datacenter => World.Processes.Of(job.Id, datacenter)).ToList();
        JudgePlaces(job, told);
        if (job.Slots.All(slot => slot.Outcome?.State == SlotState.Completed))
            JudgeThrottles(job, processes, told);
    }

    private static int NumberIn(Regex line, string told) => line.Matches(told)
        .Select(match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture))
        .DefaultIfEmpty().Max();

    // The line has the time of one resource, and a workload can be held for several in turn.
    private void JudgeThrottles(JobStatus job, List<SimProcess> processes, string told)
    {
        var interval = World.Plan.Options.Worker.Resources.SampleInterval;
        var held = processes.Select(one => _held.GetValueOrDefault(one.Attempt).Time).DefaultIfEmpty().Max();
        var time = Duration.FromSeconds(NumberIn(ThrottleLine(), told));
        var slack = (interval * 2) + Duration.FromSeconds(1);
        var mayLoseSamples = processes.Exists(one =>
            IsHit(Harm.Outages | Harm.MonotonicClocks, one.StartedAt, Scope.Around(one.Host), one.EndedAt));
        if (processes.Exists(one => one.WasHeld) && Excuses(job.Id, mayLoseSamples)) return;
        Require(
            time <= (held == Duration.Zero ? held : held + slack)
                && held <= (time * ThrottleLine().Count(told)) + slack,
            $"a workload of {job.Id} was held back for {held}, and the job tells: {told}");
    }

    private void JudgePlaces(JobStatus job, string told)
    {
        var asked = _asked[job.Id];
        var first = asked.Where(one => one.Slot.Epoch == 1).Select(one => one.Datacenter).ToList();
        // A gate that is lost may not have asked the datacenters that it chose, or stored why a job moved.
        var isHit = () =>
            Excuses(job.Id, IsHit(Harm.Failures | Harm.Settings, FirstAsked(job.Id), Scope.Cluster));
        foreach (var left in AvoidedLine().Matches(told).Select(match => match.Groups[1].Value))
            Require(isHit() || !first.Contains(left), $"{job.Id} went to {left} at once, and tells: {told}");
        foreach (var to in MoveLine().Matches(told).SelectMany(match => match.Groups[1].Captures))
            Require(isHit() || asked.Exists(one => one.Datacenter == to.Value),
                $"{job.Id} never went to {to.Value}, and tells: {told}");
        if (job.Slots is not [{ Datacenter: var last }]) return;
        if (asked.Exists(one => one.Datacenter != last))
            Require(isHit() || MoveLine().IsMatch(told), $"{job.Id} has moved to {last}, and tells: {told}");
        if (job.Spec.Datacenters is { Preferred: [var wanted], Only: var allowed } && wanted != last
            && (allowed.Count == 0 || allowed.Contains(wanted)) && IsFullAllAlong(job, wanted) && !isHit())
            Require(told.Contains(wanted, StringComparison.Ordinal),
                $"{job.Id} prefers {wanted}, which was full. It ran in {last}, and tells: {told}");
    }

    /// <summary>Whether the same workloads had all cores there, from well before the job until it
    /// started.</summary>
    private bool IsFullAllAlong(JobStatus job, string datacenter)
    {
        var from = FirstAsked(job.Spec.Name) - Duration.FromSeconds(3);
        var until = World.Processes.Of(job.Id, job.Slots[0].Datacenter).Min(one => one.StartedAt);
        return _asked.Keys.SelectMany(other => World.Processes.Of(other, datacenter))
            .Where(one => one.StartedAt <= from && one.EndedAt >= until).Sum(one => one.Workflow.Cores)
            >= World.Plan.Topology.Datacenters.First(one => one.Name == datacenter).WorkerCores.Sum();
    }

    [GeneratedRegex(@"was throttled for (\d+) s")]
    private static partial Regex ThrottleLine();

    [GeneratedRegex(@"(\S+) is not chosen first")]
    private static partial Regex AvoidedLine();

    [GeneratedRegex(@"goes to (?:([\w-]+)(?:, )?)+")]
    private static partial Regex MoveLine();
}

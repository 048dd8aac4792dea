using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A job completes for the first reason that fits its slots' outcomes. In a healed world it
/// completes by its deadline at the latest, and soon after that nothing of it runs.</summary>
/// <remarks>The reason is computed here again from the outcomes alone, because the ledger's own computation
/// is what is tested.</remarks>
public sealed class BestEffort()
    : Checker("best-effort", CheckerViews.Steps | CheckerViews.Effects | CheckerViews.Sent)
{
    // Time for the deadline's entry, for a new primary to propose it, and for a new manager to stop what
    // runs.
    private static readonly Duration Slack = Duration.FromSeconds(20);

    // Stamps are in whole milliseconds, from the node's last look at its clock.
    private static readonly Duration Rounding = Duration.FromMilliseconds(2);

    private readonly SortedMap<JobId, Instant> _takenAt = [];
    private readonly SortedMap<JobId, Instant> _endedAt = [];
    private readonly SortedMap<JobId, Duration> _deadlines = [];
    private readonly SortedMap<SlotKey, WallTime> _startedAt = [];

    // Jobs that got a late result in the step that ended them. How they ended is no longer visible.
    private readonly SortedKeys<JobId> _merged = [];

    // When a gate first took numbers of a slot.
    private readonly SortedMap<SlotKey, Instant> _heardAt = [];

    // After failed view changes without a quorum, a view can last eight times 2.5 s, plus up to a quarter.
    private static readonly Duration LongestView = Duration.FromSeconds(25);

    private Instant HealedAt => World.Faults.AllUpAt + LongestView;

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (input is NodeInput.Received { Message: Message.SlotProgressed told }
            && verdict == NodeVerdict.Accepted && told.Workflows.Any(one => one.Stats.Requests > 0))
            _heardAt.TryAdd(told.Slot, World.Now);
        if (World.Plan.Options.Gate.BestEffort.LateResults == LateResultPolicy.LogOnly) return;
        if (host.Node is not GateNode) return;
        foreach (var effect in effects)
            if (effect is NodeEffect.Emit { Event: TelemetryEvent.LateResult { IsMerged: true } late })
                _merged.Add(late.Slot.Job);
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Emit { Event: TelemetryEvent.JobAccepted { Job: var job } }:
                OnTaken(host, job);
                break;
            case NodeEffect.Emit { Event: TelemetryEvent.JobEnded { Job: var job } }
                when _endedAt.TryAdd(job, World.Now) && host.Node is GateNode gate:
                if (_merged.Contains(job) || !gate.Ledger.TryGet(job, out var ended)) break;
                Judge(ended);
                CheckNumbersAreKept(ended);
                break;
            default:
                break;
        }
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.StartSlot { Slot: var key } || host.Node is not GateNode gate) return;
        if (gate.Ledger.TryGet(key.Job, out var job)
            && job.Slots[key.Slot] is { Stage: SlotStage.Starting } slot)
            _startedAt.TryAdd(slot.KeyIn(job.Id), slot.Since);
    }

    public override void OnProcessEnded(SimProcess process) => StopsWithItsJob(process.Attempt);

    public override void OnEnd()
    {
        // A gate that died in the step that ended the job may have told nobody. If late results are merged,
        // the reason is no longer visible.
        var ended = World.Hosts.Select(host => host.Node).OfType<GateNode>()
            .SelectMany(gate => gate.Ledger.All).Where(job => job.IsEnded).DistinctBy(job => job.Id).ToList();
        if (World.Plan.Options.Gate.BestEffort.LateResults == LateResultPolicy.LogOnly)
            foreach (var job in ended)
                if (!_endedAt.ContainsKey(job.Id)) Judge(job);
        var isOver = new SortedKeys<JobId>(ended.Select(job => job.Id).Concat(_endedAt.Keys));
        foreach (var (job, deadline) in _deadlines)
        {
            var latest = Instant.Later(_takenAt[job] + deadline, HealedAt) + Slack;
            var at = _endedAt.GetValueOrDefault(job, isOver.Contains(job) ? latest : World.Now);
            Require(at <= latest || HasWrongClock(),
                $"{job}, taken at {_takenAt[job]}, had not ended before {at}; its deadline was {deadline} "
                + $"after that");
        }

        foreach (var place in World.Places)
            foreach (var running in World.Processes.RunningOn(place.Index)) StopsWithItsJob(running.Attempt);
    }

    /// <summary>Watches the deadline of an accepted job.</summary>
    public void Take(LedgerJob job)
    {
        // The deadline counts from when enough datacenters have started. The job may wait just as long before
        // that. Steps before and after the load have deadlines of their own.
        if (job is { Once: null, Terms.Deadline: { } deadline })
            _deadlines.Add(job.Id, deadline + MaxWaitOf(job));
    }

    /// <summary>Checks that a job ended for the right reason.</summary>
    public void Judge(LedgerJob job)
    {
        if (job.State == JobState.Cancelled || job.Completion == CompletionReason.Waiting) return;
        var isEnabled = job.Spec.BestEffort is { Enabled: true };
        var min = isEnabled
            ? Math.Clamp(MinDcsOf(job.Spec), 1, job.Spec.Datacenters.Count)
            : job.Spec.Datacenters.Count;
        // A job that waits for its after steps takes further outcomes, but its verdict stands.
        var late = job.Once?.Verdict?.Unreported ?? [];
        var outcomes = job.Parts.Select(slot => late.Contains(slot.Slot) ? null : slot.Outcome).ToList();
        var completed = outcomes.Count(outcome => outcome?.State == SlotState.Completed);
        var open = outcomes.Count(outcome => outcome is null);
        var isWaiting = job.Spec.BestEffort is { WaitForAll: true };
        var reason = open == 0 ? CompletionReason.AllDcsReported
            : isEnabled && completed >= min && (!isWaiting || IsDue(job))
                ? CompletionReason.MinDcsReached
            : isEnabled && completed + open < min ? CompletionReason.MinDcsUnreachable
            : CompletionReason.DeadlineExpired;
        Require(job.Completion == reason, $"{job.Id} is complete as {job.Completion}; it is {reason}");
        var judged = job.Terms.Rules < VerdictRules.Scopes ? 0 : outcomes.Count(HasJudgedTarget);
        Require(job.State == JobState.Completed == (completed >= min && judged == 0),
            $"{job.Id} ended as {job.State} with {completed} slots, and {judged} that failed the target; "
            + $"it needs {min}");
        Require(reason != CompletionReason.DeadlineExpired || IsDue(job),
            $"{job.Id}, submitted at {job.Submitted}, is at its deadline at {job.Ended}");
    }

    // A tool that was killed has said nothing about the target.
    private static bool HasJudgedTarget(SlotOutcome? slot) => slot?.State == SlotState.Failed
        && slot.Workflows.Any(one => one.Outcome is { IsJudged: true, ExitCode: <= 128 or > 192 });

    // Only the leader has the numbers of a running slot, and those of its last moment come too late.
    private void CheckNumbersAreKept(LedgerJob job)
    {
        if (job is not { State: JobState.Completed, Terms.Rules: >= VerdictRules.Counts, Once: null })
            return;
        foreach (var slot in job.Slots.Where(slot => slot.Outcome is null))
        {
            if (!_heardAt.TryGetValue(slot.KeyIn(job.Id), out var at)) continue;
            if (Excuses(job.Id, IsHit(Harm.Nodes, at, Scope.Gates))) continue;
            Require(job.GetKeptNumbers(slot).Count > 0 || World.Now - at < Duration.FromMilliseconds(500),
                $"{job.Id} completed without the numbers that {slot.Datacenter} had sent at {at}");
        }
    }

    private void OnTaken(SimHost host, JobId id)
    {
        if (!_takenAt.TryAdd(id, World.Now)) return;
        if (host.Node is GateNode gate && gate.Ledger.TryGet(id, out var job)) Take(job);
    }

    private int MinDcsOf(JobSpec spec) =>
        spec.BestEffort!.MinDcs ?? World.Plan.Options.Gate.BestEffort.DefaultMinDcs;

    /// <summary>The deadline counts from when enough datacenters have started, and else the longest wait
    /// does.</summary>
    private bool IsDue(LedgerJob job)
    {
        if (job.Terms.Deadline is not { } deadline) return true;

        var started = job.Slots.Take(job.Spec.Datacenters.Count)
            .Select(slot => StartOf(job, slot))
            .Where(at => at is not null).Order().ElementAtOrDefault(job.Terms.MinDcs - 1);
        var waitsUntil = job.Submitted + MaxWaitOf(job);
        if (Excuses(job.Id, HasWrongClock())) return true;
        if (job.Ended + Rounding >= (started + deadline ?? waitsUntil)) return true;

        // A gate may be lost between a start and its first message.
        var isLateEnough = job.Ended + Rounding >= job.Submitted + Duration.Shorter(deadline, MaxWaitOf(job));
        var asked = FirstAsked(job.Spec.Name);
        return isLateEnough
            && Excuses(job.Id, IsHit(Harm.Nodes, asked, Scope.Gates) || HasOlderBuild(asked));
    }

    private WallTime? StartOf(LedgerJob job, LedgerSlot slot) =>
        _startedAt.TryGetValue(slot.KeyIn(job.Id), out var at) ? at
        : slot.Outcome is null ? null
        : job.Submitted;

    // Stamps come from the clock of the current leader.
    private bool HasWrongClock() => IsHit(Harm.Clocks, World.Now, Scope.Gates);

    private Duration MaxWaitOf(LedgerJob job) =>
        job.Terms.MaxWait ?? World.Plan.Options.Gate.Capacity.JobMaxWait;

    private void StopsWithItsJob(AttemptKey attempt)
    {
        if (!_endedAt.TryGetValue(attempt.Slot.Job, out var ended)) return;
        var latest = Instant.Sooner(
            ended + HitFor(Harm.Any, ended, Scope.Cluster), Instant.Later(ended, HealedAt)) + Slack;
        Require(World.Now <= latest, $"{attempt} still runs at {World.Now}; its job ended at {ended}");
    }
}

using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>What gates learn from a slot beside its result: how much this datacenter has delayed it (AD-45),
/// and how its requests did (AD-42). A new leader knows less, and tells less.</summary>
[Fingerprinted]
internal sealed partial class SlotLessons(DispatchContext context)
{
    // More than any workload sends. So the sums of all workflows stay exact.
    private const long CountMax = 1L << 36;

    // A runtime that compiles as it goes needs nearly so long.
    private static readonly Duration UsualStartMax = Duration.FromMilliseconds(500);

    private readonly SortedMap<SlotKey, Lesson> _slots = [];

    /// <summary>Counts the time of the four commits that every slot waits for: its reservation, its start,
    /// its first attempt and its end.</summary>
    /// <param name="proposed">The stamp of an entry that the ledger has accepted.</param>
    public void OnCommitted(DispatchCommand command, WallTime proposed)
    {
        SlotKey? key = command switch
        {
            DispatchCommand.SlotReserved reserved => reserved.Slot,
            DispatchCommand.SlotStarted started => started.Slot,
            DispatchCommand.AttemptStarted { Attempt: var first } when IsFirst(first) => first.Slot,
            DispatchCommand.AttemptEnded { Attempt.Slot: var slot }
                when context.Ledger[slot].Outcome is not null => slot,
            _ => null,
        };
        if (key is not { } known) return;
        if (command is DispatchCommand.SlotReserved) _slots.Remove(known);
        GetOrAdd(known).Commits += Duration.Longer(context.Stamp() - proposed, Duration.Zero);
        // Many entries can make the ledger drop a slot.
        if (_slots.Count <= 2 * context.Ledger.SlotCount) return;
        foreach (var gone in _slots.Keys.Where(one => context.Ledger.Find(one) is null).ToList())
            _slots.Remove(gone);
    }

    public void OnFinished(Message.AttemptFinished finished)
    {
        var lesson = GetOrAdd(finished.Attempt.Slot);
        if (finished.StartedAfter > UsualStartMax)
            lesson.Start = Duration.Longer(lesson.Start, finished.StartedAfter);
        lesson.Ends[finished.Attempt.Workflow] = (context.Now, finished.Origins);
    }

    /// <summary>How long the slot waited for cores or gates, and ran.</summary>
    public Duration GetHeld(SlotRecord slot)
    {
        var lesson = GetOrAdd(slot.Key);
        return Duration.Longer(
            Duration.Zero, context.Stamp() - slot.ReservedAt - lesson.Commits - lesson.Start);
    }

    /// <summary>Of the workflows whose end this leader has heard.</summary>
    public IReadOnlyList<RequestLatency> ListRequests(SlotRecord slot, SlotOutcome outcome)
    {
        var (config, ends) = (context.Config.Slo, GetOrAdd(slot.Key).Ends);
        if (!config.IsEnabled) return [];
        var wanted = slot.Spec.Slo is { } slo ? config.Target.With(slo.P50Ms, slo.P95Ms, slo.P99Ms) : default;
        var requests =
            from result in outcome.Workflows
            where ends.ContainsKey(result.Workflow)
            let workflow = slot.Spec.Workflows[result.Workflow]
            let until = context.Now - ends[result.Workflow].At
            from counted in Count(workflow, result, ends[result.Workflow].Origins)
            select (Counted: counted, From: until + result.Stats.Ran, Until: until);
        var sums =
            from one in requests
            group one by one.Counted.Request into same
            let target = same.All(one => one.Counted.IsLoad) ? wanted : default
            let succeeded = Observe(same.Select(one => one.Counted.Succeeded))
            let failed = same.Sum(one => one.Counted.Failed)
            let ages = (same.Max(one => one.From), same.Min(one => one.Until))
            select RequestLatency.Of(same.Key, target, succeeded, failed, ages, config);
        // A rare error must not push a slow request off the list.
        var all = sums.ToList();
        var slowest = all.OrderByDescending(request => request.Summary.Score).Take(1);
        return [.. slowest.Union(RequestLatency.OrderWorstFirst(all)).Take(SloLimits.PartRequestsMax)];
    }

    private static List<Counted> Count(
        WorkflowSpec workflow, WorkflowResult result, IReadOnlyList<StepOrigin> origins)
    {
        var (stats, counted) = (result.Stats, new List<Counted>());
        if (stats.Steps.Count == 0) Add(step: null, stats, isLoad: true);
        foreach (var step in stats.Steps) Add(step.Name, step, isLoad: true);
        var apart = stats.Apart.Where(one => one.Role != StepRole.Assets);
        foreach (var step in apart.SelectMany(one => one.Steps)) Add(step.Name, step, isLoad: false);
        if (stats.Requests > 0) return counted;

        // A workflow without load counts as one request.
        var name = RequestName.OfScript(workflow.Name, "");
        if (result.Outcome.State == AttemptState.Failed)
            counted.Add(new(name, LatencyDigest.Empty, 1, IsLoad: false));
        else if (result.Outcome.State == AttemptState.Completed)
            counted.Add(new(name, LatencyDigest.From([(0, 1)]), 0, IsLoad: false));
        return counted;

        void Add(string? step, RequestCounts counts, bool isLoad)
        {
            if (counts.Succeeded.Count + counts.Errors is > 0 and <= CountMax
                && WorkflowRequests.Find(workflow, step, origins) is { } request)
                counted.Add(new(request, counts.Succeeded.ToDigest(), counts.Errors, isLoad));
        }
    }

    private static LatencyObservation Observe(IEnumerable<LatencyDigest> parts)
    {
        var all = new TDigest();
        foreach (var part in parts) part.AddTo(all);
        return LatencyObservation.Of(all);
    }

    // Its parts start with it.
    private bool IsFirst(AttemptKey attempt) => attempt.Attempt == 1
        && context.Ledger[attempt.Slot].Workflows.Count(workflow => workflow.Attempts > 0)
        <= context.Ledger.SpecOf(attempt).Part.Count;

    private Lesson GetOrAdd(SlotKey slot)
    {
        if (!_slots.TryGetValue(slot, out var lesson)) _slots.Add(slot, lesson = new Lesson());
        return lesson;
    }

    /// <param name="IsLoad">Only the load is held to the job's <c>slo</c>.</param>
    private sealed record Counted(string Request, LatencyDigest Succeeded, long Failed, bool IsLoad);

    [Fingerprinted]
    private sealed partial class Lesson
    {
        /// <summary>For how long it has waited for this datacenter's ledger.</summary>
        public Duration Commits { get; set; }

        /// <summary>The longest time that a worker has needed to start one of its workloads.</summary>
        public Duration Start { get; set; }

        /// <summary>By workflow.</summary>
        public SortedMap<int, (Instant At, IReadOnlyList<StepOrigin> Origins)> Ends { get; } = [];
    }
}

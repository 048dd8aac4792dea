using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Checkers;

namespace Hyperscale.Det.Sim.Search.Small.Dispatch;

/// <summary>Knows which workloads really ran, and judges what the manager says of them.</summary>
internal sealed class DispatchTruth(DispatchWorld world)
{
    public static readonly string[] Counted = [RunsOnce, RefusalHolds, TrueOutcome, LostHasStopped];

    private const string RunsOnce = "runs-once";
    private const string RefusalHolds = "refusal-holds";
    private const string TrueOutcome = "true-outcome";
    private const string LostHasStopped = "lost-has-stopped";

    private readonly SortedDictionary<AttemptKey, (Instant At, int? Code)?> _exits = [];
    private readonly SortedDictionary<JobId, int> _startedEpochs = [];
    private readonly SortedSet<SlotKey> _started = [];
    private readonly SortedSet<SlotKey> _refused = [];
    private readonly SortedDictionary<SlotKey, SlotOutcome> _outcomes = [];

    private Rules Rules => world.Rules;

    public void OnStart(AttemptKey attempt, NodeId worker)
    {
        Rules.Require(RunsOnce, _exits.TryAdd(attempt, null), () => $"{attempt} starts again, on {worker}");
        _startedEpochs.TryAdd(attempt.Slot.Job, attempt.Slot.Epoch);
        Rules.Require(
            RunsOnce, _startedEpochs[attempt.Slot.Job] == attempt.Slot.Epoch,
            () => $"{attempt} starts, and its job has run in another epoch");
        OnSlotStarted(attempt.Slot);
    }

    public void OnExit(AttemptKey attempt, int? exitCode = null) => _exits[attempt] = (world.Now, exitCode);

    public void OnSlotStarted(SlotKey slot)
    {
        _started.Add(slot);
        Rules.Require(RefusalHolds, !_refused.Contains(slot), () => $"{slot} starts after its refusal");
    }

    /// <summary>A refusal is for good, unless the slot's outcome is known.</summary>
    public void OnSlotRefused(SlotKey slot)
    {
        if (_outcomes.ContainsKey(slot)) return;
        _refused.Add(slot);
        Rules.Require(RefusalHolds, !_started.Contains(slot), () => $"{slot} is refused after its start");
    }

    /// <summary>An outcome never changes, and what it calls completed ran to its end.</summary>
    public void OnFinished(SlotKey slot, SlotOutcome outcome)
    {
        _outcomes.TryAdd(slot, outcome);
        var change = StateDifference.Of(_outcomes[slot], outcome);
        Rules.Require(TrueOutcome, change is null, () => $"the outcome of {slot} has changed: {change}");
        foreach (var result in outcome.Workflows.Where(one => one.Outcome.State == AttemptState.Completed))
        {
            var attempt = new AttemptKey(slot, result.Workflow, result.Attempts);
            Rules.Require(
                TrueOutcome, _exits.GetValueOrDefault(attempt)?.Code == 0,
                () => $"{attempt} counts as completed, but did not exit with 0");
        }
    }

    public void OnEnded(TelemetryEvent.AttemptEnded ended)
    {
        if (!_exits.TryGetValue(ended.Attempt, out var exit)) return;
        if (ended.Reason.StartsWith("no heartbeat", StringComparison.Ordinal))
            Rules.Require(LostHasStopped, exit is not null, () => $"{ended.Attempt} is given up, but runs");
        if (ended.Reason.StartsWith("the worker did not accept it", StringComparison.Ordinal))
        {
            var hadOutcome = exit is { Code: not null } end && world.Now - end.At >= Duration.FromSeconds(5);
            Rules.Require(TrueOutcome, !hadOutcome, () => $"{ended.Attempt} counts as not taken, but ran");
        }
    }
}

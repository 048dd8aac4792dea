using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Sim.Search.Monitors;

namespace Hyperscale.Det.Sim.Search.Small.Retries;

/// <summary>Counts what really happens to the retries of a job. Attempts are numbered without their
/// handovers.</summary>
internal sealed class RetryTruth(int total, int cap, Rules rules)
{
    public const string WithinBudget = "within-budget";
    public const string CountedFirst = "counted-first";
    public const string OneAnswer = "one-answer";
    public const string FairDenial = "fair-denial";
    public const string BacksOff = "backs-off";
    public const string GrantStarts = "grant-starts";
    public const string AllEnd = "all-workflows-end";
    public const string TrueCharge = "true-charge";
    public const string NeedsWorker = "retry-needs-a-worker";
    public const string RightMove = "retry-or-move";

    private readonly List<AttemptKey> _counted = [];
    private readonly RetryTally _started = new(total, cap);
    private readonly Dictionary<AttemptKey, bool> _isGranted = [];
    private readonly Dictionary<AttemptKey, WallTime> _dueAt = [];
    private readonly HashSet<SlotKey> _closed = [];
    private int _paidMoves;

    /// <summary>Retries that the job has left.</summary>
    public int Left => total - _counted.Count - _paidMoves;

    public bool IsCounted(AttemptKey next) => _counted.Contains(next);

    public bool IsRunning(SlotKey slot) => !_closed.Contains(slot);

    public void OnReported(SlotKey slot) => _closed.Add(slot);

    /// <summary>The entry of a move is committed. Returns whether the part moves.</summary>
    public bool TryMove(SlotKey slot, bool isFree)
    {
        if (Left == 0 || !_closed.Add(slot)) return false;
        foreach (var granted in _counted.Where(next => next.Slot == slot))
            rules.Promises?.Tell(new GrantedRetryStarts.Settled(granted, "moves with its part"));
        if (isFree) return true;
        _paidMoves++;
        rules.Promises?.Tell(new RetriesKeepBudget.Moved(slot, total, cap));
        return true;
    }

    public void CompareLeft(int left) => rules.Require(
        TrueCharge, left == Left,
        () => $"the gates have {left} of {total} retries left, after {_counted.Count} retries and "
            + $"{_paidMoves} moves that cost one");

    public void OnFailed(AttemptKey attempt, WallTime dueAt) =>
        _dueAt[attempt with { Attempt = attempt.Attempt + 1 }] = dueAt;

    public void OnAsked(AttemptKey next, WallTime wall)
    {
        rules.Require(
            TrueCharge, _dueAt.TryGetValue(next, out var due), () => $"{next} is asked for, but none failed");
        rules.Require(BacksOff, wall >= due, () => $"{next} is asked for {due - wall} early");
    }

    /// <summary>An entry that wants to count the retry is committed.</summary>
    public void OnCommitted(AttemptKey next)
    {
        if (IsCounted(next) || !IsRunning(next.Slot) || IsExhausted(next)) return;
        _counted.Add(next);
        rules.Promises?.Tell(new GrantedRetryStarts.Granted(next));
    }

    public void OnAnswered(AttemptKey next, RetryDecision decision)
    {
        var isGranted = decision == RetryDecision.Granted;
        if (isGranted)
            rules.Require(CountedFirst, _counted.Contains(next), () => $"{next} is granted uncounted");
        rules.Require(
            OneAnswer, _isGranted.GetValueOrDefault(next, isGranted) == isGranted,
            () => $"{next} is both granted and denied");
        _isGranted[next] = isGranted;
    }

    public void OnStarted(AttemptKey attempt)
    {
        if (attempt.Attempt == 1) return;
        rules.Promises?.Tell(new RetriesKeepBudget.Started(attempt, total, cap));
        rules.Require(CountedFirst, _counted.Contains(attempt), () => $"{attempt} starts uncounted");
        var excess = _started.Count(attempt);
        rules.Require(WithinBudget, excess is null, () => excess!);
        rules.Promises?.Tell(new GrantedRetryStarts.Settled(attempt, "starts"));
    }

    /// <summary>A workflow has failed for good.</summary>
    public void OnGivenUp(AttemptKey last) => rules.Require(
        FairDenial, IsExhausted(last),
        () => $"{last} gets no retry, though only these are counted: {string.Join(", ", _counted)}");

    /// <summary>The ledgers have the rest of its state.</summary>
    public void AddTo(ref Fingerprint fingerprint) =>
        fingerprint.Add(string.Join(' ', _isGranted.Select(answer => $"{answer}").Order()));

    private bool IsExhausted(AttemptKey attempt) =>
        Left == 0 || _counted.Count(other => other.Workflow == attempt.Workflow) == cap;
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Decisions.RetriesAndBestEffort;

// ---- Retries, at the leading manager of a datacenter: RetryBudgetManager

public abstract record RetryInput
{
    private RetryInput() { }

    /// <summary>This manager leads now. The machine is dropped when it stops leading.</summary>
    /// <param name="Wall">The time on the clock of the ledger's entries.</param>
    public sealed record LeadWon(WallTime Wall) : RetryInput;

    /// <summary>An attempt has ended in a way that allows a retry, and that is committed.</summary>
    public sealed record AttemptFailed(AttemptKey Attempt, WallTime Wall) : RetryInput;

    /// <summary>A gate has answered <see cref="RetryEffect.Ask"/>.</summary>
    /// <param name="Left">Retries that the job has left.</param>
    public sealed record Answered(AttemptKey Counted, RetryDecision Decision, int Left) : RetryInput;

    /// <param name="IsApplied">False if an earlier entry has decided otherwise.</param>
    public sealed record GrantCommitted(AttemptKey Next, string Cause, bool IsApplied) : RetryInput;

    /// <inheritdoc cref="GrantCommitted"/>
    public sealed record DenialCommitted(AttemptKey Next, bool IsApplied) : RetryInput;

    /// <summary>The log had no room for a grant or a denial.</summary>
    public sealed record NotProposed(AttemptKey Next) : RetryInput;

    public sealed record Tick : RetryInput;
}

public abstract record RetryEffect
{
    private RetryEffect() { }

    /// <summary>Asks the job's gate for a retry.</summary>
    /// <param name="Counted">The attempt, numbered without the workflow's handovers.</param>
    /// <param name="IsFirst">Whether this ends the backoff. Otherwise it repeats the question.</param>
    public sealed record Ask(AttemptKey Counted, bool IsFirst) : RetryEffect;

    /// <param name="Cause">Why the last attempt failed.</param>
    /// <param name="IsCounted">Whether the gates have counted the retry.</param>
    public sealed record ProposeGrant(AttemptKey Next, string Cause, bool IsCounted) : RetryEffect;

    public sealed record ProposeDenial(AttemptKey Next, RetryDecision Decision) : RetryEffect;

    /// <summary>Finds a core for a granted attempt.</summary>
    public sealed record StartAttempt(AttemptKey Next, string Cause, int Left) : RetryEffect;

    /// <summary>Tells operators which budget had no retry left.</summary>
    public sealed record TellExhausted(AttemptKey Denied, RetryDecision Decision) : RetryEffect;

    /// <summary>Tells the gates that a workflow of the slot has failed for good.</summary>
    public sealed record ReportFailure(SlotKey Slot) : RetryEffect;
}

public enum RetryVerdict : byte
{
    Accepted,

    /// <summary>No workflow waits for this attempt, or its answer is already proposed.</summary>
    Duplicate,
}

/// <summary>What a <see cref="RetryBudgetManager"/> reads of its datacenter's ledger.</summary>
public interface IRetryLedger
{
    /// <summary>The next attempt of every workflow that waits for a retry.</summary>
    IEnumerable<AttemptKey> WaitingRetries { get; }

    /// <summary>Null if the ledger has no such workflow.</summary>
    WorkflowRetries? RetriesOf(SlotKey slot, int workflow);
}

/// <param name="Budget">Of the workflow's slot.</param>
/// <param name="Handovers">Attempts that cost no retry.</param>
/// <param name="Waiting">Null unless the workflow waits for a retry.</param>
public readonly record struct WorkflowRetries(RetryBudgetState Budget, int Handovers, WaitingRetry? Waiting);

/// <param name="DueAt">When its backoff ends.</param>
public readonly record struct WaitingRetry(int Attempt, WallTime DueAt, string Cause);

// ---- The budget of a job, at the gate that leads its ledger group: RetryBudgetGate

public abstract record BudgetInput
{
    private BudgetInput() { }

    /// <summary>The manager of a running slot asks for a retry.</summary>
    public sealed record Asked(NodeId Manager, AttemptKey Next) : BudgetInput
    {
        /// <summary>Whether no worker could take the attempt.</summary>
        public bool HasNoWorker { get; init; }

        public RunningPart Part { get; init; }
    }

    /// <summary>A manager asks whether its slot may go on, and says what its part lacks.</summary>
    public sealed record Held(NodeId Manager, SlotKey Slot, RunningPart Part) : BudgetInput;

    /// <summary>The entry that counts the retry is committed, whether it found one left or not.</summary>
    public sealed record Committed(AttemptKey Next) : BudgetInput;

    /// <summary>The log had no room for that entry.</summary>
    public sealed record NotProposed(AttemptKey Next) : BudgetInput;

    public sealed record LeadLost(int Group) : BudgetInput;
}

public abstract record BudgetEffect
{
    private BudgetEffect() { }

    /// <summary>Proposes an entry that calls <see cref="CountedRetries.Count"/>.</summary>
    public sealed record ProposeCount(AttemptKey Next) : BudgetEffect;

    /// <summary>Has the datacenter stop the slot. Its part moves when the outcome comes.</summary>
    public sealed record StopPart(NodeId Manager, SlotKey Slot) : BudgetEffect;

    /// <param name="Left">Retries that the job has left.</param>
    public sealed record Answer(NodeId Manager, AttemptKey Next, RetryDecision Decision, int Left)
        : BudgetEffect;
}

public enum BudgetVerdict : byte
{
    /// <summary>The entry that counts the retry is proposed.</summary>
    Counting,

    /// <summary>The retry has just been counted, and the manager gets it.</summary>
    Granted,

    /// <summary>The question is a repeat: its retry was granted before, or its entry is on its way.</summary>
    Duplicate,

    Denied,

    /// <summary>The attempt could not start, so nothing is counted and nobody is answered.</summary>
    Waiting,

    /// <summary>The part moves in place of a retry or a wait.</summary>
    Moving,

    /// <summary>The part goes on in its datacenter.</summary>
    Staying,

    /// <summary>Open questions are forgotten. Their managers ask again.</summary>
    Dropped,

    /// <summary>The slot or its job has ended before the retry was counted, so nobody is answered.</summary>
    Late,
}

/// <summary>What a <see cref="RetryBudgetGate"/> reads of the gates' ledger.</summary>
public interface IBudgetLedger
{
    /// <summary>Null if the ledger has no such job.</summary>
    CountedRetries? RetriesOf(JobId job);
}

// ---- The deadline of a job, at the gate that leads its ledger group: BestEffortManager

public abstract record DeadlineInput
{
    private DeadlineInput() { }

    /// <summary>An open job is new to this leader, or has changed.</summary>
    public sealed record Changed(JobTimes Job) : DeadlineInput;

    /// <summary>The datacenter has spoken of a slot.</summary>
    /// <param name="Activity">Null if it did not say what the slot does.</param>
    public sealed record SlotHeard(SlotKey Slot, SlotActivity? Activity) : DeadlineInput;

    public sealed record CancelProposed(JobId Job) : DeadlineInput;

    public sealed record CancelCommitted(JobId Job) : DeadlineInput;

    /// <summary>The entry of <see cref="DeadlineEffect.ProposeDeadline"/> is committed.</summary>
    public sealed record DeadlineCommitted(JobId Job) : DeadlineInput;

    /// <summary>The log had no room for that entry.</summary>
    public sealed record NotProposed(JobId Job) : DeadlineInput;

    /// <summary>The job's end is committed.</summary>
    public sealed record Ended(JobId Job) : DeadlineInput;

    /// <summary>This gate is done with the job, or has lost the lead of its group.</summary>
    public sealed record Left(JobId Job) : DeadlineInput;

    public sealed record Tick : DeadlineInput;
}

public abstract record DeadlineEffect
{
    private DeadlineEffect() { }

    /// <summary>Proposes the entry that says that the job's time is over. If its <c>before</c> or
    /// <c>after</c> steps are due, the entry starts them.</summary>
    public sealed record ProposeDeadline(JobId Job) : DeadlineEffect;

    /// <summary>Ends a job of which nothing has started. It is repeated until the job has ended.</summary>
    public sealed record GiveUp(JobId Job, Duration Waited) : DeadlineEffect;
}

public enum DeadlineVerdict : byte
{
    Accepted,

    /// <summary>The machine has no clock for this job or slot.</summary>
    Unknown,
}

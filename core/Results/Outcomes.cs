using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

public enum AttemptState : byte
{
    /// <summary>Ended as expected.</summary>
    Completed,

    /// <summary>Could not start, ended with an error, or timed out.</summary>
    Failed,

    /// <summary>Stopped because the job was cancelled.</summary>
    Cancelled,

    /// <summary>Its worker died or lost its lease, so its outcome is unknown.</summary>
    Lost,

    /// <summary>Its guard killed it because it exceeded its budget.</summary>
    KilledByGuard,
}

/// <summary>How an attempt ended, and its numbers. For a lost attempt, these are the last that were
/// reported.</summary>
/// <param name="Output">The end of an exec workload's output, at most
/// <see cref="JobLimits.OutputBytesMax"/>.</param>
[Encoded]
public sealed partial record AttemptOutcome(
    [Field(1)] AttemptState State,
    [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason,
    [Field(3, Min = int.MinValue)] int? ExitCode,
    [Field(4)] AttemptStats Stats,
    [Field(5, Presence.Optional, Max = JobLimits.OutputBytesMax)] ReadOnlyMemory<byte> Output)
{
    /// <summary>The outcome with a shorter output.</summary>
    public AttemptOutcome WithOutputWithin(int bytesMax) =>
        Output.Length <= bytesMax ? this : this with { Output = Output[^bytesMax..] };

    /// <summary>Why its guard killed it; null if it did not.</summary>
    [Field(6)]
    public ResourceKill? Kill { get; init; }

    /// <summary>Whether the workload surely never started: no worker was asked to, or its files did not
    /// arrive before its end.</summary>
    [Field(7)]
    public bool IsUntouched { get; init; }

    /// <summary>Whether a load tool failed after it had made its load.</summary>
    [Field(8)]
    public bool IsJudged { get; init; }

    /// <summary>Where the next attempt of an http workflow begins. The manager adds it.</summary>
    [Field(9)]
    public ResumePoint? Next { get; init; }

    /// <summary>Whether its worker gave it up in order to stop. The next attempt then costs no
    /// retry.</summary>
    [Field(10)]
    public bool IsHandedOver { get; init; }

    /// <summary>For how long it may have made load that its numbers lack. The manager adds it.</summary>
    [Field(11, Max = JobLimits.NanosecondsMax, IsClipped = true)]
    public Duration Unknown { get; init; }

    /// <summary>Whether its process died before its last report. A signal gives the exit code 128 plus its
    /// number, and Windows gives a negative one.</summary>
    internal bool HasCrashed => State == AttemptState.Failed && !Stats.IsLast && ExitCode is > 128 or < 0;

    /// <summary>Whether its workflow has ended for lack of a retry.</summary>
    [Field(12)]
    public bool IsExhausted { get; init; }

    /// <inheritdoc cref="EndedAttempt.MayRepeat"/>
    public bool MayBeRetried(WorkflowSpec workflow) => ToEndedAttempt(workflow).MayRepeat;

    /// <inheritdoc cref="EndedAttempt.ChooseNext"/>
    public NextAttempt NextIn(WorkflowSpec workflow, bool isCancelled) =>
        ToEndedAttempt(workflow).ChooseNext(isCancelled);

    internal WorkflowEnd End => State switch
    {
        AttemptState.Completed => WorkflowEnd.Completed,
        AttemptState.Cancelled => WorkflowEnd.Cancelled,
        AttemptState.Lost => WorkflowEnd.Lost,
        AttemptState.Failed or AttemptState.KilledByGuard => WorkflowEnd.Failed,
    };

    /// <summary>What <see cref="RetryOrMove"/> needs to know of a workflow's last attempt.</summary>
    internal EndedWorkflow Describe(WorkflowSpec workflow) =>
        new(End, MayBeRetried(workflow), IsExhausted, IsHandedOver);

    /// <summary>The outcome of an attempt that no other follows, with the reason for that if it is a special
    /// one.</summary>
    internal AttemptOutcome AsLast(WorkflowSpec workflow) =>
        ToEndedAttempt(workflow) is { IsWorthRepeating: true, HasLostRows: true }
            ? this with
            {
                Reason = JobLimits.Clip(
                    $"{Reason}; not tried again, because it would use rows of {workflow.UniqueRows} twice"),
            }
            : this;

    private EndedAttempt ToEndedAttempt(WorkflowSpec workflow) => new(End)
    {
        WasKilled = State == AttemptState.KilledByGuard,
        RetriesKilled = workflow.Budget is { RetryKilled: true },
        IsJudged = IsJudged,
        HasRunSteps = workflow.IsOnce && !IsUntouched,
        HasLostRows = workflow.UniqueRows is not null && !IsUntouched && Next is null,
        IsHandedOver = IsHandedOver,
    };
}

/// <summary>The final outcome of a workflow in a slot.</summary>
[Encoded]
public sealed partial record WorkflowResult(
    [Field(1, Max = JobLimits.WorkflowsMax - 1)] int Workflow,
    [Field(2, Max = JobLimits.AttemptMax)] int Attempts,
    [Field(3, Max = JobLimits.NameLengthMax)] string Worker,
    [Field(4)] AttemptOutcome Outcome)
{
    /// <summary>Attempts before the last one, by number.</summary>
    [Field(5, CountMax = EarlierAttempt.CountMax)]
    public IReadOnlyList<EarlierAttempt> Earlier { get; init; } = [];

    /// <summary>The numbers of all attempts together. Earlier ones count, because the target has seen their
    /// requests.</summary>
    public AttemptStats Stats =>
        Earlier.Count == 0 ? Outcome.Stats : AttemptStats.Sum([EarlierAttempt.Sum(Earlier), Outcome.Stats]);

    /// <summary>The numbers of the earlier attempts whose load was made again.</summary>
    public AttemptStats Repeated => EarlierAttempt.Repeated(Earlier);

    /// <summary>For how long its attempts may have made load that their numbers lack.</summary>
    internal Duration Unknown => Earlier.Aggregate(Outcome.Unknown, (sum, one) => sum + one.Unknown);

    internal WorkflowProgress ToProgress() => new(Workflow, WorkflowPhase.Ended, Worker, Outcome.Stats);
}

/// <summary>An attempt that another one followed.</summary>
/// <param name="Stats">Its numbers at its end, or the last that were reported.</param>
[Encoded]
public sealed partial record EarlierAttempt(
    [Field(1, Min = 1, Max = JobLimits.AttemptMax)] int Attempt,
    [Field(2, Max = JobLimits.NameLengthMax)] string Worker,
    [Field(3)] AttemptState State,
    [Field(4, Max = EarlierAttempt.ReasonLengthMax, IsClipped = true)] string Reason,
    [Field(5)] AttemptStats Stats)
{
    public const int ReasonLengthMax = 256;

    /// <summary>The worker of an entry that stands for attempts on different ones.</summary>
    public const string SeveralWorkers = "several workers";

    /// <summary>Why its guard killed it; null if it did not.</summary>
    [Field(6)]
    public ResourceKill? Kill { get; init; }

    /// <summary>Where the next attempt began; null after a command or tool.</summary>
    [Field(7)]
    public ResumePoint? Next { get; init; }

    /// <summary>How much later the next attempt reached that place, if the load went on there.</summary>
    [Field(8, Max = JobLimits.NanosecondsMax, IsClipped = true)]
    public Duration Gap { get; init; }

    /// <summary>Whether the next attempt cost no retry.</summary>
    [Field(9)]
    public bool IsHandedOver { get; init; }

    /// <inheritdoc cref="AttemptOutcome.Unknown"/>
    [Field(10, Max = JobLimits.NanosecondsMax, IsClipped = true)]
    public Duration Unknown { get; init; }

    /// <summary>Whether the next attempt went on where this one stopped.</summary>
    public bool IsResumed => Next?.Place is not null;

    /// <summary>Whether it may have made load and left no numbers, so that the next attempt began where it
    /// had begun.</summary>
    public bool IsStartedAgain => Stats.Ran == Duration.Zero && Unknown > Duration.Zero;

    /// <summary>Limit for the earlier attempts of a workflow. After more, the first entry stands
    /// for all attempts up to its number.</summary>
    public const int CountMax = 5;

    /// <summary>Whether its numbers count in the result: only if it is known to have run.</summary>
    internal bool Counts => Stats.Ran > Duration.Zero || Stats.CpuMilliseconds is not null;

    public static EarlierAttempt Of(int attempt, string worker, AttemptOutcome outcome)
    {
        var earlier = new EarlierAttempt(attempt, worker, outcome.State, outcome.Reason, outcome.Stats)
        {
            Kill = outcome.Kill,
            Next = outcome.Next,
            IsHandedOver = outcome.IsHandedOver,
            Unknown = outcome.Unknown,
        };
        var next = outcome.Next?.Place is not { Nanoseconds: > 0 } place ? ""
            : earlier.IsStartedAgain ? $"; started again at {place}"
            : $"; resumed at {place}";
        earlier = earlier with { Reason = Clip(outcome.Reason + next) };
        return earlier.Counts ? earlier : earlier with { Stats = outcome.Stats.WithoutDetails() };
    }

    /// <summary>The sum of the attempts that count.</summary>
    public static AttemptStats Sum(IEnumerable<EarlierAttempt> attempts) =>
        AttemptStats.Sum(attempts.Where(attempt => attempt.Counts).Select(attempt => attempt.Stats));

    /// <summary>The sum of the attempts whose load was made again.</summary>
    public static AttemptStats Repeated(IEnumerable<EarlierAttempt> attempts) =>
        Sum(attempts.Where(attempt => !attempt.IsResumed));

    /// <summary>Adds an attempt to a list. If the list is full, its first two entries become one.</summary>
    public static IReadOnlyList<EarlierAttempt> Append(
        IReadOnlyList<EarlierAttempt> list, EarlierAttempt last)
    {
        Invariant.Holds(list.Count <= CountMax);
        Invariant.Holds(list.Count == 0 || list[^1].Attempt < last.Attempt);
        if (list.Count < CountMax) return [.. list, last];
        var (first, second) = (list[0], list[1]);
        var skipped = Math.Min((first.Next?.Skipped ?? 0) + (second.Next?.Skipped ?? 0), JobLimits.CountMax);
        var both = second with
        {
            Worker = first.Worker == second.Worker ? first.Worker : SeveralWorkers,
            State = first.State == AttemptState.Lost ? first.State : second.State,
            Stats = Sum([first, second]),
            Kill = second.Kill ?? first.Kill,
            Next = second.Next is { } next ? next with { Skipped = skipped } : null,
            Gap = first.Gap + second.Gap,
            Unknown = Duration.Shorter(first.Unknown + second.Unknown, new(JobLimits.NanosecondsMax)),
            IsHandedOver = first.IsHandedOver && second.IsHandedOver,
        };
        return [both, .. list.Skip(2), last];
    }

    internal static string Clip(string reason) => ClippedText.Of(reason, ReasonLengthMax);
}

public enum SlotState : byte { Completed, Failed, Cancelled }

/// <summary>How a slot ended, with a result for each workflow that was tried.</summary>
[Encoded]
public sealed partial record SlotOutcome(
    [Field(1)] SlotState State,
    [Field(2, Max = JobLimits.ReasonLengthMax, IsClipped = true)] string Reason,
    [Field(3, CountMax = JobLimits.WorkflowsMax)] IReadOnlyList<WorkflowResult> Workflows)
{
    /// <summary>Used retries of the job's budget. The rest of the slot's share is returned.</summary>
    [Field(4, Max = JobLimits.RetryBudgetMax)]
    public int RetriesGranted { get; init; }

    [Field(5)]
    public CancelCause Cause { get; init; }

    /// <summary>Whether a workflow ran against the target and then failed by itself, such as by a threshold
    /// of its script.</summary>
    internal bool IsRejected => State == SlotState.Failed && Workflows.Any(result =>
        result.Outcome is { IsJudged: true, ExitCode: { } code } && !ToolRules.IsOfSignal(code));

    /// <summary>The outcome with outputs within a limit. If they exceed it, each keeps only its
    /// end.</summary>
    public SlotOutcome WithOutputsWithin(int bytesMax) => WithOutputShare(OutputShare([this], bytesMax));

    /// <summary>The outcome with at most <paramref name="share"/> bytes of each output.</summary>
    internal SlotOutcome WithOutputShare(int share)
    {
        if (Workflows.All(result => result.Outcome.Output.Length <= share)) return this;
        return this with
        {
            Workflows =
            [
                .. Workflows.Select(result => result with
                {
                    Outcome = result.Outcome.WithOutputWithin(share),
                }),
            ],
        };
    }

    /// <summary>The outcome with changed numbers for every attempt.</summary>
    internal SlotOutcome WithStats(Func<AttemptStats, AttemptStats> change) => this with
    {
        Workflows =
        [
            .. Workflows.Select(result => result with
            {
                Outcome = result.Outcome with { Stats = change(result.Outcome.Stats) },
                Earlier = [.. result.Earlier.Select(one => one with { Stats = change(one.Stats) })],
            }),
        ],
    };

    /// <summary>How many bytes each output may keep, so that all stay within the limit.</summary>
    internal static int OutputShare(IEnumerable<SlotOutcome> outcomes, int bytesMax)
    {
        var total = 0L;
        var count = 0;
        foreach (var result in outcomes.SelectMany(outcome => outcome.Workflows))
        {
            total += result.Outcome.Output.Length;
            count++;
        }

        return total <= bytesMax ? JobLimits.OutputBytesMax : bytesMax / count;
    }

    private SlotOutcome AfterRead(ref FieldReader reader)
    {
        for (var i = 1; i < Workflows.Count; i++)
        {
            if (Workflows[i - 1].Workflow >= Workflows[i].Workflow)
                reader.Fail($"workflows[{i}] is out of order");
        }

        return this with { Cause = OldCauses.ReadCause(Cause, Reason) };
    }
}

public enum JobState : byte { Accepted, Running, Cancelling, Completed, Failed, Cancelled }

using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Seals;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Worker;

/// <summary>Why a workload is stopped; the first reason counts.</summary>
internal enum StopCause : byte { Cancelled, LeaseExpired, Hung, Shutdown, Guarded, NoFiles, HandedOver }

/// <summary>Starts, guards and stops the processes of one attempt, and says how they ended.</summary>
/// <param name="workerBytes">The worker's memory; 0 if unknown.</param>
/// <param name="stopAt">When a workload counts as hung, or, if it is stopping, when to kill it.</param>
[Fingerprinted]
internal sealed partial class Workload(
    AttemptKey attempt, WorkflowSpec spec, WorkerConfig config, long workerBytes,
    DeadlineQueue<AttemptKey> stopAt, Instant now)
{
    public const string HandoverReason = "its worker stops and handed it over";

    /// <summary>The manager gets this long to stop a slot that is without a gate, before the worker
    /// does.</summary>
    private static readonly Duration TermGrace = Duration.FromSeconds(1);

    private readonly Outbox<GuardEffect> _fromGuard = new();
    private readonly WorkerConfig _config = config;
    private string _stopReason = "";
    private long _revision;

    public AttemptKey Attempt { get; } = attempt;

    public WorkflowSpec Spec { get; } = spec;

    /// <summary>Null before it starts, and if guards are turned off.</summary>
    public ResourceGuard? Guard { get; private set; }

    /// <summary>The earliest time for the next report of progress.</summary>
    public Instant NextReportAt { get; private set; } = Instant.Zero;

    public required SortedKeys<FileId> MissingFiles { get; init; }

    /// <inheritdoc cref="Message.StartAttempt.Key"/>
    public SealKey? Key { get; init; }

    /// <summary>Null while it waits for its files, or for the gates.</summary>
    public Instant? StartedAt { get; private set; }

    public StopCause? Cause { get; private set; }

    /// <summary>When it has been without a gate for as long as its job allows.</summary>
    public Instant AbandonedAt { get; private set; } = Instant.Never;

    public Instant AcceptedAt { get; } = now;

    /// <inheritdoc cref="LoadPart.MayMove"/>
    public bool MayMove => Spec.LoadPart is { MayMove: true };

    /// <summary>Whether it must not start, because no gate has confirmed it yet.</summary>
    public bool AwaitsTerm => MayMove && AbandonedAt == Instant.Never;

    public AttemptStats Reported { get; set; } = AttemptStats.None;

    public IReadOnlyList<StepOrigin> Origins { get; set; } = [];

    /// <summary>What it has reported, with its measured resource use.</summary>
    public AttemptStats Stats => Guard is { } guard
        ? Reported with
        {
            CpuMilliseconds = guard.CpuMilliseconds,
            PeakMemoryBytes = guard.PeakMemoryBytes,
            Guarded = guard.Times,
        }
        : Reported;

    private ResourceLimits Budget => WorkflowLimits.Of(Spec, workerBytes / _config.Cores);

    private Duration KillInterval => Duration.Longer(_config.StopGrace, Duration.FromMilliseconds(1));

    private Instant HungAt => (StartedAt + Spec.Duration + Spec.Overtime) ?? Instant.Never;

    /// <summary>Whether its guard has stopped it.</summary>
    [MemberNotNullWhen(true, nameof(Guard))]
    private bool IsStoppedByGuard => Cause == StopCause.Guarded;

    /// <summary>A heartbeat's answer says how long its slot may still run without a gate.</summary>
    /// <param name="askedAt">When that heartbeat was sent.</param>
    public void TakeTerm(Duration left, Instant askedAt, Instant answeredAt)
    {
        if (!MayMove) AbandonedAt = answeredAt + left + TermGrace;
        // The gates rely on this time, so a late answer must not prolong it. An earlier heartbeat's answer
        // may be about other attempts.
        else if (askedAt >= AcceptedAt) AbandonedAt = askedAt + left;
    }

    public void Run(Turn turn)
    {
        Invariant.Holds(this is { StartedAt: null, Cause: null });
        StartedAt = turn.Now;
        stopAt.Set(Attempt, HungAt);
        var limits = ResourceConfig.Fit(Budget, workerBytes);
        if (_config.Resources.IsEnabled)
            Guard = new(limits, _config.Resources, turn.Now, generatesLoad: Spec.Kind != WorkflowKind.Exec);
        turn.Outbox.Emit(new NodeEffect.StartWorkload(
            Attempt, Spec, Guard is null ? null : _config.Resources.MemoryLimitOf(limits)));
    }

    public Message.AttemptProgressed Report(Instant now)
    {
        var parts = Spec.Part.Count;
        NextReportAt = now + ProgressPace.IntervalOf(parts);
        return new(Attempt, ++_revision, ProgressPace.Thinned(Stats, parts)) { Origins = Origins };
    }

    /// <summary>Stops it; false if it is already stopping.</summary>
    public bool Stop(StopCause cause, string reason, Turn turn)
    {
        if (Cause is not null)
        {
            Hasten(turn);
            return false;
        }

        Cause = cause;
        _stopReason = reason;
        if (StartedAt is null)
        {
            // Nothing runs yet.
            stopAt.Set(Attempt, turn.Now);
            return true;
        }

        // A paused process does not react to the signal.
        if (Guard is { Throttled: not null }) Throttle(null, turn);
        stopAt.Set(Attempt, turn.Now + _config.StopGrace);
        turn.Outbox.Emit(new NodeEffect.StopWorkload(Attempt, WorkloadSignal.Terminate));
        return true;
    }

    public void OnStopDue(Turn turn)
    {
        if (Cause is null)
        {
            Stop(StopCause.Hung, "", turn);
            return;
        }

        if (IsStoppedByGuard)
        {
            Show(Guard, new GuardInput.Tick(), turn);
            Hasten(turn);
            return;
        }

        // Try again later, in case the process tree survives the kill.
        stopAt.Set(Attempt, turn.Now + KillInterval);
        turn.Outbox.Emit(new NodeEffect.StopWorkload(Attempt, WorkloadSignal.Kill));
    }

    public void OnSampled(GuardInput.Sampled sampled, Turn turn)
    {
        if (Guard is null) return;
        if (Cause is null or StopCause.Guarded) Show(Guard, sampled, turn);
    }

    /// <param name="enforcer">How the host throttles workloads.</param>
    public AttemptOutcome OnExited(NodeInput.WorkloadExited exited, string enforcer, Turn turn)
    {
        // The lease may have been renewed since, but the manager may already have moved the work.
        if (exited.IsOutOfLease) Cause ??= StopCause.LeaseExpired;
        if (Guard is not null) ShowEnd(Guard, exited.End, turn);
        var kill = IsStoppedByGuard && Guard.Evidence is { } evidence
            ? evidence with { Enforcer = enforcer }
            : null;
        if (kill is not null) turn.Tell(new TelemetryEvent.ResourceKilled(Attempt, Spec.Name, kill));
        stopAt.Remove(Attempt);
        return OutcomeOf(exited, kill);
    }

    public void CheckInvariants()
    {
        Invariant.Holds(stopAt.TryGet(Attempt, out _));
        Invariant.Holds(StartedAt is not null || MissingFiles.Count > 0 || MayMove || Cause is not null);
        Invariant.Holds(StartedAt is null || !AwaitsTerm);
        Guard?.CheckInvariants();
        // A workload that its guard kills is stopping, for this reason unless an earlier one exists.
        Invariant.Holds(Guard?.Evidence is null || Cause == StopCause.Guarded);
    }

    /// <summary>A guard leaves a workload more time to end than any other stop does. That must not delay such
    /// a stop: clients are told when the load ends, and another worker may get the same work.</summary>
    private void Hasten(Turn turn)
    {
        if (!IsStoppedByGuard) return;
        Show(Guard, new GuardInput.Hasten(turn.Now + KillInterval), turn);
        stopAt.Set(Attempt, Guard.NextDeadline);
    }

    private void Show(ResourceGuard guard, GuardInput input, Turn turn)
    {
        _fromGuard.Clear();
        guard.Step(input, turn.Now, _fromGuard);
        foreach (var effect in _fromGuard) Route(guard, effect, turn);
    }

    private void ShowEnd(ResourceGuard guard, TreeEnd? end, Turn turn)
    {
        // It was already stopping for another reason.
        if (Cause is not (null or StopCause.Guarded) && end is { } known)
            end = known with { KilledAtLimit = 0, Eviction = null };
        Show(guard, new GuardInput.Exited(end), turn);
        if (guard.Evidence is not null) Cause ??= StopCause.Guarded;
    }

    private void Route(ResourceGuard guard, GuardEffect effect, Turn turn)
    {
        switch (effect)
        {
            case GuardEffect.ChangeLevel change:
                turn.Tell(new TelemetryEvent.GuardLevelChanged(
                    Attempt, change.Dimension, change.From, change.To, guard.Metrics));
                break;
            case GuardEffect.Throttle throttle:
                Throttle(throttle.Order, turn);
                break;
            case GuardEffect.Resume:
                Throttle(null, turn);
                break;
            case GuardEffect.HoldRamp hold:
                // A tool takes no orders.
                if (Spec.Kind != WorkflowKind.Http) break;
                turn.Tell(new TelemetryEvent.RampHeld(Attempt, hold.IsHeld));
                turn.Outbox.Emit(new NodeEffect.HoldRamp(Attempt, hold.IsHeld));
                break;
            case GuardEffect.Terminate:
                Stop(StopCause.Guarded, "", turn);
                stopAt.Set(Attempt, Instant.Sooner(guard.NextDeadline, HungAt));
                break;
            case GuardEffect.Kill:
                turn.Outbox.Emit(new NodeEffect.StopWorkload(Attempt, WorkloadSignal.Kill));
                break;
            default:
                throw new UnreachableException($"unrouted {effect}");
        }
    }

    private void Throttle(ThrottleOrder? order, Turn turn)
    {
        turn.Tell(new TelemetryEvent.WorkloadThrottled(Attempt, order));
        turn.Outbox.Emit(new NodeEffect.ThrottleWorkload(Attempt, order));
    }

    private AttemptOutcome OutcomeOf(NodeInput.WorkloadExited exited, ResourceKill? kill)
    {
        var judgement = ToolRules.JudgementOf(Spec.Tool?.Tool, exited.ExitCode);
        var (state, reason) = Cause switch
        {
            // Operators must deal with processes that are left over.
            StopCause.Cancelled => (AttemptState.Cancelled, WithFault(_stopReason, exited.Fault)),
            StopCause.LeaseExpired => (AttemptState.Lost, WithFault("lease expired", exited.Fault)),
            StopCause.Shutdown => (AttemptState.Lost, WithFault("worker shut down", exited.Fault)),
            StopCause.HandedOver => (AttemptState.Lost, WithFault(HandoverReason, exited.Fault)),
            StopCause.Guarded when kill is not null =>
                (AttemptState.KilledByGuard, WithFault(ReasonOf(kill, exited), exited.Fault)),
            StopCause.Hung => (AttemptState.Failed, WithFault(
                $"hung: stopped after its duration of {Spec.SendingTime} and timeout of {Spec.Timeout}",
                exited.Fault)),
            StopCause.NoFiles => (AttemptState.Failed, _stopReason),
            null when exited.Fault is { } fault => (AttemptState.Failed, fault),
            null when exited.ExitCode == 0 => (AttemptState.Completed, "exit code 0"),
            null when exited.ExitCode is { } code => (
                AttemptState.Failed, $"exit code {code}" + (judgement is null ? "" : $": {judgement}")),
            null => (AttemptState.Failed, "ended without an exit code"),
            _ => throw new UnreachableException($"unhandled {Cause}"),
        };
        var isFinal = state == AttemptState.Failed && HasMadeLoad(exited);
        if (isFinal && judgement is null) reason += "; its load is not repeated";
        var output = Key is null ? exited.Output : JobSeals.SealOutput(exited.Output, Key);
        if (output.Length > JobLimits.OutputBytesMax) output = output[^JobLimits.OutputBytesMax..];
        return new AttemptOutcome(state, JobLimits.Clip(reason), exited.ExitCode, Stats, output)
        {
            Kill = kill,
            IsUntouched = StartedAt is null,
            IsJudged = isFinal,
            IsHandedOver = Cause == StopCause.HandedOver,
        };
    }

    /// <summary>Names the worker's memory if a larger budget would not have helped.</summary>
    private string ReasonOf(ResourceKill kill, NodeInput.WorkloadExited exited)
    {
        var isWorkerTooSmall = kill.Violation == GuardDimension.Memory && workerBytes > 0
            && (exited.End?.Eviction is not null
                || kill.Limit < Budget.MemoryBytes);
        return isWorkerTooSmall
            ? $"{kill.Message}; the worker has only {kill.Text(workerBytes)} of memory"
            : kill.Message;
    }

    // A tool that stops too slowly has had all of its duration.
    private bool HasMadeLoad(NodeInput.WorkloadExited exited) =>
        Cause == StopCause.Hung
            ? ToolRules.IsMeasuredByCommand(Spec)
            : Cause is null && exited.ExitCode is { } code
                && ToolRules.HasMadeLoad(Spec, code, exited.Stats.Ran, exited.Stats.Requests);

    private static string WithFault(string reason, string? fault) =>
        fault is null ? reason : $"{reason}; {fault}";
}

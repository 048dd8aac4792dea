using System.Diagnostics;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Resources;
using Hyperscale.Det.Results;
using Hyperscale.Det.Slo;

namespace Hyperscale.Det.Nodes.Worker;

// The life of an attempt: started, followed, stopped, reported, forgotten.
public sealed partial class WorkerNode
{
    private readonly SortedMap<AttemptKey, Workload> _running = [];
    private readonly SortedMap<AttemptKey, Message.AttemptFinished> _finished = [];

    // When a workload counts as hung, or, if it is stopping, when to kill it.
    private readonly DeadlineQueue<AttemptKey> _stopAt = new();
    private readonly DeadlineQueue<AttemptKey> _reportAt = new();
    private readonly DeadlineQueue<AttemptKey> _progressAt = new();

    /// <summary>Why a workload is stopped; the first reason counts.</summary>
    private enum StopCause : byte { Cancelled, LeaseExpired, Hung, Shutdown, Guarded, NoFiles, HandedOver }

    /// <summary>Cores of workloads that run or are being stopped.</summary>
    [field: NotInFingerprint("follows from _running")]
    public int CoresUsed { get; private set; }

    private int SpareCores => _running.Values.Any(workload => workload.Spec.IsAfter) ? 1 : 0;

    private NodeVerdict OnStartAttempt(NodeId from, Message.StartAttempt start)
    {
        var attempt = start.Attempt;
        if (_running.ContainsKey(attempt))
        {
            Send(from, new Message.AttemptAccepted(attempt));
            return NodeVerdict.Duplicate;
        }

        if (_finished.ContainsKey(attempt))
        {
            SendOutcome(attempt);
            return NodeVerdict.Duplicate;
        }

        // A late copy: the manager already has the outcome.
        if (_memory.Knows(attempt)) return NodeVerdict.Stale;
        if (TryHandBack(start)) return NodeVerdict.Refused;
        if (RefusalOf(start) is { } reason)
        {
            Send(from, new Message.AttemptRefused(attempt, reason));
            return NodeVerdict.Refused;
        }

        _fence = start.Fence;
        _running.Add(attempt, new Workload(start.Workflow, GuardOf(start.Workflow)));
        CoresUsed += start.Workflow.Cores;
        Invariant.Holds(start.Boot == _boot && _leaseUntil > _now);
        Invariant.Holds(CoresUsed <= _config.Cores + SpareCores);
        Prepare(attempt, start.Workflow, from);
        Send(from, new Message.AttemptAccepted(attempt));
        return NodeVerdict.Accepted;
    }

    private void Run(AttemptKey attempt, WorkflowSpec workflow)
    {
        Invariant.Holds(_hasLease);
        Invariant.Holds(_running[attempt] is { StartedAt: null, Cause: null });
        _running[attempt].StartedAt = _now;
        _stopAt.Set(attempt, _now + workflow.Duration + workflow.Timeout);
        Emit(new TelemetryEvent.AttemptStarted(attempt, Id));
        _outbox.Emit(new NodeEffect.StartWorkload(attempt, workflow, MemoryLimitOf(workflow)));
    }

    /// <summary>Why an attempt cannot be started; null when it can.</summary>
    private string? RefusalOf(Message.StartAttempt start)
    {
        if (start.Boot != _boot) return $"{Id} restarted: the start is for boot {start.Boot}, not {_boot}";
        if (start.Fence < _fence) return $"{Id} obeys a newer manager: fence {_fence}, not {start.Fence}";
        if (_isStopping) return $"{Id} is shutting down";
        if (_drain.IsDraining) return $"{Id} drains";
        if (!_hasLease || _leaseUntil <= _now) return $"{Id} has no lease";
        if (_budget.OverBudget is { } over) return $"{Id} takes no work: {over}";
        if (_running.Count + _finished.Count >= _knownMax)
            return $"{Id} has {_running.Count} running attempts and {_finished.Count} unsaved ones; at most "
                + $"{_knownMax} are allowed";
        var free = _config.Cores + (start.Workflow.IsAfter ? 1 : SpareCores) - CoresUsed;
        return start.Workflow.Cores > free
            ? $"{Id} has {free} of {_config.Cores} cores free; the workflow needs {start.Workflow.Cores}"
            : null;
    }

    private NodeVerdict OnStopAttempt(Message.StopAttempt stop)
    {
        var attempt = stop.Attempt;
        if (_finished.ContainsKey(attempt) || _memory.Knows(attempt)) return NodeVerdict.Duplicate;
        if (stop.Fence < _fence) return NodeVerdict.Stale;
        _fence = stop.Fence;
        if (_running.TryGetValue(attempt, out var workload))
        {
            return Stop(attempt, workload, StopCause.Cancelled, stop.Reason)
                ? NodeVerdict.Accepted
                : NodeVerdict.Duplicate;
        }

        if (_running.Count + _finished.Count >= _knownMax) return NodeVerdict.Overloaded;
        // If the start arrives later, this outcome keeps the attempt from running.
        Finish(new Message.AttemptFinished(attempt, new AttemptOutcome(
            AttemptState.Cancelled, stop.Reason, null, RunStats.None, default)));
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnAttemptResultCommitted(Message.AttemptResultCommitted committed)
    {
        // The manager gave the attempt up but it still runs. The next heartbeat shows it, and it is stopped.
        if (_running.ContainsKey(committed.Attempt)) return NodeVerdict.Stale;
        if (!_finished.Remove(committed.Attempt)) return NodeVerdict.Duplicate;
        _reportAt.Remove(committed.Attempt);
        _memory.Remember(committed.Attempt);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnWorkloadReported(NodeInput.WorkloadReported reported)
    {
        if (!_running.TryGetValue(reported.Attempt, out var workload)) return NodeVerdict.Unknown;
        workload.Stats = reported.Stats;
        TakeRecent(reported.Attempt, workload, reported.Recent);
        if (!_progressAt.TryGet(reported.Attempt, out _))
            _progressAt.Set(reported.Attempt, Instant.Later(_now, workload.ProgressAfter));
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnWorkloadExited(NodeInput.WorkloadExited exited)
    {
        if (!_running.TryGetValue(exited.Attempt, out var workload)) return NodeVerdict.Unknown;
        // The lease may have been renewed since, but the manager may already have moved the work.
        if (exited.IsOutOfLease) workload.Cause ??= StopCause.LeaseExpired;
        workload.Stats = exited.Stats;
        TakeRecent(exited.Attempt, workload, exited.Recent);
        _running.Remove(exited.Attempt);
        CoresUsed -= workload.Spec.Cores;
        if (workload.Guard is not null) ShowEnd(exited.Attempt, workload, exited.End);
        _stopAt.Remove(exited.Attempt);
        _progressAt.Remove(exited.Attempt);
        var finished = new Message.AttemptFinished(exited.Attempt, OutcomeOf(workload, exited));
        var (last, earlier) = (BucketOf(workload), EarlierOf(workload));
        Finish(last.Latency.Count + earlier.Latency.Count == 0
            ? finished
            : finished with { Revision = workload.Revision + 1, Bucket = last, Earlier = earlier });
        return NodeVerdict.Accepted;
    }

    private void OnStopDue(AttemptKey attempt)
    {
        var workload = _running[attempt];
        if (_awaited.ContainsKey(attempt))
        {
            EndWithoutFiles(attempt, workload);
            return;
        }

        if (workload.Cause is null)
        {
            Stop(attempt, workload, StopCause.Hung, "");
            return;
        }

        if (workload.Cause == StopCause.Guarded)
        {
            Show(attempt, workload, new GuardInput.Tick());
            _stopAt.Set(attempt, workload.Guard!.NextDeadline);
            return;
        }

        // Try again later, in case the process tree survives the kill.
        _stopAt.Set(attempt, _now + Duration.Longer(_config.StopGrace, Duration.FromMilliseconds(1)));
        _outbox.Emit(new NodeEffect.StopWorkload(attempt, WorkloadSignal.Kill));
    }

    /// <summary>Stops a workload; false if it is already stopping.</summary>
    private bool Stop(AttemptKey attempt, Workload workload, StopCause cause, string reason)
    {
        if (workload.Cause is not null) return false;
        workload.Cause = cause;
        workload.StopReason = reason;
        if (_awaited.ContainsKey(attempt))
        {
            // Nothing runs yet.
            _stopAt.Set(attempt, _now);
            return true;
        }

        // A paused process does not react to the signal.
        if (workload.Guard is { Throttled: not null }) Throttle(attempt, null);
        _stopAt.Set(attempt, _now + _config.StopGrace);
        _outbox.Emit(new NodeEffect.StopWorkload(attempt, WorkloadSignal.Terminate));
        return true;
    }

    private void Finish(Message.AttemptFinished finished)
    {
        var (attempt, outcome) = finished;
        Invariant.Holds(!_running.ContainsKey(attempt));
        _finished.Add(attempt, finished);
        Emit(new TelemetryEvent.AttemptEnded(attempt, Id, outcome.State, outcome.Reason));
        SendOutcome(attempt);
    }

    /// <summary>Sends an outcome, and repeats it until a manager has it.</summary>
    private void SendOutcome(AttemptKey attempt)
    {
        Send(_manager, _finished[attempt]);
        _reportAt.Set(attempt, _now + _config.ResendInterval);
    }

    private void SendProgress(AttemptKey attempt)
    {
        var workload = _running[attempt];
        workload.ProgressAfter = _now + ProgressPace.IntervalOf(workload.Spec.Part.Count);
        var bucket = BucketOf(workload);
        workload.IsBucketUntold = false;
        var stats = ProgressPace.Thinned(StatsOf(workload), workload.Spec.Part.Count);
        Send(_manager, new Message.AttemptProgressed(attempt, ++workload.Revision, stats)
        {
            Bucket = bucket,
            Earlier = EarlierOf(workload),
        });
    }

    /// <summary>The latency bucket to report. A finished bucket is reported for as long as it lasted, because
    /// its last report may have been lost.</summary>
    private LatencyBucket BucketOf(Workload workload) =>
        workload.IsBucketUntold || IsRecent(workload.BucketEndsAt) ? workload.Bucket : LatencyBucket.None;

    private LatencyBucket EarlierOf(Workload workload) =>
        IsRecent(workload.EarlierEndsAt) ? workload.Earlier : LatencyBucket.None;

    private bool IsRecent(Instant endsAt) => _now < endsAt + _config.Slo.WindowDuration;

    /// <summary>Adds latencies to the current bucket. Reports a finished bucket before the next one
    /// starts.</summary>
    private void TakeRecent(AttemptKey attempt, Workload workload, LatencyDigest recent)
    {
        if (recent.Count == 0 || !_config.Slo.IsEnabled) return;
        if (_now >= workload.BucketEndsAt)
        {
            if (workload.IsBucketUntold) SendProgress(attempt);
            var isFirst = workload.BucketEndsAt == Instant.Zero;
            (workload.Earlier, workload.EarlierEndsAt) = (workload.Bucket, workload.BucketEndsAt);
            workload.Bucket = new LatencyBucket(
                isFirst ? 0 : workload.Bucket.Number + 1, LatencyDigest.Empty);
            workload.BucketEndsAt = _now + _config.Slo.WindowDuration;
        }

        workload.Bucket = workload.Bucket with { Latency = workload.Bucket.Latency.Merge(recent) };
        workload.IsBucketUntold = true;
    }

    private AttemptOutcome OutcomeOf(Workload workload, NodeInput.WorkloadExited exited)
    {
        var spec = workload.Spec;
        var kill = EvidenceOf(workload);
        var judgement = ToolRules.JudgementOf(spec.Tool?.Tool, exited.ExitCode);
        var (state, reason) = workload.Cause switch
        {
            // Operators must deal with processes that are left over.
            StopCause.Cancelled => (
                AttemptState.Cancelled, WithFault(workload.StopReason, exited.Fault)),
            StopCause.LeaseExpired => (AttemptState.Lost, WithFault("lease expired", exited.Fault)),
            StopCause.Shutdown => (AttemptState.Lost, WithFault("worker shut down", exited.Fault)),
            StopCause.HandedOver => (AttemptState.Lost, WithFault(HandoverReason, exited.Fault)),
            StopCause.Guarded => (AttemptState.KilledByGuard, WithFault(kill!.Message, exited.Fault)),
            StopCause.Hung => (AttemptState.Failed, WithFault(
                $"hung: stopped after its duration of {spec.Duration} and timeout of {spec.Timeout}",
                exited.Fault)),
            StopCause.NoFiles => (AttemptState.Failed, workload.StopReason),
            null when exited.Fault is { } fault => (AttemptState.Failed, fault),
            null when exited.ExitCode == 0 => (AttemptState.Completed, "exit code 0"),
            null when exited.ExitCode is { } code => (
                AttemptState.Failed, $"exit code {code}" + (judgement is null ? "" : $": {judgement}")),
            null => (AttemptState.Failed, "ended without an exit code"),
            _ => throw new UnreachableException($"unhandled {workload.Cause}"),
        };
        var isFinal = state == AttemptState.Failed && HasMadeLoad(workload, exited);
        if (isFinal && judgement is null) reason += "; its load is not repeated";
        var output = exited.Output;
        if (output.Length > JobLimits.OutputBytesMax) output = output[^JobLimits.OutputBytesMax..];
        return new AttemptOutcome(
            state, JobLimits.Clip(reason), exited.ExitCode, StatsOf(workload), output)
        {
            Kill = kill,
            IsUntouched = _awaited.ContainsKey(exited.Attempt),
            IsJudged = isFinal,
            IsHandedOver = workload.Cause == StopCause.HandedOver,
        };
    }

    // A tool that stops too slowly has had all of its duration.
    private static bool HasMadeLoad(Workload workload, NodeInput.WorkloadExited exited) =>
        workload.Cause == StopCause.Hung
            ? ToolRules.IsMeasuredByCommand(workload.Spec)
            : workload.Cause is null && exited.ExitCode is { } code
                && ToolRules.HasMadeLoad(workload.Spec, code, exited.Stats.Ran, exited.Stats.Requests);

    private static string WithFault(string reason, string? fault) =>
        fault is null ? reason : $"{reason}; {fault}";

    private sealed class Workload(WorkflowSpec spec, ResourceGuard? guard)
    {
        public WorkflowSpec Spec { get; } = spec;

        /// <summary>Null if guards are turned off.</summary>
        public ResourceGuard? Guard { get; } = guard;

        /// <summary>Null while it waits for its files.</summary>
        public Instant? StartedAt { get; set; }

        public StopCause? Cause { get; set; }

        public string StopReason { get; set; } = "";

        /// <summary>When it has been without a gate for as long as its job allows.</summary>
        public Instant AbandonedAt { get; set; } = Instant.Never;

        public RunStats Stats { get; set; } = RunStats.None;

        public long Revision { get; set; }

        /// <summary>The current latency bucket.</summary>
        public LatencyBucket Bucket { get; set; } = LatencyBucket.None;

        /// <summary>Zero before the first bucket.</summary>
        public Instant BucketEndsAt { get; set; } = Instant.Zero;

        public bool IsBucketUntold { get; set; }

        /// <summary>The last finished bucket.</summary>
        public LatencyBucket Earlier { get; set; } = LatencyBucket.None;

        public Instant EarlierEndsAt { get; set; } = Instant.Zero;

        public Instant ProgressAfter { get; set; } = Instant.Zero;
    }
}

using System.Diagnostics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.LoadLimits;

/// <summary>Finds the highest load at which the thresholds of a job hold.</summary>
/// <remarks>It runs one job at a time, never above the highest level, and finishes exactly once. The jobs
/// follow from the verdicts alone, never from the time. So a new client that gets the same verdicts asks for
/// the same jobs, and goes on where a lost one stopped.</remarks>
[Fingerprinted]
public sealed partial class LimitSearch : IMachine<LimitInput, LimitEffect, LimitVerdict>
{
    [NotInFingerprint("never changes")]
    private readonly LimitConfig _config;
    private readonly List<TriedLevel> _steps = [];

    // The job that runs, or that starts at the deadline.
    private int _number = 1;
    private long _level;
    private StepPurpose _purpose;
    private bool _isRunning;
    private int _failedChecks;

    public LimitSearch(LimitConfig config, Instant now)
    {
        Invariant.Holds(config.LevelMin > 0);
        Invariant.Holds(config.LevelMin <= config.LevelMax);
        (_config, _level, _purpose, NextDeadline) = (config, config.LevelMin, StepPurpose.Rise, now);
    }

    public Instant NextDeadline { get; private set; }

    public LimitVerdict Step(LimitInput input, Instant now, Outbox<LimitEffect> outbox) => input switch
    {
        LimitInput.Tick => OnTick(now, outbox),
        LimitInput.JobEnded ended => OnJobEnded(ended, now, outbox),
        LimitInput.Interrupted => OnInterrupted(outbox),
        _ => throw new UnreachableException($"unhandled {input}"),
    };

    public void CheckInvariants()
    {
        Invariant.Holds(_level >= _config.LevelMin);
        Invariant.Holds(_level <= _config.LevelMax);
        Invariant.Holds(_steps.Count <= LimitConfig.StepsMax);
        Invariant.Holds(_failedChecks <= LimitConfig.RecoveryChecksMax);
        Invariant.Holds(!_isRunning || NextDeadline == Instant.Never);
    }

    private LimitVerdict OnTick(Instant now, Outbox<LimitEffect> outbox)
    {
        if (now < NextDeadline) return LimitVerdict.Early;

        (_isRunning, NextDeadline) = (true, Instant.Never);
        outbox.Emit(new LimitEffect.RunJob(_number, _level, _purpose));
        return LimitVerdict.Accepted;
    }

    private LimitVerdict OnJobEnded(LimitInput.JobEnded ended, Instant now, Outbox<LimitEffect> outbox)
    {
        if (!_isRunning || ended.Number != _number) return LimitVerdict.Unexpected;

        _isRunning = false;
        _number++;
        if (Take(ended) is { } outcome) return Finish(outcome, outbox);

        // The target has rested since the job ended, also while no client was there.
        var rested = Duration.Longer(ended.Ago ?? Duration.Zero, Duration.Zero);
        NextDeadline = now + Duration.Longer(Pause() - rested, Duration.Zero);
        return LimitVerdict.Accepted;
    }

    private LimitVerdict OnInterrupted(Outbox<LimitEffect> outbox) =>
        _isRunning || NextDeadline != Instant.Never
            ? Finish(LimitOutcome.Cancelled, outbox)
            : LimitVerdict.Unexpected;

    private LimitVerdict Finish(LimitOutcome outcome, Outbox<LimitEffect> outbox)
    {
        (_isRunning, NextDeadline) = (false, Instant.Never);
        var boundary = new LimitBoundary(_steps, _config);
        outbox.Emit(new LimitEffect.Finish(outcome, boundary.Held, boundary.Missed));
        return LimitVerdict.Accepted;
    }

    /// <summary>Plans the next job, or returns why there is none.</summary>
    private LimitOutcome? Take(LimitInput.JobEnded ended)
    {
        // Such a job has ended an earlier client's search. Whoever starts again wants another try.
        if (ended is { Verdict: LoadVerdict.Failed or LoadVerdict.Cancelled, Ago: not null }) return null;
        if (ended.Verdict == LoadVerdict.Failed) return LimitOutcome.Failed;
        if (ended.Verdict == LoadVerdict.Cancelled) return LimitOutcome.Cancelled;
        if (ended.Verdict == LoadVerdict.Undecided) return LimitOutcome.Undecided;

        var (isCheck, isCrossed) = (_purpose == StepPurpose.Recovery, ended.Verdict == LoadVerdict.Crossed);
        if (isCheck && isCrossed)
            return ++_failedChecks == LimitConfig.RecoveryChecksMax ? LimitOutcome.NotRecovered : null;
        _failedChecks = 0;
        if (!isCheck) _steps.Add(new TriedLevel(_level, ended.Verdict));

        var boundary = new LimitBoundary(_steps, _config);
        if (boundary.Next() is not { } next) return boundary.Outcome;
        if (_steps.Count == LimitConfig.StepsMax) return LimitOutcome.Unsteady;
        // A target that still works off its backlog would fail the next trial, whatever its load.
        (_level, _purpose) = isCrossed && boundary.Easy is { } easy ? (easy, StepPurpose.Recovery) : next;
        return null;
    }

    private Duration Pause() => _failedChecks == 0
        ? _config.Pause
        : Duration.Longer(_config.Pause, LimitConfig.RecoveryPauseMin) * (1L << _failedChecks);
}

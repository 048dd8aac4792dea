using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Manager;

/// <summary>Has workers start and stop attempts, and takes their results.</summary>
/// <remarks>A committed entry binds an attempt to one worker and one boot of it. The attempt never moves,
/// even after a refusal or a lost message: a copy of the start may still arrive, and the attempt must not run
/// twice. The manager repeats the start until the worker accepts it, or ends the attempt after
/// <see cref="ManagerConfig.DeadAfter"/>. If a late copy starts it all the same, the worker's next heartbeat
/// shows that and it is stopped. While no gate confirms the slot, the manager does not send the start, and
/// that time does not count.</remarks>
[Fingerprinted]
internal sealed partial class AttemptDispatch(
    DispatchContext context,
    WorkerPool workers,
    WorkerWatch watch,
    ProposedStarts starts,
    SlotContacts contacts,
    SlotOutcomes outcomes,
    ManagerRetries retries,
    ProgressTimes progress,
    AttemptLatencies latencies,
    AttemptTracks tracks)
{
    private const string Restarted = "worker restarted";

    [NotInFingerprint("the primary covers it")]
    private readonly SortedMap<AttemptKey, AttemptTrack> _tracks = tracks.All;

    // Attempts whose end is proposed and not yet committed; true when the worker waits for the answer.
    private readonly SortedMap<AttemptKey, bool> _ending = [];
    private readonly DeadlineQueue<AttemptKey> _sendAt = new();

    public Instant NextDeadline => _sendAt.NextDeadline;

    /// <summary>Continues with the live attempts of the ledger.</summary>
    public void Start()
    {
        foreach (var attempt in context.Ledger.LoadedWorkers.SelectMany(context.Ledger.LiveOn))
        {
            var workflow = context.Ledger[attempt];
            if (context.Ledger.SpecOf(attempt).MakesLoad) tracks.Unheard.Add(attempt);
            var reportedAt = context.InstantOf(workflow.Saved?.At ?? workflow.StartedAt);
            _tracks.Add(attempt, new AttemptTrack
            {
                IsTouched = true,
                Stats = workflow.Saved?.Outcome.Stats ?? AttemptStats.None,
                Revision = workflow.Saved?.Revision ?? long.MinValue,
                StartedAt = context.InstantOf(workflow.StartedAt),
                ReportedAt = reportedAt,
                SavedAt = reportedAt,
            });
        }
    }

    /// <summary>Puts the newest numbers of all attempts into the ledger, before this manager goes.</summary>
    public void SaveAll()
    {
        foreach (var (attempt, track) in _tracks) Save(attempt, track);
    }

    /// <summary>The newest numbers of a live attempt; none for others.</summary>
    public AttemptStats StatsOf(AttemptKey attempt) =>
        _tracks.TryGetValue(attempt, out var track) ? track.Stats : AttemptStats.None;

    /// <summary>Whether the start of an attempt is held back because no gate confirms the slot.</summary>
    public bool IsHeldBack(AttemptKey attempt) =>
        _tracks.TryGetValue(attempt, out var track)
        && track is { IsHeldBack: true, IsAccepted: false }
        && !contacts.IsWanted(attempt.Slot);

    public NodeVerdict OnAttemptAccepted(NodeId from, Message.AttemptAccepted accepted)
    {
        if (!_tracks.TryGetValue(accepted.Attempt, out var track)) return NodeVerdict.Unknown;
        if (context.Ledger[accepted.Attempt].Worker != from) return NodeVerdict.Stale;
        if (track.IsAccepted) return NodeVerdict.Duplicate;
        track.IsAccepted = true;
        if (!NeedsSending(accepted.Attempt)) _sendAt.Remove(accepted.Attempt);
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnAttemptRefused(NodeId from, Message.AttemptRefused refused)
    {
        if (!_tracks.TryGetValue(refused.Attempt, out var track)) return NodeVerdict.Unknown;
        if (context.Ledger[refused.Attempt].Worker != from) return NodeVerdict.Stale;
        if (track.IsAccepted) return NodeVerdict.Stale;
        track.Refusal = refused.Reason;
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnAttemptProgressed(NodeId from, Message.AttemptProgressed progressed)
    {
        if (!_tracks.TryGetValue(progressed.Attempt, out var track)) return NodeVerdict.Unknown;
        if (context.Ledger[progressed.Attempt].Worker != from) return NodeVerdict.Stale;
        if (progressed.Revision <= track.Revision) return NodeVerdict.Stale;
        tracks.Unheard.Remove(progressed.Attempt);
        // The proposed end has its numbers. Clients would see newer ones, and then miss them in the result.
        if (_ending.ContainsKey(progressed.Attempt)) return NodeVerdict.Stale;
        latencies.Take(progressed.Attempt, track.Stats, progressed.Stats, progressed.Origins);
        (track.Revision, track.Stats) = (progressed.Revision, progressed.Stats);
        (track.ReportedAt, track.IsUnsaved) = (context.Now, true);
        if (progressed.Origins.Count > 0) track.Origins = progressed.Origins;
        var parts = context.Ledger.SpecOf(progressed.Attempt).Part.Count;
        if (context.Now - track.SavedAt >= ProgressPace.SavingIntervalOf(parts))
            Save(progressed.Attempt, track);
        progress.Mark(progressed.Attempt.Slot);
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnAttemptFinished(NodeId from, Message.AttemptFinished finished)
    {
        var attempt = finished.Attempt;
        if (!context.Ledger.IsLive(attempt) || context.Ledger[attempt].Worker != from)
        {
            // The outcome is decided, so the worker may forget it.
            context.Send(from, new Message.AttemptResultCommitted(attempt));
            return context.Ledger.Find(attempt) is null ? NodeVerdict.Unknown : NodeVerdict.Duplicate;
        }

        tracks.Unheard.Remove(attempt);
        if (_ending.ContainsKey(attempt))
        {
            _ending[attempt] = true;
            return NodeVerdict.Duplicate;
        }

        // A worker answers so to the stop of an attempt that it does not know.
        var isForgotten =
            finished.Outcome is { State: AttemptState.Cancelled, ExitCode: null, Stats.Requests: 0 };
        if (isForgotten && _tracks[attempt].Stats.Requests > 0)
            return End(attempt, AttemptState.Lost, Restarted) ? NodeVerdict.Stale : NodeVerdict.Overloaded;
        if (!ProposeEnd(attempt, finished.Outcome, isAwaited: true)) return NodeVerdict.Overloaded;
        latencies.Take(attempt, _tracks[attempt].Stats, finished.Outcome.Stats, finished.Origins);
        return NodeVerdict.Accepted;
    }

    /// <summary>Compares the attempts that a worker reports with the ledger.</summary>
    public void Compare(NodeId worker, Message.WorkerHeartbeat heartbeat)
    {
        var inventory = new SortedKeys<AttemptKey>(heartbeat.Attempts.Select(item => item.Attempt));
        foreach (var attempt in context.Ledger.LiveOn(worker))
        {
            if (_ending.ContainsKey(attempt)) continue;
            if (context.Ledger[attempt].Boot != heartbeat.Boot)
            {
                End(attempt, AttemptState.Lost, Restarted);
                continue;
            }

            // The heartbeat was sent before the worker accepted, or the worker lost the attempt. Resend the
            // start: a worker starts an attempt only once.
            var track = _tracks[attempt];
            var isHeld = inventory.Contains(attempt);
            if (track.IsAccepted && !isHeld) track.FirstSentAt = null;
            track.IsAccepted = isHeld;
            if (NeedsSending(attempt) && !_sendAt.TryGet(attempt, out _)) Send(attempt);
        }

        var isDeaf = watch.IsDeaf(worker, heartbeat);
        foreach (var item in heartbeat.Attempts)
        {
            // It sends its outcomes to the last manager that it has heard, so they may never come.
            if (item.IsFinished && isDeaf && IsGivenTo(item.Attempt, worker, heartbeat.Boot))
                End(item.Attempt, AttemptState.Lost, "its worker does not hear the manager");
            if (item.IsFinished) continue;
            if (IsGivenTo(item.Attempt, worker, heartbeat.Boot))
            {
                // The lease counts from when this heartbeat was sent. With an older fence, an earlier
                // primary may still grant a later one.
                if (heartbeat.Fence != context.Fence) continue;
                _tracks[item.Attempt].LoadMax = item.Age + context.Config.LeaseTerm;
                contacts.Cover(item.Attempt);
                continue;
            }

            context.Send(worker, new Message.StopAttempt(
                item.Attempt, context.Fence, "the datacenter's ledger has no such attempt on this worker"));
        }
    }

    /// <summary>Ends all attempts of a lost worker. False if the log has no room.</summary>
    public bool EndAllOn(NodeId worker)
    {
        var isDone = true;
        foreach (var attempt in context.Ledger.LiveOn(worker))
            isDone &= End(attempt, AttemptState.Lost, $"no heartbeat for {context.Config.DeadAfter}");
        return isDone;
    }

    public void OnAttemptStarted(DispatchCommand.AttemptStarted started, DispatchVerdict verdict)
    {
        starts.OnPlaced(started, isStarted: verdict == DispatchVerdict.Accepted);
        if (verdict != DispatchVerdict.Accepted) return;
        foreach (var one in started.Split())
        {
            var now = context.Now;
            _tracks.Add(one.Attempt, new AttemptTrack { StartedAt = now, ReportedAt = now, SavedAt = now });
            context.Tell(new TelemetryEvent.AttemptStarted(one.Attempt, one.Worker));
            contacts.Cover(one.Attempt);
            Send(one.Attempt);
        }

        progress.Mark(started.Attempt.Slot);
    }

    public void OnAttemptEnded(DispatchCommand.AttemptEnded ended, DispatchVerdict verdict)
    {
        _ending.Remove(ended.Attempt, out var isAwaited);
        if (isAwaited) context.Send(ended.Worker, new Message.AttemptResultCommitted(ended.Attempt));
        if (verdict != DispatchVerdict.Accepted) return;

        var slot = context.Ledger[ended.Attempt.Slot];
        _tracks.Remove(ended.Attempt);
        _sendAt.Remove(ended.Attempt);
        workers.Use(ended.Worker, -slot.Spec.Workflows[ended.Attempt.Workflow].Cores);
        context.Tell(new TelemetryEvent.AttemptEnded(
            ended.Attempt, ended.Worker, ended.Outcome.State, ended.Outcome.Reason));
        starts.Failures.OnAttemptEnded(slot, ended);
        retries.OnAttemptEnded(slot, ended.Attempt, ended.Outcome);
        if (slot.MayMove) contacts.AskSoon(slot.Key);
        if (slot.Outcome is null) progress.Mark(slot.Key);
        else outcomes.End(slot.Key, slot.Outcome);
    }

    /// <summary>Repeats the starts and stops that are due.</summary>
    public void SendDue()
    {
        while (_sendAt.TryPop(context.Now, out var attempt)) Send(attempt);
    }

    /// <summary>Sends the start or stop that the worker has not answered.</summary>
    public void Send(AttemptKey attempt) => JobScope.Run(attempt.Slot.Job, () => SendCommand(attempt));

    private void SendCommand(AttemptKey attempt)
    {
        if (_ending.ContainsKey(attempt) || !context.Ledger.IsLive(attempt) || !NeedsSending(attempt)) return;
        var workflow = context.Ledger[attempt];
        var track = _tracks[attempt];
        if (!workers.Contains(workflow.Worker, workflow.Boot))
        {
            OnWorkerMissing(attempt, workflow);
            return;
        }

        _sendAt.Set(attempt, context.Now + context.Config.ResendInterval);
        var slot = context.Ledger[attempt.Slot];
        // The entry may be old, so the gates must still want the slot.
        var isHeldBack = slot.CancelReason is null && !contacts.IsWanted(slot.Key);
        if (isHeldBack != track.IsHeldBack) progress.Mark(slot.Key);
        track.IsHeldBack = isHeldBack;
        if (isHeldBack)
        {
            // The worker is not asked, so this time does not count against it.
            track.FirstSentAt = null;
            return;
        }

        if (!track.IsAccepted && context.Now - track.FirstSentAt >= context.Config.DeadAfter)
        {
            GiveUp(attempt, track);
            return;
        }

        track.FirstSentAt ??= context.Now;
        track.IsTouched = true;
        context.Send(workflow.Worker, slot.CancelReason is { } reason
            ? new Message.StopAttempt(attempt, context.Fence, reason)
            : new Message.StartAttempt(
                attempt, context.Fence, workflow.Boot, OrderOf(slot, attempt.Workflow)));
    }

    /// <summary>Stops the load of a slot whose cancellation waits for a disk. Whoever has asked for it
    /// repeats that.</summary>
    public void StopUnstored(SlotKey slot, string reason)
    {
        foreach (var (index, workflow) in (context.Ledger.Find(slot)?.Workflows ?? []).Index())
        {
            var attempt = new AttemptKey(slot, index, workflow.Attempts);
            if (workflow.State == WorkflowState.Running && !_ending.ContainsKey(attempt))
                context.Send(workflow.Worker, new Message.StopAttempt(attempt, context.Fence, reason));
        }
    }

    /// <summary>Every live attempt is followed, and has a deadline until its end is proposed.</summary>
    public void CheckInvariants()
    {
        var live = context.Ledger.LoadedWorkers.SelectMany(context.Ledger.LiveOn).ToList();
        Invariant.Holds(live.Count == _tracks.Count);
        foreach (var attempt in live)
        {
            Invariant.Holds(_tracks.ContainsKey(attempt));
            var isWatched = _ending.ContainsKey(attempt)
                || _sendAt.TryGet(attempt, out _)
                || watch.IsWatched(context.Ledger[attempt].Worker);
            Invariant.Holds(isWatched);
        }

        foreach (var attempt in _ending.Keys) Invariant.Holds(context.Ledger.IsLive(attempt));
    }

    /// <summary>What is left of the workflow for its running attempt.</summary>
    private static WorkflowSpec OrderOf(SlotRecord slot, int index) => slot.Workflows[index]
        .StartOf(slot.Spec.Workflows[index]).RestOf(SharedValues.WorkflowOf(slot.Spec, index));

    /// <summary>The worker restarted or is not registered.</summary>
    private void OnWorkerMissing(AttemptKey attempt, WorkflowRecord workflow)
    {
        // The worker may still register, or all its attempts end together.
        if (watch.IsAwaited(workflow.Worker)) return;
        // The worker was lost while the entry was being written; no start was sent.
        if (!End(attempt, AttemptState.Lost, "the worker was lost before the workflow started"))
            _sendAt.Set(attempt, context.Now + context.Config.ResendInterval);
    }

    private void GiveUp(AttemptKey attempt, AttemptTrack track)
    {
        var term = context.Config.DeadAfter;
        // The worker lives, so its lease goes on.
        track.LoadMax = null;
        if (context.Ledger[attempt.Slot].CancelReason is { } cancelled)
            End(attempt, AttemptState.Cancelled, cancelled);
        // The worker may have accepted a repeated start after its refusal, so the outcome is unknown.
        else if (track.Refusal is { } refusal)
            End(attempt, AttemptState.Lost, $"the worker refused it for {term}: {refusal}");
        else
            End(attempt, AttemptState.Lost, $"the worker did not accept it within {term}");
    }

    /// <summary>Ends a live attempt without a report of its worker. False if the log has no room.</summary>
    private bool End(AttemptKey attempt, AttemptState state, string reason)
    {
        if (_ending.ContainsKey(attempt)) return true;
        // Use the last numbers that the worker reported.
        var track = _tracks[attempt];
        var outcome = new AttemptOutcome(state, reason, null, track.Stats, default)
        {
            IsUntouched = !track.IsTouched,
        };
        return JobScope.Run(attempt.Slot.Job, () => ProposeEnd(attempt, outcome, isAwaited: false));
    }

    private void Save(AttemptKey attempt, AttemptTrack track)
    {
        if (!track.IsUnsaved || _ending.ContainsKey(attempt) || !context.AllKnowSavedNumbers) return;
        if (!context.Ledger.SpecOf(attempt).MakesLoad) return;
        var outcome = new AttemptOutcome(AttemptState.Lost, "", null, track.Stats, default);
        if (context.Propose(new DispatchCommand.AttemptSaved(attempt, outcome, track.Revision)))
            (track.SavedAt, track.IsUnsaved) = (track.ReportedAt, false);
    }

    /// <param name="isAwaited">Whether the outcome is the worker's, which waits for an answer.</param>
    private bool ProposeEnd(AttemptKey attempt, AttemptOutcome outcome, bool isAwaited)
    {
        var worker = context.Ledger[attempt].Worker;
        var order = OrderOf(context.Ledger[attempt.Slot], attempt.Workflow);
        var unknown = _tracks[attempt].UnknownOf(order, outcome, isTold: isAwaited, context.Now);
        outcome = WithNext(attempt, outcome with { Unknown = unknown });
        var backoff = retries.BackoffAfter(attempt, outcome);
        var command = new DispatchCommand.AttemptEnded(attempt, worker, outcome, backoff);
        if (!context.Propose(command)) return false;
        _ending[attempt] = isAwaited;
        return true;
    }

    /// <summary>Adds where the next attempt begins. Leaves out what an older manager would apply
    /// differently.</summary>
    private AttemptOutcome WithNext(AttemptKey attempt, AttemptOutcome outcome)
    {
        var spec = context.Ledger.SpecOf(attempt);
        var isOver = outcome.State is AttemptState.Completed or AttemptState.Cancelled;
        var next = isOver || spec.Kind != WorkflowKind.Http
            ? null
            : context.Ledger[attempt].StartOf(spec).After(spec, outcome, _tracks[attempt].LoadMax);
        if (spec.UniqueRows is not null && !outcome.IsUntouched && !context.AllKnowHandovers) next = null;
        return outcome with
        {
            Next = next is not null && context.HasOlderPeer ? next with { Place = null } : next,
            IsHandedOver = outcome.IsHandedOver && context.AllKnowHandovers
                && attempt.Attempt < JobLimits.AttemptMax - JobLimits.RetryBudgetPerWorkflowMax,
        };
    }

    /// <summary>Whether the worker has not answered a command about the attempt.</summary>
    private bool NeedsSending(AttemptKey attempt) =>
        context.Ledger[attempt.Slot].IsCancelling || !_tracks[attempt].IsAccepted;

    private bool IsGivenTo(AttemptKey attempt, NodeId worker, BootId boot) =>
        context.Ledger.Find(attempt) is { State: WorkflowState.Running } workflow
        && workflow.Worker == worker
        && workflow.Boot == boot;
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

// View change: VSR Revisited, section 4.2.
// tla/PerJobVsr.tla: RecvDoViewChange, StartView, RecvStartView.
public sealed partial class VsrReplica
{
    private readonly SortedMap<int, VsrMessage.DoViewChange> _votes = [];

    private void AddViewChangeTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(_wantsExit);
        fingerprint.Add(_restartedIn == View);
        foreach (var peer in _exits) fingerprint.Add((long)peer);
        foreach (var (peer, vote) in _votes)
        {
            fingerprint.Add((long)peer);
            fingerprint.Add(vote.LastNormalView);
            fingerprint.Add(vote.TailFrom.Op);
            fingerprint.Add(vote.End.Hash);
        }
    }

    /// <summary>Joins a higher view, with the log of the last normal one.</summary>
    private void JoinView(long view, Instant now, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(!_isDiskLost);
        LeaveView(view, outbox);
        BeginViewChange(now, outbox);
    }

    /// <summary>Stores the higher view. The log and the last normal view stay.</summary>
    private void LeaveView(long view, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(view > View);
        GiveViewUp(outbox);
        View = view;
        Persist(new VsrRecord.ViewJoined(view), outbox);
    }

    /// <summary>Drops everything that was in progress in the view.</summary>
    private void GiveViewUp(Outbox<VsrEffect> outbox)
    {
        if (Status == VsrStatus.Normal) outbox.Emit(new VsrEffect.ViewLeft(View));
        EndTransfer();
        _wantsExit = false;
        _exits.Clear();
        _votes.Clear();
    }

    private void BeginViewChange(Instant now, Outbox<VsrEffect> outbox)
    {
        // A vote stands for the log of an earlier view.
        Invariant.Holds(LastNormalView < View);
        Status = VsrStatus.ViewChange;
        ArmChange(now);
        SendDoViewChange(now, outbox);
        if (_suspects.Contains(config.PrimaryOf(View))) WantExit(now, outbox);
    }

    private void ArmChange(Instant now)
    {
        _resendAt = ResendAfter(now, config.Resend);
        _escalateAt = ResendAfter(now, config.Escalation * (1 << _escalations));
    }

    private void SendDoViewChange(Instant now, Outbox<VsrEffect> outbox)
    {
        if (IsOwnView) Vote(config.Self, OwnVote(), now, outbox);
        else Send(config.PrimaryOf(View), OwnVote(), afterPersist: true, outbox);
    }

    private VsrMessage.DoViewChange OwnVote()
    {
        // A lost disk may have held the only copy of a committed entry in this quorum.
        Invariant.Holds(!_isDiskLost);
        return new VsrMessage.DoViewChange(
            View, _incarnation, LastNormalView, _log.At(Commit),
            _log.After(Commit, int.MaxValue, int.MaxValue))
        {
            Lives = KnownLives,
        };
    }

    /// <summary>Shows its own vote to those whose votes it lacks. If the last primary has left by itself,
    /// nobody else knows of this view.</summary>
    private void CallForVotes(Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(_votes.ContainsKey(config.Self));
        for (var peer = 0; peer < config.Replicas.Count; peer++)
            if (!_votes.ContainsKey(peer)) Send(peer, OwnVote(), afterPersist: true, outbox);
    }

    private VsrVerdict OnCallForVotes(long view, Instant now, Outbox<VsrEffect> outbox)
    {
        if (view == View && (Status != VsrStatus.CatchingUp || LastNormalView == View))
            return VsrVerdict.Duplicate;

        if (view > View) LeaveView(view, outbox);
        EndTransfer();
        BeginViewChange(now, outbox);
        return VsrVerdict.Accepted;
    }

    private VsrVerdict OnDoViewChange(
        int from, VsrMessage.DoViewChange change, Instant now, Outbox<VsrEffect> outbox)
    {
        if (TellNewerView(from, change, outbox)) return VsrVerdict.StaleView;
        var primary = config.PrimaryOf(change.View);
        if (primary != config.Self && primary != from) return VsrVerdict.Unexpected;
        if (_isDiskLost) return VsrVerdict.NotNormal;
        if (!IsWhole(change)) return VsrVerdict.Unexpected;
        if (primary == from) return OnCallForVotes(change.View, now, outbox);
        if (change.View > View) JoinView(change.View, now, outbox);
        if (Status == VsrStatus.Normal)
        {
            // It does not know that the view started.
            Send(from, StartViewMessage(), afterPersist: true, outbox);
            return VsrVerdict.Duplicate;
        }

        if (Status != VsrStatus.ViewChange) return VsrVerdict.NotNormal;
        var isNews = !_votes.ContainsKey(from);
        Vote(from, change, now, outbox);
        return isNews ? VsrVerdict.Accepted : VsrVerdict.Duplicate;
    }

    private void Vote(int from, VsrMessage.DoViewChange vote, Instant now, Outbox<VsrEffect> outbox)
    {
        _votes[from] = vote;
        Invariant.Holds(IsOwnView);
        Invariant.Holds(vote.View == View);
        if (_votes.Count < config.Quorum || IsFetching) return;
        // Each committed entry is on a quorum, so one voter has it. A log of a later normal view began with
        // it, and of logs of one view the longest has all that the others have.
        var (best, log) = _votes.Select(v => (v.Key, v.Value))
            .OrderByDescending(v => v.Value.LastNormalView)
            .ThenByDescending(v => v.Value.End.Op)
            .ThenBy(v => v.Key)
            .First();
        if (_log.Holds(log.TailFrom)) StartViewWith(log.TailFrom, log.Tail, null, now, outbox);
        else Fetch(best, now, outbox);
    }

    /// <summary>Takes the chosen log and starts the view: section 4.2, step 3.</summary>
    private void StartViewWith(
        LogPosition from, IReadOnlyList<VsrEntry> tail, StateAt? state, Instant now, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(Status == VsrStatus.ViewChange);
        Invariant.Holds(_votes.Count >= config.Quorum);
        if (_wantsExit)
        {
            // The others may act on its request to leave at any time, so it must not lead this view.
            JoinView(View + 1, now, outbox);
            return;
        }

        var commit = Math.Max(Commit, _votes.Values.Max(vote => vote.TailFrom.Op));
        Install(from, tail, state, commit, outbox);
        Invariant.Holds(IsPrimary);
        CommittedBeforeView = Commit;
        _viewRecord = _records;
        // Acknowledgements of an earlier view may be for entries that this log has replaced.
        for (var i = 0; i < _backups.Length; i++) _backups[i] = new Backup();
        _inFlightBytes = 0;
        for (var op = Commit + 1; op <= _log.Op; op++) _inFlightBytes += _log[op].Command.Length;
        Broadcast(StartViewMessage(), afterPersist: true, outbox);
        foreach (var backup in _backups) backup.Sent = _log.Op;
        outbox.Emit(new VsrEffect.ViewStarted(View, IsPrimary: true));
        // The first entry of this view. Its commit also commits the earlier ones.
        _viewOp = _log.Op + 1;
        AppendAsPrimary(ReadOnlyMemory<byte>.Empty, _log.LastStamp, now, outbox);
    }

    private VsrMessage.StartView StartViewMessage() => new(
        View, _incarnation, _log.At(Commit), _log.After(Commit, int.MaxValue, int.MaxValue));

    private VsrVerdict OnStartView(
        int from, VsrMessage.StartView start, Instant now, Outbox<VsrEffect> outbox)
    {
        if (TellNewerView(from, start, outbox)) return VsrVerdict.StaleView;
        if (from != config.PrimaryOf(start.View)) return VsrVerdict.Unexpected;
        if (Status == VsrStatus.LostDisk) return VsrVerdict.NotNormal;
        // This log may lack entries that the lost disk had acknowledged in this view. Only an answer to a new
        // question is safe.
        if (start.View == View && _isDiskLost) return VsrVerdict.NotNormal;
        if (start.View == View && Status == VsrStatus.Normal)
        {
            AnswerPrepareOk(outbox);
            return VsrVerdict.Duplicate;
        }

        if (!start.TailFrom.IsFollowedBy(start.Tail)) return VsrVerdict.Unexpected;
        if (!_log.Holds(start.TailFrom))
        {
            CatchUp(start.View, now, outbox);
            return VsrVerdict.Gap;
        }

        if (start.View > View) LeaveView(start.View, outbox);
        if (HasLogOfView(start.End)) EndTransfer();
        else Install(start.TailFrom, start.Tail, null, start.TailFrom.Op, outbox);
        EnterNormal(now, outbox);
        return VsrVerdict.Accepted;
    }

    private VsrVerdict OnNewerView(
        int from, VsrMessage.NewerView newer, Instant now, Outbox<VsrEffect> outbox)
    {
        if (newer.View < View) return VsrVerdict.StaleView;
        // In the same view, only the primary knows more: this replica's log is behind.
        var isBehind = newer.View > View
            || (from == config.PrimaryOf(View) && Status == VsrStatus.Normal);
        if (!isBehind) return VsrVerdict.Duplicate;
        if (Status == VsrStatus.LostDisk) return VsrVerdict.NotNormal;
        CatchUp(newer.View, now, outbox);
        return VsrVerdict.Accepted;
    }

    /// <summary>Replaces the log from the first difference on, and the last normal view with it, in one
    /// record.</summary>
    private void Install(
        LogPosition from,
        IReadOnlyList<VsrEntry> tail,
        StateAt? state,
        long commit,
        Outbox<VsrEffect> outbox)
    {
        if (state is { } whole)
        {
            Invariant.Holds(whole.Position.Op >= Commit);
            _log = new VsrLog(whole.Position, whole.Stamp);
            Commit = whole.Position.Op;
            outbox.Emit(new VsrEffect.Restore(whole.Bytes));
            from = whole.Position;
        }
        else
        {
            (from, tail) = WithoutWhatIsHere(from, tail);
            // Committed entries are in every log that a view can start with.
            Invariant.Holds(from.Op >= Commit);
            _log.TruncateAfter(from.Op);
        }

        foreach (var entry in tail) _log.Append(entry);
        Invariant.Holds(_log.LastView <= View);
        // What the disk has after this op is another log, until the record is written.
        _ownDurable = Math.Min(_ownDurable, from.Op);
        _appends.Clear();
        LastNormalView = View;
        _isDiskLost = false;
        Status = VsrStatus.Normal;
        EndTransfer();
        _votes.Clear();
        (_resendAt, _escalateAt) = (Instant.Never, Instant.Never);
        commit = Math.Clamp(commit, Commit, _log.Op);
        PersistLog(
            new VsrRecord.LogInstalled(View, from, StampAt(from.Op), state?.Bytes, tail, commit), outbox);
        AdvanceCommit(commit, outbox);
        (_hinted, _unhintedBytes) = (commit, 0);
    }

    /// <summary>The part of a log that this replica does not have yet.</summary>
    private (LogPosition From, IReadOnlyList<VsrEntry> Tail) WithoutWhatIsHere(
        LogPosition from, IReadOnlyList<VsrEntry> tail)
    {
        var known = 0;
        while (known < tail.Count && IsHere(tail[known])) known++;
        if (known == 0) return (from, tail);
        var last = tail[known - 1];
        return (new LogPosition(last.Op, last.Hash), [.. tail.Skip(known)]);
    }

    private bool IsHere(VsrEntry entry) =>
        entry.Op <= _log.Base.Op || (entry.Op <= _log.Op && _log[entry.Op].Hash == entry.Hash);

    /// <summary>Whether this log already belongs to the view and is not shorter. An old message must not cut
    /// off newer entries.</summary>
    private bool HasLogOfView(LogPosition end) =>
        LastNormalView == View && end.Op <= _log.Op && !_isDiskLost;

    private void EnterNormal(Instant now, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(LastNormalView == View);
        Status = VsrStatus.Normal;
        Invariant.Holds(!_isDiskLost);
        // If the view ends again at once, the next one gets more time.
        if (!_wantsExit) _escalations = 0;
        _resendAt = _wantsExit ? ResendAfter(now, config.Resend) : Instant.Never;
        _escalateAt = Instant.Never;
        outbox.Emit(new VsrEffect.ViewStarted(View, IsPrimary: false));
        AnswerPrepareOk(outbox);
        if (_suspects.Contains(config.PrimaryOf(View))) WantExit(now, outbox);
    }

    private void SendAgain(Instant now, Outbox<VsrEffect> outbox)
    {
        _resendAt = ResendAfter(now, config.Resend);
        // While the view works, heartbeats tell the primary about the request, and nobody else needs to know.
        var asks = _wantsExit && (Status != VsrStatus.Normal || _suspects.Contains(config.PrimaryOf(View)));
        if (asks) Broadcast(new VsrMessage.ExitView(View, _incarnation), afterPersist: true, outbox);
        switch (Status)
        {
            case VsrStatus.Normal:
                _resendAt = asks ? ResendAfter(now, config.Escalation) : Instant.Never;
                break;
            // A lost disk keeps it from starting its own view. The question tells the others to leave.
            case VsrStatus.CatchingUp when IsOwnView:
                AskForRecovery(outbox);
                break;
            case VsrStatus.ViewChange when IsFetching:
            case VsrStatus.CatchingUp:
                AskForState(outbox);
                break;
            case VsrStatus.ViewChange:
                if (IsOwnView) CallForVotes(outbox);
                else SendDoViewChange(now, outbox);
                break;
            case VsrStatus.LostDisk:
                AskForRecovery(outbox);
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"unhandled {Status}");
        }
    }

    private static bool IsWhole(VsrMessage.DoViewChange change) =>
        change.LastNormalView < change.View && change.TailFrom.IsFollowedBy(change.Tail);
}

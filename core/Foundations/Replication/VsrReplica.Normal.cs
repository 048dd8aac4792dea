using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

// Normal operation: VSR Revisited, section 4.1. tla/PerJobVsr.tla: ClientOp, RecvPrepare, AdvanceCommit.
public sealed partial class VsrReplica
{
    private const int BackoffMax = 4;

    private readonly Backup[] _backups = [.. config.Replicas.Select(_ => new Backup())];
    [NotInFingerprint("only used within a step")]
    private readonly List<long> _held = [];
    [NotInFingerprint("follows from the log")]
    private long _inFlightBytes;
    private long _viewRecord;

    // The first entry of this replica's view.
    private long _viewOp;

    private Instant NextBackupDeadline
    {
        get
        {
            var next = Instant.Never;
            foreach (var backup in _backups) next = Instant.Sooner(next, backup.Deadline);
            return next;
        }
    }

    /// <summary>As primary, the last op that it counts as being on a backup's disk.</summary>
    public long AcknowledgedBy(NodeId backup) => _backups[IndexOf(backup)].Match;

    private void CheckBackups()
    {
        if (!IsPrimary) return;
        foreach (var backup in _backups)
        {
            Invariant.Holds(backup.Match <= backup.Sent || backup.Sent == 0);
            Invariant.Holds(backup.Sent <= _log.Op);
            Invariant.Holds(backup.InFlight.Count <= Limits.WindowMax);
        }
    }

    private void AddBackupsTo(ref Fingerprint fingerprint)
    {
        foreach (var backup in _backups)
        {
            fingerprint.Add(backup.Match);
            fingerprint.Add(backup.IsInView);
        }
    }

    private void AddFlowTo(ref Fingerprint fingerprint)
    {
        foreach (var backup in _backups)
        {
            fingerprint.Add(backup.Sent);
            fingerprint.Add(backup.Committed);
            fingerprint.Add(backup.CommitTold);
            fingerprint.Add((long)backup.InFlight.Count);
            foreach (var end in backup.InFlight) fingerprint.Add(end);
            fingerprint.Add(backup.WentBack);
            fingerprint.Add((long)backup.Silence);
            fingerprint.Add(backup.Deadline);
        }
    }

    private void AddSentTo(ref Fingerprint fingerprint, bool hasTimers)
    {
        foreach (var backup in _backups)
        {
            fingerprint.Add(backup.Sent);
            fingerprint.Add((long)backup.InFlight.Count);
            foreach (var end in backup.InFlight) fingerprint.Add(end);
            fingerprint.Add(backup.WentBack);
            if (!hasTimers) continue;
            fingerprint.Add(backup.Committed);
            fingerprint.Add(backup.Deadline == Instant.Never);
        }
    }

    private VsrVerdict OnProposed(VsrInput.Proposed proposed, Instant now, Outbox<VsrEffect> outbox)
    {
        if (!IsPrimary) return VsrVerdict.NotPrimary;
        if (_log.Op - Commit >= Limits.InFlightMax) return VsrVerdict.Overloaded;
        if (_inFlightBytes + proposed.Command.Length > Limits.InFlightBytesMax && _log.Op > Commit)
            return VsrVerdict.Overloaded;

        AppendAsPrimary(proposed.Command, proposed.Stamp, now, outbox);
        return VsrVerdict.Accepted;
    }

    private void AppendAsPrimary(
        ReadOnlyMemory<byte> command, WallTime stamp, Instant now, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(IsPrimary);
        Invariant.Holds(LastNormalView == View);
        // Ledgers expire keys by stamps, so a primary whose clock is behind must not turn time back.
        if (stamp < _log.LastStamp) stamp = _log.LastStamp;
        var entry = VsrEntry.After(_log.End, View, stamp, command);
        _log.Append(entry);
        _inFlightBytes += command.Length;
        PersistLog(new VsrRecord.Appended([entry]), outbox);
        SendPrepares(now, outbox);
    }

    private VsrVerdict OnPrepare(
        int from, VsrMessage.Prepare prepare, Instant now, Outbox<VsrEffect> outbox)
    {
        if (TellNewerView(from, prepare, outbox)) return VsrVerdict.StaleView;
        if (from != config.PrimaryOf(prepare.View)) return VsrVerdict.Unexpected;
        if (prepare.View > View || Status == VsrStatus.ViewChange)
        {
            CatchUp(prepare.View, now, outbox);
            return VsrVerdict.NotNormal;
        }

        if (Status != VsrStatus.Normal) return VsrVerdict.NotNormal;
        Invariant.Holds(LastNormalView == prepare.View);
        if (prepare.Previous.Op > _log.Op)
        {
            // An old acknowledgement makes the primary go back, sooner than its timer would.
            AnswerPrepareOk(outbox);
            return VsrVerdict.Gap;
        }

        var before = _log.Op;
        TakeEntries(prepare, outbox);
        AdvanceCommit(Math.Min(prepare.CommitOp, _log.Op), outbox);
        HintCommit(outbox);
        AnswerPrepareOk(outbox);
        return _log.Op > before || prepare.Entries.Count == 0 ? VsrVerdict.Accepted : VsrVerdict.Duplicate;
    }

    private void TakeEntries(VsrMessage.Prepare prepare, Outbox<VsrEffect> outbox)
    {
        var fresh = new List<VsrEntry>();
        foreach (var entry in prepare.Entries)
        {
            if (entry.Op <= _log.Base.Op) continue;
            if (entry.Op <= _log.Op)
            {
                // There is one log for each view, so this entry must match the primary's.
                Invariant.Holds(_log[entry.Op].Hash == entry.Hash);
                continue;
            }

            Invariant.Holds(entry.Follows(_log.End));
            Invariant.Holds(entry.View <= View);
            _log.Append(entry);
            fresh.Add(entry);
        }

        if (fresh.Count > 0) PersistLog(new VsrRecord.Appended(fresh), outbox);
    }

    private void AnswerPrepareOk(Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(Status == VsrStatus.Normal && !_isDiskLost);
        Invariant.Holds(!IsOwnView);
        var ok = new VsrMessage.PrepareOk(View, _incarnation, _log.End, Commit);
        // The primary commits on this promise, so it must survive a crash.
        Send(config.PrimaryOf(View), ok, afterPersist: true, outbox);
    }

    private VsrVerdict OnPrepareOk(
        int from, VsrMessage.PrepareOk ok, Instant now, Outbox<VsrEffect> outbox)
    {
        if (TellNewerView(from, ok, outbox)) return VsrVerdict.StaleView;
        if (ok.View > View || !IsPrimary) return VsrVerdict.NotPrimary;
        if (ok.End.Op > _log.Op) return VsrVerdict.Unexpected;
        Invariant.Holds(ok.End.Op < _log.Base.Op || _log.Holds(ok.End));

        var backup = _backups[from];
        backup.IsInView = true;
        backup.Silence = 0;
        // A backup also answers a message that only tells the commit.
        var isRepeat = ok.End.Op == backup.Match && ok.Committed <= backup.Committed;
        backup.Committed = ok.Committed;
        while (backup.InFlight.TryPeek(out var end) && end <= ok.End.Op) backup.InFlight.Dequeue();
        var isNews = ok.End.Op > backup.Match;
        // The wait for an answer begins again. Otherwise steady traffic would be sent twice.
        if (isNews) (backup.WentBack, backup.Deadline) = (false, Instant.Never);
        backup.Match = Math.Max(backup.Match, ok.End.Op);
        backup.Sent = Math.Max(backup.Sent, backup.Match);
        // An old answer although newer entries were sent: one of them was lost. Go back once.
        if (isRepeat && backup.InFlight.Count > 0 && !backup.WentBack)
        {
            backup.WentBack = true;
            backup.GoBack();
        }

        CommitWhatQuorumHas(now, outbox);
        SendPrepares(now, outbox);
        ArmBackup(backup, now);
        return isNews ? VsrVerdict.Accepted : VsrVerdict.Duplicate;
    }

    /// <summary>Whether this replica must know what its follower reported. After a restart, a backup can lack
    /// commits that its primary assumes.</summary>
    internal bool IsNews(NodeId follower, FollowedView followed)
    {
        if (Status != VsrStatus.Normal) return false;
        // A follower may be back on the disk of an earlier life, while its primary thinks that it has all.
        if (followed.View < View) return LifeOf(IndexOf(follower)) > 0;
        return IsPrimary
            ? followed.View == View && (followed.WantsExit || followed.Committed < Commit)
            : followed.View > View;
    }

    private VsrVerdict OnFollowed(VsrInput.Followed followed, Instant now, Outbox<VsrEffect> outbox)
    {
        var node = IndexOf(followed.Node);
        if (node < 0 || node == config.Self) return VsrVerdict.NotMember;
        if (!IsNews(followed.Node, followed.Told)) return VsrVerdict.Duplicate;
        if (followed.Told.View < View)
        {
            Send(node, new VsrMessage.NewerView(View, _incarnation), afterPersist: true, outbox);
            return VsrVerdict.StaleView;
        }

        // It led a view that it does not know, so its disk is an old copy. The answer will tell it so.
        if (!IsPrimary) AnswerPrepareOk(outbox);
        if (IsPrimary && followed.Told.WantsExit) CountExit(node, now, outbox);
        if (!IsPrimary || followed.Told.Committed >= Commit) return VsrVerdict.Accepted;
        var backup = _backups[node];
        if (backup.Committed < Commit) return VsrVerdict.Duplicate;
        backup.Committed = followed.Told.Committed;
        backup.CommitTold = Math.Min(backup.CommitTold, backup.Committed);
        ArmBackup(backup, now);
        return VsrVerdict.Accepted;
    }

    private VsrVerdict OnCommit(int from, VsrMessage.Commit commit, Instant now, Outbox<VsrEffect> outbox)
    {
        if (TellNewerView(from, commit, outbox)) return VsrVerdict.StaleView;
        if (from != config.PrimaryOf(commit.View)) return VsrVerdict.Unexpected;
        if (commit.View > View || Status == VsrStatus.ViewChange)
        {
            CatchUp(commit.View, now, outbox);
            return VsrVerdict.NotNormal;
        }

        if (Status != VsrStatus.Normal) return VsrVerdict.NotNormal;
        AdvanceCommit(Math.Min(commit.Op, _log.Op), outbox);
        AnswerPrepareOk(outbox);
        return VsrVerdict.Accepted;
    }

    /// <summary>Commits entries that a quorum has on disk in this view, itself included.</summary>
    private void CommitWhatQuorumHas(Instant now, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(IsPrimary);
        Invariant.Holds(_ownDurable <= _log.Op);
        var held = _held;
        held.Clear();
        for (var i = 0; i < _backups.Length; i++)
            held.Add(i == config.Self ? _ownDurable : _backups[i].Match);
        held.Sort();
        var committed = held[^config.Quorum];
        Invariant.Holds(committed <= _log.Op);
        if (committed <= Commit) return;
        for (var op = Commit + 1; op <= committed; op++) _inFlightBytes -= _log[op].Command.Length;
        Invariant.Holds(_inFlightBytes >= 0);
        AdvanceCommit(committed, outbox);
        if (HasCommittedInView) _escalations = 0;
        HintCommit(outbox);
        for (var i = 0; i < _backups.Length; i++)
            if (i != config.Self) ArmBackup(_backups[i], now);
    }

    /// <summary>Storing the commit keeps the tail of a later view change short.</summary>
    private void HintCommit(Outbox<VsrEffect> outbox)
    {
        if (Commit - _hinted < Limits.HintEvery && _unhintedBytes < Limits.BatchBytesMax) return;
        (_hinted, _unhintedBytes) = (Commit, 0);
        Persist(new VsrRecord.Committed(Commit), outbox);
    }

    /// <summary>Sends each backup the entries that it lacks, up to its limit of unanswered messages. New
    /// entries meanwhile go together in the next message.</summary>
    private void SendPrepares(Instant now, Outbox<VsrEffect> outbox)
    {
        for (var i = 0; i < _backups.Length; i++)
        {
            var backup = _backups[i];
            if (i == config.Self) continue;
            while (CanSend(backup)) SendPrepare(i, backup, outbox);
            ArmBackup(backup, now);
        }
    }

    /// <summary>If a backup needs entries from before the log's base, its deadline tells it to ask for the
    /// state.</summary>
    private bool CanSend(Backup backup) =>
        backup.Sent >= _log.Base.Op && backup.Sent < _log.Op
        && backup.InFlight.Count < Limits.WindowMax;

    private void SendPrepare(int to, Backup backup, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(IsPrimary);
        Invariant.Holds(backup.Match <= backup.Sent);
        var entries = _log.After(backup.Sent, Limits.BatchEntriesMax, Limits.BatchBytesMax);
        var prepare = new VsrMessage.Prepare(
            View, _incarnation, _log.At(backup.Sent), Commit, entries);
        // The message tells the commit too, so the short wait for that is over. Now it waits for an answer.
        if (backup.InFlight.Count == 0) backup.Deadline = Instant.Never;
        backup.Sent = entries[^1].Op;
        backup.InFlight.Enqueue(backup.Sent);
        backup.CommitTold = Commit;
        // A Prepare need not wait for this node's disk, because a restarted primary never continues its view.
        // But it must wait for the record of the view itself; otherwise the view could start twice.
        Send(to, prepare, afterPersist: _persisted < _viewRecord, outbox);
    }

    private void SendAgainToBackups(Instant now, Outbox<VsrEffect> outbox)
    {
        for (var i = 0; i < _backups.Length; i++)
        {
            var backup = _backups[i];
            if (i == config.Self || backup.Deadline > now) continue;
            backup.Deadline = Instant.Never;
            if (backup.InFlight.Count > 0 || backup.CommitTold == Commit)
                backup.Silence = Math.Min(backup.Silence + 1, BackoffMax);
            backup.GoBack();
            if (!backup.IsInView)
                Send(i, StartViewMessage(), afterPersist: true, outbox);
            else if (backup.Match < _log.Base.Op)
                Send(i, new VsrMessage.NewerView(View, _incarnation), afterPersist: false, outbox);
            else if (backup.Match < _log.Op)
                SendPrepare(i, backup, outbox);
            else
                SendCommit(i, backup, outbox);
            ArmBackup(backup, now);
        }
    }

    private void SendCommit(int to, Backup backup, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(backup.Match == _log.Op);
        backup.CommitTold = Commit;
        Send(to, new VsrMessage.Commit(View, _incarnation, Commit), afterPersist: false, outbox);
    }

    /// <summary>Sets the next deadline of a backup: none if it has everything, and later each time if it
    /// stays silent.</summary>
    private void ArmBackup(Backup backup, Instant now)
    {
        if (backup.Match == _log.Op && backup.Committed >= Commit)
            backup.Deadline = Instant.Never;
        else if (backup.Match == _log.Op && backup.CommitTold < Commit)
            backup.Deadline = Instant.Sooner(backup.Deadline, CommitBeatAfter(now));
        else if (backup.Deadline == Instant.Never)
            backup.Deadline = ResendAfter(now, config.Resend * (1 << backup.Silence));
    }

    /// <summary>All groups of a node use the same times, so their commits share a message.</summary>
    private Instant CommitBeatAfter(Instant now) =>
        now + config.CommitDelay - new Duration(now.Nanoseconds % config.CommitDelay.Nanoseconds);

    /// <summary>Tells the sender of an outdated message about the newer view.</summary>
    private bool TellNewerView(int from, VsrMessage message, Outbox<VsrEffect> outbox)
    {
        if (message.View >= View) return false;
        Send(from, new VsrMessage.NewerView(View, _incarnation), afterPersist: true, outbox);
        return true;
    }

    /// <summary>A backup as the primary of this view knows it.</summary>
    private sealed class Backup
    {
        /// <summary>Whether it has answered in this view. If not, it may not know that the view
        /// started.</summary>
        public bool IsInView { get; set; }

        /// <summary>Its disk has everything up to this op.</summary>
        public long Match { get; set; }

        /// <summary>Everything up to this op was sent.</summary>
        public long Sent { get; set; }

        /// <summary>Its last committed op.</summary>
        public long Committed { get; set; }

        /// <summary>The last committed op that it was told.</summary>
        public long CommitTold { get; set; }

        /// <summary>The last op of each unanswered message.</summary>
        public Queue<long> InFlight { get; } = new();

        /// <summary>How many deadlines in a row passed without an answer, up to a limit.</summary>
        public int Silence { get; set; }

        public bool WentBack { get; set; }

        public Instant Deadline { get; set; } = Instant.Never;

        public void GoBack()
        {
            Sent = Match;
            InFlight.Clear();
        }
    }
}

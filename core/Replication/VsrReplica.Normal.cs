using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Replication;

// Normal operation: VSR Revisited, section 4.1. tla/PerJobVsr.tla: ClientOp, RecvPrepare, AdvanceCommit.
public sealed partial class VsrReplica
{
    private const int HintEvery = 64;
    private const long HintEveryBytes = 1024 * 1024;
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

    private void CheckBackups()
    {
        if (!IsPrimary) return;
        foreach (var backup in _backups)
        {
            Invariant.Holds(backup.Match <= backup.Sent || backup.Sent == 0);
            Invariant.Holds(backup.Sent <= _log.Op);
            Invariant.Holds(backup.InFlight.Count <= VsrConfig.WindowMax);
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
        if (_log.Op - Commit >= config.InFlightMax) return VsrVerdict.Overloaded;
        if (_inFlightBytes + proposed.Command.Length > VsrConfig.InFlightBytesMax && _log.Op > Commit)
            return VsrVerdict.Overloaded;

        AppendAsPrimary(proposed.Command, proposed.Stamp, now, outbox);
        return VsrVerdict.Accepted;
    }

    private void AppendAsPrimary(
        ReadOnlyMemory<byte> command, WallTime stamp, Instant now, Outbox<VsrEffect> outbox)
    {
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
        if (prepare.Previous.Op > _log.Op)
        {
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
            _log.Append(entry);
            fresh.Add(entry);
        }

        if (fresh.Count > 0) PersistLog(new VsrRecord.Appended(fresh), outbox);
    }

    private void AnswerPrepareOk(Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(Status == VsrStatus.Normal && !_isDiskLost);
        var ok = new VsrMessage.PrepareOk(View, _incarnation, _log.End, Commit);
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
        backup.Committed = ok.Committed;
        while (backup.InFlight.TryPeek(out var end) && end <= ok.End.Op) backup.InFlight.Dequeue();
        var isNews = ok.End.Op > backup.Match;
        if (isNews) backup.WentBack = false;
        backup.Match = Math.Max(backup.Match, ok.End.Op);
        backup.Sent = Math.Max(backup.Sent, backup.Match);
        // An old answer although newer entries were sent: one of them was lost. Go back once.
        if (!isNews && ok.End.Op == backup.Match && backup.InFlight.Count > 0 && !backup.WentBack)
        {
            backup.WentBack = true;
            backup.GoBack();
        }

        CommitWhatQuorumHas(now, outbox);
        SendPrepares(now, outbox);
        ArmBackup(backup, now);
        return isNews ? VsrVerdict.Accepted : VsrVerdict.Duplicate;
    }

    /// <summary>Whether a backup in this view lacks commits that its primary assumes. That can happen after a
    /// restart.</summary>
    private bool MissesCommit(FollowedView followed) => followed.Committed < Commit;

    /// <summary>Whether the primary must know what this follower reported.</summary>
    internal bool IsNews(FollowedView followed) =>
        IsPrimary && followed.View == View && (followed.WantsExit || MissesCommit(followed));

    private VsrVerdict OnFollowed(VsrInput.Followed followed, Instant now, Outbox<VsrEffect> outbox)
    {
        var node = IndexOf(followed.Node);
        if (node < 0 || node == config.Self) return VsrVerdict.NotMember;
        if (!IsNews(followed.Told)) return VsrVerdict.Duplicate;
        if (followed.Told.WantsExit)
        {
            _exits.Add(node);
            LeaveViewWithQuorum(now, outbox);
        }

        if (!IsPrimary || !MissesCommit(followed.Told)) return VsrVerdict.Accepted;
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
        var held = _held;
        held.Clear();
        for (var i = 0; i < _backups.Length; i++)
            held.Add(i == config.Self ? _ownDurable : _backups[i].Match);
        held.Sort();
        var committed = held[^config.Quorum];
        if (committed <= Commit) return;
        for (var op = Commit + 1; op <= committed; op++) _inFlightBytes -= _log[op].Command.Length;
        AdvanceCommit(committed, outbox);
        if (HasCommittedInView) _escalations = 0;
        HintCommit(outbox);
        for (var i = 0; i < _backups.Length; i++)
            if (i != config.Self) ArmBackup(_backups[i], now);
    }

    /// <summary>Storing the commit keeps the tail of a later view change short.</summary>
    private void HintCommit(Outbox<VsrEffect> outbox)
    {
        if (Commit - _hinted < HintEvery && _unhintedBytes < HintEveryBytes) return;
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
        && backup.InFlight.Count < VsrConfig.WindowMax;

    private void SendPrepare(int to, Backup backup, Outbox<VsrEffect> outbox)
    {
        var entries = _log.After(backup.Sent, VsrConfig.BatchEntriesMax, VsrConfig.BatchBytesMax);
        var prepare = new VsrMessage.Prepare(
            View, _incarnation, _log.At(backup.Sent), Commit, entries);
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

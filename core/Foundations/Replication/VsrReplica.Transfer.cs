using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

// State transfer and recovery after data loss: VSR Revisited, sections 4.3 and 5.2, with fixes for two
// published defects. Nothing is cut off before the newer log is complete (Vanlightly, 2022), and promises of
// an earlier incarnation do not count (Michael et al., DISC 2017).
public sealed partial class VsrReplica
{
    private readonly SortedMap<int, VsrMessage.RecoveryResponse> _recoveries = [];
    private readonly SortedMap<int, StateAt> _captures = [];
    private Transfer? _transfer;
    private ulong _nonce;

    private bool IsFetching => Status == VsrStatus.ViewChange && _transfer is not null;

    private void AddTransferTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(_nonce);
        fingerprint.Add((long)_recoveries.Count);
        foreach (var (peer, response) in _recoveries)
        {
            fingerprint.Add((long)peer);
            fingerprint.Add(response.View);
            fingerprint.Add(response.IsPrimary);
        }

        foreach (var (peer, capture) in _captures)
        {
            fingerprint.Add((long)peer);
            fingerprint.Add(capture.Position.Op);
        }

        fingerprint.Add(_transfer is not null);
        if (_transfer is null) return;
        fingerprint.Add((long)_transfer.Source);
        fingerprint.Add((long)_transfer.Part);
        fingerprint.Add(_transfer.End.Op);
    }

    /// <summary>Gets the log of a view from its primary. This replica keeps its own log and last normal view
    /// until the new log is complete.</summary>
    private void CatchUp(long view, Instant now, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(view >= View);
        if (Status == VsrStatus.LostDisk) return;
        if (view == View && Status == VsrStatus.CatchingUp) return;
        if (view > View) LeaveView(view, outbox);
        else if (Status == VsrStatus.Normal) outbox.Emit(new VsrEffect.ViewLeft(View));
        _votes.Clear();
        Status = VsrStatus.CatchingUp;
        ArmChange(now);
        // The primary of its own view has nobody to ask. Its vote starts the view, or it asks for the next
        // one.
        if (IsOwnView && !_isDiskLost) BeginViewChange(now, outbox);
        else BeginTransfer(config.PrimaryOf(View), outbox);
        if (_suspects.Contains(config.PrimaryOf(View))) WantExit(now, outbox);
    }

    /// <summary>The new primary lacks entries of the chosen log.</summary>
    private void Fetch(int source, Instant now, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(source != config.Self);
        Invariant.Holds(_votes.ContainsKey(source));
        _resendAt = ResendAfter(now, config.Resend);
        BeginTransfer(source, outbox);
    }

    private void BeginTransfer(int source, Outbox<VsrEffect> outbox)
    {
        _transfer = source == config.Self ? null : new Transfer(source, _log.At(Commit));
        AskForState(outbox);
    }

    private void EndTransfer() => _transfer = null;

    private void AskForState(Outbox<VsrEffect> outbox)
    {
        if (_transfer is not { } transfer) return;
        var get = new VsrMessage.GetState(View, _incarnation, transfer.End, transfer.Part);
        Send(transfer.Source, get, afterPersist: true, outbox);
    }

    private VsrVerdict OnGetState(int from, VsrMessage.GetState get, Instant now, Outbox<VsrEffect> outbox)
    {
        if (TellNewerView(from, get, outbox)) return VsrVerdict.StaleView;
        if (get.View > View)
        {
            CatchUp(get.View, now, outbox);
            return VsrVerdict.NotNormal;
        }

        var mayAnswer = Status == VsrStatus.Normal
            || (Status == VsrStatus.ViewChange && from == config.PrimaryOf(View));
        if (!mayAnswer) return VsrVerdict.NotNormal;
        // On a slow link, the first piece is still on its way when it is asked for again.
        if (_captures.TryGetValue(from, out var capture) && get.Part < PiecesOf(capture)
            && (get.Part > 0 || (capture.Position.Op > get.From.Op && _log.Holds(capture.Position))))
        {
            SendPiece(from, capture, get.Part, outbox);
            return VsrVerdict.Accepted;
        }

        if (_log.Holds(get.From))
        {
            _captures.Remove(from);
            SendEntries(from, get, outbox);
            return VsrVerdict.Accepted;
        }

        outbox.Emit(new VsrEffect.CaptureState(config.Replicas[from], _log.At(Commit), StampAt(Commit)));
        return VsrVerdict.Gap;
    }

    private void SendEntries(int to, VsrMessage.GetState get, Outbox<VsrEffect> outbox)
    {
        // Only a log that its own disk stands for may be passed on.
        Invariant.Holds(!_isDiskLost);
        var entries = _log.After(get.From.Op, Limits.BatchEntriesMax, Limits.BatchBytesMax);
        var end = entries.Count == 0 ? get.From.Op : entries[^1].Op;
        var state = new VsrMessage.NewState(
            View, _incarnation, get.Part, LastNormalView, Commit, get.From, StampAt(get.From.Op),
            Piece: null, entries, IsLast: end == _log.Op, LifeOf(to));
        Send(to, state, afterPersist: true, outbox);
    }

    private VsrVerdict OnStateCaptured(VsrInput.StateCaptured captured, Outbox<VsrEffect> outbox)
    {
        var to = IndexOf(captured.Asked.For);
        if (to < 0) return VsrVerdict.NotMember;
        var capture = new StateAt(captured.Asked.Position, captured.Asked.Stamp, captured.State);
        _captures[to] = capture;
        _retention.Pin(to, capture.Position.Op, capture.Bytes.Length);
        SendPiece(to, capture, 0, outbox);
        return VsrVerdict.Accepted;
    }

    private void SendPiece(int to, StateAt capture, int part, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(part < PiecesOf(capture));
        Invariant.Holds(capture.Position.Op <= Commit);
        var offset = part * Limits.BatchBytesMax;
        var length = Math.Min(Limits.BatchBytesMax, capture.Bytes.Length - offset);
        var hasMore = part < PiecesOf(capture) - 1;
        // The log may have moved on since the capture; the rest is asked for separately.
        var isWhole = !hasMore && capture.Position == _log.End;
        var state = new VsrMessage.NewState(
            View, _incarnation, part, LastNormalView, Commit, capture.Position, capture.Stamp,
            capture.Bytes.Slice(offset, length), [], isWhole, LifeOf(to), hasMore);
        Send(to, state, afterPersist: true, outbox);
    }

    private long LifeOf(int peer) => _peerIncarnations.GetValueOrDefault(peer);

    /// <summary>A replica that missed a recovery, or has lost its own disk since, would count the votes of
    /// the earlier life. So a quorum keeps and tells each new life (crash vectors, Michael et al.
    /// 2017).</summary>
    private (int Replica, long Life)[] KnownLives =>
        [.. _peerIncarnations.Select(one => (one.Key, one.Value))];

    // An empty state is also sent as one piece, because it contains the position.
    private int PiecesOf(StateAt capture) =>
        Math.Max(1, ((capture.Bytes.Length - 1) / Limits.BatchBytesMax) + 1);

    private VsrVerdict OnNewState(int from, VsrMessage.NewState state, Instant now, Outbox<VsrEffect> outbox)
    {
        if (TellNewerView(from, state, outbox)) return VsrVerdict.StaleView;
        // An answer for an earlier incarnation may lack later promises.
        if (state.Asker != _incarnation) return VsrVerdict.StaleIncarnation;
        if (_transfer is not { } transfer || state.View != View) return VsrVerdict.Unexpected;
        // The source dropped the next entries and starts again with its state.
        if (from == transfer.Source && state.Part == 0 && state.Previous.Op > transfer.End.Op)
            _transfer = transfer = new Transfer(from, _log.At(Commit));
        if (from != transfer.Source || state.Part != transfer.Part) return VsrVerdict.Duplicate;
        if (Status == VsrStatus.CatchingUp && state.LastNormalView != View) return VsrVerdict.NotNormal;
        if (!transfer.TryTake(state))
        {
            // The source or its state changed, so start again. But not at once; otherwise two replicas could
            // repeat this forever.
            _transfer = new Transfer(transfer.Source, _log.At(Commit));
            return VsrVerdict.Unexpected;
        }

        // A large state takes long, and the next view would only begin it again.
        ArmChange(now);
        if (!state.IsLast)
        {
            AskForState(outbox);
            return VsrVerdict.Accepted;
        }

        var (start, entries, whole) = (transfer.From, transfer.Entries, transfer.State);
        if (Status == VsrStatus.ViewChange) StartViewWith(start, entries, whole, now, outbox);
        else
        {
            if (HasLogOfView(transfer.End)) EndTransfer();
            else Install(start, entries, whole, Math.Max(Commit, state.CommitOp), outbox);
            EnterNormal(now, outbox);
        }

        return VsrVerdict.Accepted;
    }

    /// <summary>Asks all replicas under a new incarnation. The answers of a quorum, with the primary of the
    /// newest view among them, contain every promise that it made.</summary>
    private void BeginRecovery(Instant now, Outbox<VsrEffect> outbox)
    {
        Invariant.Holds(_isDiskLost);
        Status = VsrStatus.LostDisk;
        _nonce = _rng.Next();
        _recoveries.Clear();
        _resendAt = ResendAfter(now, config.Resend);
        AskForRecovery(outbox);
    }

    private void AskForRecovery(Outbox<VsrEffect> outbox) =>
        Broadcast(new VsrMessage.Recovery(View, _incarnation, _nonce), afterPersist: true, outbox);

    /// <summary>A peer knows a later incarnation of this replica. Either this disk is an old copy, or its
    /// number came from a clock that was set back. The promises of the later incarnation are not
    /// here.</summary>
    private VsrVerdict OnLaterLife(long known, Instant now, Outbox<VsrEffect> outbox)
    {
        if (known <= _incarnation) return VsrVerdict.Duplicate;
        GiveViewUp(outbox);
        _escalateAt = Instant.Never;
        BeginLife(known + 1, _diskLife, outbox);
        BeginRecovery(now, outbox);
        return VsrVerdict.Accepted;
    }

    private VsrVerdict OnRecovery(
        int from, VsrMessage.Recovery recovery, Instant now, Outbox<VsrEffect> outbox)
    {
        // A primary without its log cannot lead.
        if (from == config.PrimaryOf(View)) WantExit(now, outbox);
        if (Status != VsrStatus.Normal) return VsrVerdict.NotNormal;
        var response = new VsrMessage.RecoveryResponse(
            View, _incarnation, recovery.Nonce, recovery.Incarnation, IsPrimary)
        {
            Lives = KnownLives,
        };
        // The receiver relies on this answer only because this disk already records that the older
        // incarnation is void.
        Send(from, response, afterPersist: true, outbox);
        return VsrVerdict.Accepted;
    }

    private VsrVerdict OnRecoveryResponse(
        int from, VsrMessage.RecoveryResponse response, Instant now, Outbox<VsrEffect> outbox)
    {
        if (Status != VsrStatus.LostDisk || response.Nonce != _nonce) return VsrVerdict.Unexpected;
        if (response.Recovered != _incarnation) return VsrVerdict.StaleIncarnation;
        _recoveries[from] = response;
        var newest = _recoveries.Values.Max(r => r.View);
        var hasPrimary = _recoveries.Any(
            r => r.Value.View == newest && r.Value.IsPrimary && r.Key == config.PrimaryOf(newest));
        // A quorum of the others knows every view that the lost disk had joined. Only the primary of the
        // newest one is sure to have all that it had acknowledged there.
        if (_recoveries.Count < config.Quorum || !hasPrimary) return VsrVerdict.Accepted;
        Invariant.Holds(_isDiskLost);
        Invariant.Holds(_recoveries.Values.All(answer => answer.View <= newest));
        _recoveries.Clear();
        Status = VsrStatus.CatchingUp;
        if (newest > View) LeaveView(newest, outbox);
        ArmChange(now);
        BeginTransfer(config.PrimaryOf(View), outbox);
        return VsrVerdict.Accepted;
    }
}

using Hyperscale.Det.Foundations.Replication;

namespace Hyperscale.Det.Sim.Checkers.Specs;

/// <summary>Turns the records and messages of one replica into steps of the model.</summary>
/// <remarks>As in the model, a step happens when its record reaches the disk. Only a primary's new entry
/// happens earlier, when it is made.</remarks>
internal sealed class ReplicaSteps(GroupTrace trace, int index)
{
    private readonly ModelReplica _model = trace.Model[index];
    private bool _isRestartedPrimary;
    private bool _isDiskChanged;
    private long _applied;

    /// <summary>Null on a node of another build.</summary>
    public VsrReplica? Replica { get; set; }

    /// <param name="isDiskChanged">Whether the disk lost records that it had written.</param>
    public void OnStarted(bool isDiskChanged)
    {
        (Replica, _applied) = (null, 0);
        _isDiskChanged |= isDiskChanged;
        if (_isDiskChanged || _model.IsLost) return;
        _isRestartedPrimary = _model.Owns(_model.View);
        if (!_isRestartedPrimary) Take(VsrAction.Restarts);
    }

    public void OnAppended(VsrRecord record)
    {
        if (record is not VsrRecord.Appended { Entries: [var entry] }) return;
        // The first entry of a view is a part of StartView.
        if (!trace.TryName(entry) || entry.IsNoop) return;
        Lead(VsrAction.ClientOp, 0, PositionOf(entry));
    }

    public void OnWritten(VsrRecord record)
    {
        switch (record)
        {
            case VsrRecord.Appended { Entries: var entries }:
                var action = _model.IsPrimary ? VsrAction.Sync : VsrAction.RecvPrepare;
                for (var i = 0; i < entries.Count; i++) Take(action, 0, PositionOf(entries[i]));
                break;
            case VsrRecord.ViewJoined joined when !_model.IsLost:
                OnViewJoined(joined.View);
                break;
            case VsrRecord.LogInstalled log:
                OnLogInstalled(log.View, log.Tail is [.., var last] ? PositionOf(last) : log.From);
                break;
            case VsrRecord.DiskLost:
                (_isDiskChanged, _isRestartedPrimary) = (false, false);
                Take(VsrAction.Forgets);
                break;
            default:
                return;
        }

        trace.Commit(_model.View);
    }

    public void OnSent(VsrMessage message)
    {
        switch (message)
        {
            case VsrMessage.Prepare { Entries: [.., var last] }:
                Take(VsrAction.SendsLog, message.View, PositionOf(last));
                break;
            case VsrMessage.StartView start:
                Take(VsrAction.SendsLog, start.View, start.End);
                break;
            case VsrMessage.PrepareOk ok:
                Take(VsrAction.SendsAck, ok.View, ok.End);
                break;
            case VsrMessage.DoViewChange vote:
                Take(VsrAction.SendsVote, vote.View, vote.End, vote.LastNormalView);
                break;
            default:
                break;
        }
    }

    /// <summary>The replica took an input that may have raised its commit.</summary>
    public void OnStepped()
    {
        if (Replica is not { } replica || replica.Commit <= _applied || _isDiskChanged) return;
        _applied = replica.Commit;
        Take(VsrAction.Applies, 0, replica.Log.At(_applied));
    }

    private void OnViewJoined(long view)
    {
        // The model skips no views.
        for (var next = Math.Min(_model.View + 1, view); next <= view; next++)
        {
            Take(_isRestartedPrimary ? VsrAction.RestartsPrimary : VsrAction.LeaveView, next);
            _isRestartedPrimary = false;
        }
    }

    private void OnLogInstalled(long view, LogPosition end)
    {
        if (_model.IsLost) Take(VsrAction.Relearns, view, end);
        else if (_model.Owns(view)) Lead(VsrAction.StartView, view, end);
        else Follow(view, end);
    }

    /// <summary>In the model, a transferred log is the start of its view and the entries since.</summary>
    private void Follow(long view, LogPosition end)
    {
        if (!_model.IsNormal || _model.View != view) Take(VsrAction.RecvStartView, view);
        var entries = _model.Log.Entries;
        for (var op = _model.Length + 1; op <= Math.Min(end.Op, entries.Count); op++)
            trace.Take(new VsrStep(VsrAction.RecvPrepare, _model.Index, 0, op, entries[op - 1]));
        Take(VsrAction.Stores, view, end);
    }

    private void Lead(VsrAction action, long view, LogPosition position)
    {
        // It did not leave its view, so it restarted as a backup does.
        if (_isRestartedPrimary) Take(VsrAction.Restarts);
        Take(action, view, position);
    }

    private void Take(VsrAction action, long view = 0, LogPosition position = default, long lastNormal = 0)
    {
        // The model has no disk that loses records unnoticed.
        if (_isDiskChanged) trace.HasEnded = true;
        var entry = trace.EntryAt(position);
        trace.Take(new VsrStep(action, _model.Index, view, (int)position.Op, entry, lastNormal));
    }

    private static LogPosition PositionOf(VsrEntry entry) => new(entry.Op, entry.Hash);
}

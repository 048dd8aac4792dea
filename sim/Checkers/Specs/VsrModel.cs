namespace Hyperscale.Det.Sim.Checkers.Specs;

/// <summary>The executable form of <c>tla/PerJobVsrTrace.tla</c>: it takes the same steps and refuses the
/// same steps. Each method has the name of its action.</summary>
public sealed class VsrModel
{
    private readonly ModelReplica[] _replicas;
    private readonly Dictionary<long, ViewLog> _began = [];
    private readonly List<Vote> _votes = [];
    private readonly List<ModelEntry> _committed = [];
    private int _commands;

    public VsrModel(int replicas)
    {
        var first = _began[0] = new ViewLog(0, [], replicas);
        _replicas = new ModelReplica[replicas];
        for (var i = 0; i < replicas; i++) _replicas[i] = new ModelReplica(i, first);
    }

    internal ModelReplica this[int replica] => _replicas[replica];

    /// <summary>Takes a step. Returns null, or why the step is not possible.</summary>
    public string? Take(in VsrStep step)
    {
        var replica = _replicas[step.Replica];
        return step.Action switch
        {
            VsrAction.ClientOp => ClientOp(replica, step),
            VsrAction.Sync => Sync(replica, step),
            VsrAction.RecvPrepare => RecvPrepare(replica, step),
            VsrAction.AdvanceCommit => AdvanceCommit(replica, step),
            VsrAction.LeaveView => LeaveView(replica, step, replica.Length),
            VsrAction.StartView => StartView(replica, step),
            VsrAction.RecvStartView => RecvStartView(replica, step),
            VsrAction.RestartsPrimary => RestartsPrimary(replica, step),
            VsrAction.Restarts => Restarts(replica),
            VsrAction.Forgets => Forgets(replica),
            VsrAction.Relearns => Relearns(replica, step),
            VsrAction.Stores => Stores(replica, step) ? null : "its disk has another log than the model",
            VsrAction.Applies => Applies(step) ? null : "no quorum has written this entry",
            VsrAction.SendsLog => SendsLog(replica, step) ? null : "it did not begin this view with this log",
            VsrAction.SendsAck => SendsAck(replica, step) ? null : "the entry is not on its disk",
            VsrAction.SendsVote => SendsVote(replica, step) ? null : "the vote differs from its disk",
        };
    }

    private string? ClientOp(ModelReplica replica, in VsrStep step)
    {
        if (!replica.IsPrimary) return "only a primary makes entries";
        if (step.Op != replica.Length + 1 || step.Entry != new ModelEntry(replica.View, _commands + 1))
            return "this is not the next entry of its view";

        _commands++;
        replica.Log.Entries.Add(step.Entry);
        replica.Length++;
        return null;
    }

    private static string? Sync(ModelReplica replica, in VsrStep step)
    {
        if (step.Op <= replica.Written || !replica.Has(step)) return "the entry does not wait for the disk";

        replica.Written = step.Op;
        return null;
    }

    private static string? RecvPrepare(ModelReplica replica, in VsrStep step)
    {
        if (!replica.IsNormal || replica.IsPrimary) return "only a backup with its view's log takes entries";
        if (step.Op != replica.Length + 1 || !replica.Log.Has(step))
            return "this is not the next entry of its primary";

        replica.Written = ++replica.Length;
        return null;
    }

    private string? AdvanceCommit(ModelReplica replica, in VsrStep step)
    {
        var log = replica.Log;
        if (!replica.IsPrimary) return "only a primary commits";
        if (step.Op == log.Commit || step.Op != log.HeldByQuorum()) return "the quorum is at another op";

        for (; log.Commit < step.Op; log.Commit++)
        {
            var entry = log.Entries[log.Commit];
            if (log.Commit == _committed.Count) _committed.Add(entry);
            if (_committed[log.Commit] != entry) return "another entry is committed already (Agreement)";
        }

        return null;
    }

    private string? LeaveView(ModelReplica replica, in VsrStep step, int length)
    {
        if (replica.IsLost) return "a replica with a lost disk does not vote";
        if (step.View != replica.View + 1) return "this is not its next view";

        (replica.View, replica.Length, replica.Written) = (step.View, length, length);
        if (!_began.ContainsKey(step.View))
            _votes.Add(new Vote(step.View, replica.Index, replica.Log, length));
        return null;
    }

    private string? StartView(ModelReplica replica, in VsrStep step)
    {
        var view = step.View;
        if (replica.IsLost || replica.IsNormal || view != replica.View || !replica.Owns(view))
            return "it does not wait for votes in this view";
        if (Elected(step) is not { } best) return "no quorum of votes elects this log";

        var log = _began[view] = new ViewLog(view, best.Log.Entries[..best.Length], _replicas.Length);
        replica.Install(log, best.Length);
        log.Entries.Add(new ModelEntry(view, 0));
        replica.Length++;
        _votes.RemoveAll(vote => vote.View == view);
        return null;
    }

    private string? RecvStartView(ModelReplica replica, in VsrStep step)
    {
        if (!_began.TryGetValue(step.View, out var log)) return "this view has not begun";
        if (replica.IsLost || replica.Owns(step.View)) return "it is no backup of this view";
        if (step.View < replica.View || log == replica.Log) return "it is past the start of this view";

        replica.Install(log, log.FirstLength);
        return null;
    }

    private string? RestartsPrimary(ModelReplica replica, in VsrStep step) =>
        replica.Owns(replica.View) ? LeaveView(replica, step, replica.Written) : "it was no primary";

    private static string? Restarts(ModelReplica replica) =>
        replica.IsLost || replica.Owns(replica.View) ? "only a backup keeps its view after a restart" : null;

    private static string? Forgets(ModelReplica replica)
    {
        replica.IsLost = true;
        return null;
    }

    private string? Relearns(ModelReplica replica, in VsrStep step)
    {
        if (!replica.IsLost || replica.Owns(step.View)) return "it is no backup with a lost disk";
        if (!_began.TryGetValue(step.View, out var log) || step.Op < log.FirstLength || !log.Has(step))
            return "this is not the log of the view";
        if ((step.View, step.Op).CompareTo((replica.Log.View, replica.Length)) < 0)
            return "this log is older than the lost one";

        replica.Install(log, step.Op);
        return null;
    }

    private static bool Stores(ModelReplica replica, in VsrStep step) =>
        replica.Log.View == step.View && replica.Length == step.Op && replica.Has(step);

    private bool Applies(in VsrStep step) =>
        step.Op > 0 && step.Op <= _committed.Count && _committed[step.Op - 1] == step.Entry;

    private bool SendsLog(ModelReplica replica, in VsrStep step) =>
        replica.Owns(step.View) && _began.TryGetValue(step.View, out var log) && log.Has(step);

    private static bool SendsAck(ModelReplica replica, in VsrStep step) =>
        replica.Log.View > step.View || (replica.Log.View == step.View && replica.Has(step));

    private bool SendsVote(ModelReplica replica, in VsrStep step)
    {
        if (replica.View < step.View) return false;
        foreach (var vote in _votes)
            if (vote.From == step.Replica && vote.Log.View == step.LastNormalView && vote.Fits(step))
                return true;
        return _began.ContainsKey(step.View);
    }

    /// <summary>A vote with the step's log that is the best of a quorum with the new primary in it.</summary>
    private Vote? Elected(in VsrStep step)
    {
        Span<bool> voters = stackalloc bool[_replicas.Length];
        foreach (var best in _votes)
        {
            if (!best.Fits(step)) continue;
            voters.Clear();
            foreach (var vote in _votes)
                voters[vote.From] |= vote.View == best.View && best.IsAsGoodAs(vote);
            if (voters[step.Replica] && voters.Count(true) * 2 > voters.Length) return best;
        }

        return null;
    }

    private sealed record Vote(long View, int From, ViewLog Log, int Length)
    {
        public bool Fits(in VsrStep step) => View == step.View && Length == step.Op && Log.Has(step);

        public bool IsAsGoodAs(Vote other) =>
            Log.View > other.Log.View || (Log.View == other.Log.View && Length >= other.Length);
    }
}

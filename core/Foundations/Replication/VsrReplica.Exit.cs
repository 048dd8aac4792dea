using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Replication;

// When a view ends. tla/PerJobVsr.tla: WantExit, LeaveView.
public sealed partial class VsrReplica
{
    private const int EscalationsMax = 3;

    private readonly SortedKeys<int> _exits = [];
    private bool _wantsExit;

    private VsrVerdict OnSuspected(VsrInput.Suspected suspected, Instant now, Outbox<VsrEffect> outbox)
    {
        var node = IndexOf(suspected.Node);
        if (node < 0 || node == config.Self) return VsrVerdict.NotMember;
        var changed = suspected.IsSuspect ? _suspects.Add(node) : _suspects.Remove(node);
        if (!changed) return VsrVerdict.Duplicate;
        if (node != config.PrimaryOf(View)) LeaveViewWithQuorum(heard: null, now, outbox);
        else if (suspected.IsSuspect) WantExit(now, outbox);
        return VsrVerdict.Accepted;
    }

    /// <summary>Its lease ends with its view, so nobody has to wait for that.</summary>
    private VsrVerdict OnResigned(Instant now, Outbox<VsrEffect> outbox)
    {
        if (!IsPrimary) return VsrVerdict.NotPrimary;

        JoinView(View + 1, now, outbox);
        return VsrVerdict.Accepted;
    }

    /// <summary>Asks the others to leave the view. Only a quorum of such requests ends it, so a single
    /// replica with a bad connection disturbs nobody.</summary>
    /// <remarks>The others may count the request at any later time, so it cannot be taken back in this view.
    /// From now on, this replica neither leads the view nor supports its primary's lease. Otherwise the view
    /// could end while the lease is still valid.</remarks>
    private void WantExit(Instant now, Outbox<VsrEffect> outbox)
    {
        if (_isDiskLost) return;
        Invariant.Holds(!IsPrimary);
        _wantsExit = true;
        Broadcast(new VsrMessage.ExitView(View, _incarnation), afterPersist: true, outbox);
        _resendAt = Instant.Sooner(_resendAt, ResendAfter(now, config.Resend));
        CountExit(config.Self, now, outbox);
    }

    private VsrVerdict OnExitView(
        int from, VsrMessage.ExitView exit, Instant now, Outbox<VsrEffect> outbox)
    {
        if (TellNewerView(from, exit, outbox)) return VsrVerdict.StaleView;
        if (exit.View > View) CatchUp(exit.View, now, outbox);
        return CountExit(from, now, outbox);
    }

    private VsrVerdict CountExit(int from, Instant now, Outbox<VsrEffect> outbox)
    {
        var isNews = _exits.Add(from);
        LeaveViewWithQuorum(heard: from, now, outbox);
        return isNews ? VsrVerdict.Accepted : VsrVerdict.Duplicate;
    }

    /// <summary>Leaves the view if a quorum asks to. A primary also leaves if so many ask that it cannot get
    /// a lease, and the others are enough for another view. Otherwise it would lead but never answer a
    /// read.</summary>
    private void LeaveViewWithQuorum(int? heard, Instant now, Outbox<VsrEffect> outbox)
    {
        var isWish = _wantsExit && _exits.Count >= config.Quorum;
        if (isWish || (IsPrimary && IsLeaseless(heard))) JoinView(View + 1, now, outbox);
    }

    /// <param name="heard">Has just spoken. A node that drains is suspected too, but it still votes.</param>
    private bool IsLeaseless(int? heard)
    {
        var (reachable, supporting) = (0, 0);
        for (var i = 0; i < config.Replicas.Count; i++)
        {
            if (_suspects.Contains(i) && i != heard) continue;
            reachable++;
            if (!_exits.Contains(i)) supporting++;
        }

        return supporting < config.Quorum && reachable >= config.Quorum;
    }

    /// <summary>The view made no progress for too long: ask for the next one.</summary>
    private void Escalate(Instant now, Outbox<VsrEffect> outbox)
    {
        _escalations = Math.Min(_escalations + 1, EscalationsMax);
        _escalateAt = ResendAfter(now, config.Escalation * (1 << _escalations));
        WantExit(now, outbox);
    }
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Membership;

/// <summary>Another member as this node sees it.</summary>
[Fingerprinted]
internal sealed partial class Member(NodeId node)
{
    private static readonly Duration RttMax = Duration.FromSeconds(10);

    private readonly SortedKeys<NodeId> _accusers = [];
    private Duration _deviation;

    public NodeId Node { get; } = node;

    public Incarnation Incarnation { get; private set; }

    public MemberState State { get; private set; }

    public Instant SuspectedAt { get; private set; }

    /// <summary>Smoothed round trip; zero before the first answer.</summary>
    public Duration Rtt { get; private set; }

    /// <summary>Answers rarely take longer: the mean plus four deviations (Jacobson).</summary>
    public Duration RttBound => Rtt + (_deviation * 4);

    /// <summary>How many members found it silent independently.</summary>
    public int Accusers => _accusers.Count;

    /// <summary>The news about this member. Among several accusers, always the same one is named.</summary>
    public MemberUpdate Update =>
        new(Node, Incarnation, State, State == MemberState.Suspect ? _accusers.Min : Node);

    /// <summary>Whether the update is newer than the known state. A newer claim to be alive replaces all
    /// older states. For the same claim, the worse state is newer.</summary>
    public bool IsNews(MemberUpdate update) =>
        State == MemberState.Unconfirmed
            ? update.State is MemberState.Alive or MemberState.Dead
            : update.Incarnation > Incarnation
                || (update.Incarnation == Incarnation && update.State > State);

    /// <summary>Whether the update adds an accuser to the current suspicion.</summary>
    public bool IsNewAccuser(MemberUpdate update) =>
        State == MemberState.Suspect && update.State == MemberState.Suspect
        && update.Incarnation == Incarnation && !_accusers.Contains(update.Accuser);

    public void Take(MemberUpdate update, Instant now)
    {
        Invariant.Holds(IsNews(update));
        (Incarnation, State) = (update.Incarnation, update.State);
        _accusers.Clear();
        if (State != MemberState.Suspect) return;
        SuspectedAt = now;
        _accusers.Add(update.Accuser);
    }

    public void Accuse(NodeId accuser) => _accusers.Add(accuser);

    /// <summary>Takes a measured round trip; false if it is outside of (0, 10 s].</summary>
    public bool TryMeasure(Duration rtt)
    {
        if (rtt <= Duration.Zero || rtt > RttMax) return false;
        if (Rtt == Duration.Zero)
        {
            (Rtt, _deviation) = (rtt, rtt / 2);
            return true;
        }

        var error = rtt - Rtt;
        _deviation += (new Duration(Math.Abs(error.Nanoseconds)) - _deviation) / 4;
        Rtt += error / 8;
        return true;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(Accusers == 0 == (State != MemberState.Suspect));
        Invariant.Holds(!_accusers.Contains(Node));
        Invariant.Holds(Rtt >= Duration.Zero && Rtt <= RttMax && _deviation >= Duration.Zero);
    }
}

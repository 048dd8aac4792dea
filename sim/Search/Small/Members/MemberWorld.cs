using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Members;

/// <summary>The members of one group. After any faults they must agree on who is alive. Then they must treat
/// a broken link, a short silence and a crash as well as a new group would.</summary>
internal sealed class MemberWorld : SmallWorld
{
    public static readonly string[] Counted =
        [SwimGroup.NewsMoveOn, Agree, NoFalseSuspicion, Refutes, FindsTheDead, Returns, IgnoresStrangers];

    private const string Agree = "members-agree";
    private const string NoFalseSuspicion = "no-false-suspicion";
    private const string Refutes = "suspicion-is-refuted";
    private const string FindsTheDead = "finds-the-dead";
    private const string Returns = "a-restart-is-noticed";
    private const string IgnoresStrangers = "ignores-strangers";

    private static readonly Duration Second = Duration.FromSeconds(1);

    // The shortest and the longest suspicion of a healthy member.
    private static readonly Duration SuspectedMin = Second * 3;
    private static readonly Duration SuspectedMax = Second * 13;

    // Each good probe mends a member's health by one, and at the worst health it probes every 9 s.
    private static readonly Duration HealthyWithin = Second * 90;

    private readonly SwimGroup _group;
    private readonly Rng _rng;

    public MemberWorld(ulong seed, Rules rules)
        : base(rules)
    {
        _rng = Rng.Stream(seed, "settings");
        _group = new SwimGroup((int)_rng.Between(2, 7), seed, rules: rules);
        Offer("a moment passes", 40, rng => _group.Run(rng.Between(Duration.Zero, Second)));
        Offer("seconds pass", 40, rng => _group.Run(rng.Between(Second, Second * 15)));
        Offer("messages are lost", 4, rng => Lose((int)rng.Between(5, 60)));
        Offer("the network heals", 10, _ => Heal());
        foreach (var i in Enumerable.Range(0, Size))
        {
            Offer($"crash {i}", 3, () => _group.Members[i] is not null, _ => _group.Crash(i));
            Offer($"start {i}", 5, _ => _group.Start(i));
            Offer(
                $"start {i} without its disk", 1, rng => _group.Start(i, 1000 + (ulong)rng.Below(1 << 20)));
            Offer($"isolate {i}", 2, _ => _group.Passes = (from, to, _) => from != i && to != i);
            Offer($"split after {i}", 2, _ => _group.Passes = (from, to, _) => from <= i == to <= i);
            Offer($"mute {i}", 2, _ => _group.Passes = (from, _, byStream) => from != i || byStream);
        }
    }

    public override int Length => 25;

    public override string Settings => $"{Size} members";

    public override Instant Now => _group.Now;

    private int Size => _group.Names.Count;

    // Each member asks each other one once in a round, in a new order.
    private Duration TwoRounds => Second * 2 * Size;

    // A member with the worst health waits nine times as long. Each dead one is asked in turn.
    private Duration MendsWithin => (SuspectedMax * 18) + (Second * 40 * Size);

    public override void Finish()
    {
        Heal();
        Await(Agree, () => _group.Agrees, MendsWithin, "no fault is left");
        for (var i = 0; i < Size; i++)
            if (_group.Members[i] is null) _group.Start(i);
        Await(Returns, () => _group.Agrees && IsHealthy, HealthyWithin, "all have started");
        // What was on its way has arrived by then.
        _group.Run(Second * 10);
        var (one, other) = ((int)_rng.Below(Size), (int)_rng.Between(1, Size - 1));
        Rules.Require(IgnoresStrangers, !_group.PingFromOutside(one), () => $"{one} heeds a stranger");
        if (Size >= 3) CutLink(one, (one + other) % Size);
        Interrupt(one);
        Kill(one);
        if (Size >= 3) Separate(one, (one + other) % Size);
    }

    public override void AddTo(ref Fingerprint fingerprint) => fingerprint.Add(_group.Print());

    private bool IsHealthy => Array.TrueForAll(_group.Members, member => member is null or { Health: 0 });

    private void Lose(int percent) => (_group.LossPercent, _group.StreamLossPercent) = (percent, percent / 2);

    private void Heal()
    {
        _group.Passes = (_, _, _) => true;
        Lose(0);
    }

    /// <summary>The others probe for the two that cannot reach each other.</summary>
    private void CutLink(int one, int other)
    {
        _group.Changes.Clear();
        _group.Passes = (from, to, _) => (from, to) != (one, other) && (from, to) != (other, one);
        _group.Run(TwoRounds);
        Heal();
        Rules.Require(
            NoFalseSuspicion, _group.Changes.Count == 0,
            () => $"only the link between {one} and {other} is cut: {_group.Changes[0]}");
    }

    /// <summary>A member that is suspected and then heard again contradicts in time.</summary>
    private void Interrupt(int member)
    {
        _group.Changes.Clear();
        _group.Passes = (from, to, _) => from != member && to != member;
        Await(FindsTheDead, () => Told(member, MemberState.Suspect).Any(), TwoRounds, $"{member} is cut off");
        Heal();
        Await(Refutes, () => _group.Agrees && IsHealthy, HealthyWithin, $"{member} is back");
        Rules.Require(
            Refutes, !Told(member, MemberState.Dead).Any(),
            () => $"{member} was back as soon as it was suspected, and was still taken for dead");
    }

    private void Kill(int member)
    {
        _group.Run(Second * 5);
        _group.Changes.Clear();
        _group.Crash(member);
        Await(
            FindsTheDead, () => _group.AllSee(member, MemberState.Dead), TwoRounds + (SuspectedMax * 2),
            $"{member} has crashed");
        var suspected = Told(member, MemberState.Dead).Min() - Told(member, MemberState.Suspect).Min();
        var innocent = _group.Changes.FindAll(change => change.About != _group.Names[member]);
        Rules.Require(
            NoFalseSuspicion, suspected >= SuspectedMin && innocent.Count == 0,
            () => $"{member} had {suspected} to contradict; of others: {string.Join(", ", innocent)}");
        _group.Start(member);
        Await(Returns, () => _group.Agrees, TwoRounds + Second, $"{member} has started again");
    }

    /// <summary>Two survivors that have taken each other for dead meet again, although all others stay
    /// dead.</summary>
    private void Separate(int one, int other)
    {
        foreach (var member in Enumerable.Range(0, Size).Except([one, other])) _group.Crash(member);
        _group.Passes = (_, _, _) => false;
        Await(
            FindsTheDead,
            () => _group.AllSee(one, MemberState.Dead) && _group.AllSee(other, MemberState.Dead),
            MendsWithin, $"{one} and {other} are alone");
        _group.Run(_rng.Between(Duration.Zero, Second * 60));
        Heal();
        Await(Agree, () => _group.Agrees, MendsWithin, $"{one} and {other} reach each other");
    }

    private IEnumerable<Instant> Told(int member, MemberState state) => _group.Changes
        .Where(change => change.About == _group.Names[member] && change.State == state)
        .Select(change => change.At);

    private void Await(string rule, Func<bool> holds, Duration within, string since)
    {
        var end = Now + within;
        while (!holds() && Now < end) _group.Run(Second / 4);
        Rules.Require(rule, holds(), () => $"{since} since {within}, and the members think: {Views}");
    }

    private string Views => string.Join("; ", _group.Members.Select((member, i) => member is null
        ? $"{i} is down"
        : $"{i}, health {member.Health}: {string.Join(' ', member.Others.Select(other => other.State))}"));
}

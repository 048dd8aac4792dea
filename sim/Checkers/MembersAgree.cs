using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A node's view of a member only moves forward, and only to claims that the member made. Its log
/// tells of each change. In a healed world, all running members agree on who is alive.</summary>
/// <param name="swimOf">The membership of a node; null if it has none.</param>
public sealed class MembersAgree(Func<SimHost, Swim?> swimOf)
    : HealedAgreement("members-agree", CheckerViews.Steps, Bound)
{
    /// <summary>Two suspicions of the longest kind and three full exchanges.</summary>
    private static readonly Duration Bound = Duration.FromMinutes(6);

    private readonly Dictionary<string, long> _claimed = [];

    // For each place, by the member's name.
    private readonly Dictionary<int, Dictionary<string, View>> _views = [];

    public MembersAgree()
        : this(host => host.Node switch
        {
            GateNode gate => gate.Membership,
            ManagerNode manager => manager.Membership,
            _ => null,
        })
    {
    }

    public override void OnStarted(SimHost host, RecoveredLog recovered) =>
        _views.Remove(host.Place.Index);

    public override void OnStep(
        SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
        if (host.IsOtherBuild) _claimed[host.Id.Name] = long.MaxValue;
        if (input is not (NodeInput.Started or NodeInput.Tick
            or NodeInput.Received { Message: Message.Membership })) return;
        if (swimOf(host) is not { } swim) return;
        _claimed[host.Id.Name] = Math.Max(_claimed.GetValueOrDefault(host.Id.Name), swim.Own.Number);
        if (!_views.TryGetValue(host.Place.Index, out var views)) _views[host.Place.Index] = views = [];
        foreach (var (member, state) in swim.Others)
        {
            var view = new View(swim.IncarnationOf(member), state);
            var before = views.GetValueOrDefault(member.Name);
            Require(view.CompareTo(before) >= 0,
                $"{host.Id} thought {before} of {member} and goes back to {view}");
            Require(view.Incarnation.Number <= _claimed.GetValueOrDefault(member.Name),
                $"{host.Id} thinks {view} of {member}, which did not claim that");
            if (view == before) continue;
            views[member.Name] = view;
            var isNews = (view.State, view.Incarnation.Boot) != (before.State, before.Incarnation.Boot);
            if (isNews && input is not NodeInput.Started && host.Node is GateNode or ManagerNode)
                Require(effects.Effects.Any(effect => FindTold(effect) == (member, state)),
                    $"{host.Id} now thinks {view} of {member}; it must tell that, and does not");
        }
    }

    private static (NodeId Member, MemberState State)? FindTold(NodeEffect effect) => effect switch
    {
        NodeEffect.Emit(TelemetryEvent.MemberJoined(var member, _)) => (member, MemberState.Alive),
        NodeEffect.Emit(TelemetryEvent.MemberReturned(var member)) => (member, MemberState.Alive),
        NodeEffect.Emit(TelemetryEvent.MemberSuspected(var member)) => (member, MemberState.Suspect),
        NodeEffect.Emit(TelemetryEvent.MemberDied(var member)) => (member, MemberState.Dead),
        _ => null,
    };

    protected override string? Disagreement()
    {
        foreach (var host in World.Hosts)
        {
            if (!host.IsRunning || swimOf(host) is not { } swim) continue;
            foreach (var (member, state) in swim.Others)
            {
                var other = World.HostOf(member.Name);
                var isRight = other.IsRunning
                    ? state == MemberState.Alive && swim.IncarnationOf(member).Boot == other.Boot
                    : state is MemberState.Dead or MemberState.Unconfirmed;
                if (isRight) continue;
                var truth = other.IsRunning ? $"runs as {other.Boot}" : "does not run";
                return $"{host.Id} thinks {state} of {swim.IncarnationOf(member)} of {member}, which {truth}";
            }
        }

        return null;
    }

    private readonly record struct View(Incarnation Incarnation, MemberState State) : IComparable<View>
    {
        public int CompareTo(View other)
        {
            var order = Incarnation.CompareTo(other.Incarnation);
            return order != 0 ? order : State.CompareTo(other.State);
        }
    }
}

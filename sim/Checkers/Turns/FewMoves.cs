using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>Unless a fault hits its job, a waiting slot moves only to where it can start. So it moves seldom
/// in vain, and does not go back and forth between two full datacenters.</summary>
public sealed class FewMoves() : TurnChecker("few-moves")
{
    /// <summary>Limit for a slot's moves that do not lead to its start. Reports take time, so a slot can lose
    /// the cores to the datacenter's own queue or to a slot of another gate.</summary>
    public const int InVainMax = 4;

    private protected override void OnArrived(SlotStay stay)
    {
        // A job that fits nowhere is offered again and again, because a larger worker may come.
        if (!stay.IsMove || stay.Job.Places.Count < stay.Job.Slots.Length) return;
        if (IsDisturbed(stay.Job.Id, Harm.Settings, stay.Job.SeenAt, Scope.Cluster)) return;
        var from = stay.Before!;
        var earlier = new List<SlotStay>();
        for (var one = from; one is not null; one = one.Before) earlier.Insert(0, one);
        var inVain = earlier.Where(one => one.IsMove && one.ArrivedAt >= Formed).ToList();
        var way = string.Join(
            ", ", earlier.Append(stay).Select(one => $"{one.Datacenter} at {one.ArrivedAt}"));
        Require(inVain.Count <= InVainMax,
            $"slot {stay.Key.Slot} of {stay.Job} moved {inVain.Count} times without starting: {way}");
        var same = inVain.FindLast(
            one => one.Datacenter == stay.Datacenter && one.Before!.Datacenter == from.Datacenter);
        Require(same is null || FreedAt(stay.Datacenter) >= same.ArrivedAt,
            $"slot {stay.Key.Slot} of {stay.Job} goes back and forth, although nothing has ended in "
            + $"{stay.Datacenter} since it last came there: {way}");
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Sim.Checkers.Turns;

/// <summary>Unless a fault hits them, waiting slots move to free cores oldest first, whichever gates lead
/// their jobs.</summary>
/// <remarks>A datacenter's own queue may get its cores before older slots that wait elsewhere. A smaller or
/// shorter job may pass too.</remarks>
public sealed class OldestFirst() : TurnChecker("oldest-first")
{
    // Time for all gates to learn that a slot waits.
    private static readonly Duration Known = Duration.FromSeconds(5);

    // Jobs that were submitted within this time may move in any order.
    private static readonly Duration Together = Duration.FromSeconds(1);

    // A slot that moves to free cores starts within this time.
    private static readonly Duration AtOnce = Duration.FromSeconds(2);

    // Judged a little after their starts, because the older slot may be on its way too.
    private readonly Queue<SlotStay> _moved = [];

    // When the last slot that was judged moved to each datacenter.
    private readonly SortedMap<string, Instant> _lastMoves = [];
    private readonly SortedKeys<JobId> _passed = [];

    public override void OnSample()
    {
        while (_moved.TryPeek(out var moved) && World.Now >= moved.LeftAt + AtOnce) Judge(_moved.Dequeue());
    }

    private protected override void OnSlotStarted(SlotStay stay)
    {
        OnSample();
        // Cores that were freed after the move went to the datacenter's own queue.
        if (FreedAt(stay.Datacenter) > stay.ArrivedAt) return;
        if (stay.CameForCores && World.Now - stay.ArrivedAt <= AtOnce && World.Now >= Formed)
            _moved.Enqueue(stay);
    }

    private void Judge(SlotStay moved)
    {
        var followsMove = World.Topology.Gates.Count > 1
            && _lastMoves.TryGetValue(moved.Datacenter, out var last) && moved.ArrivedAt < last + Together;
        _lastMoves[moved.Datacenter] = moved.ArrivedAt;
        var older = World.Plan.Topology.Datacenters.Where(place => place.Name != moved.Datacenter)
            .SelectMany(place => QueueOf(place.Name)
                .TakeWhile(stay => stay.Job.Submitted + Together < moved.Job.Submitted));
        foreach (var stay in older)
        {
            // A job with several datacenters moves only if all its slots can start.
            if (stay.Job.HasSeveralSlots || moved.ArrivedAt - stay.ArrivedAt < Known) continue;
            if (!stay.Job.MustMove(stay.Datacenter, moved.Datacenter)) continue;
            // Small workflows fit beside the bids of other gates, even if they then share a worker.
            var isWider = stay.Job.Needs.Max(need => need.Cores) > moved.Job.Needs.Max(need => need.Cores);
            if (isWider && moved.Job.Needs.Count > 1 && World.Topology.Gates.Count > 1) continue;
            if (IsDisturbed(stay.Job.Id, Harm.Any, stay.Job.SeenAt, Scope.Cluster)) continue;
            var isFair = !CouldReplace(stay.Job, moved) || IsOver(stay.Job.Id);
            // Just after a move, gates can disagree about the cores that it has left. That may cost one turn.
            Require(isFair || (followsMove && _passed.Add(stay.Job.Id)),
                $"{moved.Job}, submitted at {moved.Job.SeenAt}, moved to free cores in {moved.Datacenter} at "
                + $"{moved.ArrivedAt}; {stay.Job}, submitted at {stay.Job.SeenAt}, fits on them and still "
                + $"waits in {stay.Datacenter}");
        }
    }
}

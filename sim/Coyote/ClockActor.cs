using Microsoft.Coyote.Actors;

namespace Hyperscale.Det.Sim.Coyote;

/// <summary>Lets time pass at one node after the other: mostly where a deadline comes first, at times
/// anywhere, so that clocks drift apart. Without it a node that only has heartbeats to send would outrun the
/// others by minutes, and most schedules would end before anything happened in them.</summary>
/// <remarks>Late messages and crashes come with its ticks. It waits for each node that it wakes, so a run
/// goes on even if a strategy always prefers the same actors.</remarks>
[OnEventDoAction(typeof(Next), nameof(Pass))]
internal sealed class ClockActor : Actor
{
    private const int TurnsPerDrift = 8;
    private const int TurnsPerCut = 16;

    private Cluster _cluster = null!;

    protected override Task OnInitializeAsync(Event initialEvent)
    {
        _cluster = ((Begun)initialEvent).Cluster;
        SendEvent(Id, new Next());
        return Task.CompletedTask;
    }

    private void Pass()
    {
        Monitor<ProgressMonitor>(new ProgressMonitor.Looked(_cluster));
        if (_cluster.TryEnd()) return;
        foreach (var (to, late) in _cluster.Tick()) SendEvent(_cluster.Actors[to], late);
        if (_cluster.MayCrash && RandomInteger(_cluster.Setup.TicksPerCrash) == 0)
        {
            _cluster.CrashesLeft--;
            var victim = _cluster.Victims[RandomInteger(_cluster.Victims.Count)];
            SendEvent(_cluster.Actors[victim], new NodeEvents.Crashed());
        }

        if (_cluster.Setup.CutTicks > 0 && !_cluster.IsHealed && RandomInteger(TurnsPerCut) == 0)
        {
            var victim = _cluster.Victims[RandomInteger(_cluster.Victims.Count)];
            _cluster.Cut(victim, RandomInteger(_cluster.Setup.CutTicks));
        }

        var latest = _cluster.Due.Values.Min() + _cluster.Setup.DriftMax;
        var due = _cluster.Due.Where(node => node.Value <= latest).ToList();
        // A saved schedule gives its old number, also when changed code has fewer nodes to choose from.
        var (next, until) = !_cluster.IsHealed && RandomInteger(TurnsPerDrift) == 0
            ? due[RandomInteger(due.Count) % due.Count]
            : due.MinBy(node => node.Value);
        SendEvent(_cluster.Actors[next], new NodeEvents.TimePassed(Id, until));
    }

    internal sealed class Begun(Cluster cluster) : Event
    {
        public Cluster Cluster { get; } = cluster;
    }

    internal sealed class Next : Event;
}

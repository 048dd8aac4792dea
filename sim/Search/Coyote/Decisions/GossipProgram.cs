using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Sim.Search.Coyote.Decisions;

/// <summary>AD-41: a worker's use changes. Only manager 0 hears of it, and tells manager 1 and the
/// gate.</summary>
/// <param name="Late">Which messages race. The others arrive at once.</param>
/// <param name="Rounds">Of gossip, and of heartbeats to the gate.</param>
internal sealed record GossipProgram(string Name, LateNews Late, int Rounds) : TestProgram(Name)
{
    /// <summary>Whether the gossip of the first process comes twice.</summary>
    public bool RepeatsMessages { get; init; }

    public override ActorWorld Create(Stage stage)
    {
        var world = new GossipWorld(Late, stage.Rules);
        var actors = new DecisionActors(world, stage);
        actors.Add<WorkloadActor>(
            "the worker's use changes", () => true, world.ChangeUse, new("changes of use", 1));
        actors.AddTime(GossipRounds.Interval, Rounds);
        if (Late == LateNews.Heartbeats)
        {
            actors.AddConnection(GossipWorld.LinkToGate(0));
            actors.AddConnection(GossipWorld.LinkToGate(1));
            actors.AddLosses(GossipWorld.LinkToGate(0));
            return actors;
        }

        // Each process has its own connection, so the gossip of a new one can overtake that of the last.
        for (var life = 1; life <= stage.Faults + 1; life++)
            actors.AddConnection(GossipWorld.LinkToPeer(0, life));
        actors.AddConnection(GossipWorld.LinkToPeer(1, life: 1));
        if (RepeatsMessages) actors.AddCopies(GossipWorld.LinkToPeer(0, life: 1));
        actors.Add<FailureActor>(
            "manager 0 restarts", () => true, () => world.Restart(0), new("restarts", stage.Faults));
        return actors;
    }
}

internal enum LateNews : byte { Gossip, Heartbeats }

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Small.Retries;

namespace Hyperscale.Det.Sim.Search.Coyote.Decisions;

/// <summary>AD-44: the results of a running job race with its deadline.</summary>
/// <param name="Results">How each datacenter ends, at any time; null for one that never reports.</param>
internal sealed record CompletionProgram(string Name, CompletionSettings Job, params SlotState?[] Results)
    : TestProgram(Name)
{
    public bool Cancels { get; init; }

    public bool ChangesLeader { get; init; }

    public override ActorWorld Create(Stage stage)
    {
        var world = new CompletionWorld(Job, stage.Rules);
        var actors = new DecisionActors(world, stage);
        foreach (var (slot, result) in Results.Index())
        {
            world.Start(slot);
            world.Commit(isLed: true);
            if (result is not { } state) continue;
            actors.Add<ConnectionActor>(
                $"datacenter {slot} > gates", () => world.MayReport(slot), () => world.Report(slot, state),
                next: () => $"{state}");
        }

        actors.AddLog("the gates", world.Log, () => world.Commit(isLed: true));
        // The second step passes the deadline.
        actors.AddTime((CompletionTruth.Term / 2) + Duration.FromSeconds(1), count: 2);
        if (Cancels)
            actors.Add<ClientActor>(
                "a client cancels", () => world.MayCancel, world.Cancel, new("cancellations", 1));
        if (ChangesLeader)
            actors.AddNewLeaders("the gates", world.Log, kept => world.ChangeLeader(kept, true));
        return actors;
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Small.Retries;

namespace Hyperscale.Det.Sim.Search.Coyote.Decisions;

/// <summary>AD-44: attempts of one job fail, and their datacenters ask the gates for retries.</summary>
/// <param name="Failures">How many attempts fail in each datacenter.</param>
internal sealed record RetryProgram(string Name, RetrySettings Job, int Failures, int Timers)
    : TestProgram(Name)
{
    /// <summary>Otherwise a datacenter commits its entries at once.</summary>
    public bool ChangesManager { get; init; }

    public bool ChangesGate { get; init; }

    public bool LosesMessages { get; init; }

    public bool RepeatsMessages { get; init; }

    // Every backoff is the same.
    private static Rng Fixed => new(0);

    public override ActorWorld Create(Stage stage)
    {
        var world = new RetryWorld(Job, stage.Rules);
        var actors = new DecisionActors(world, stage, () => StartAttempts(world));
        foreach (var (number, dc) in world.Datacenters.Index())
        {
            var name = $"datacenter {number}";
            actors.Add<WorkloadActor>(
                $"an attempt fails in {name}", () => dc.CanEnd, () => dc.Fail(Fixed),
                new Limit($"failed attempts in {name}", Failures));
            actors.AddConnection(dc.Questions);
            actors.AddConnection(dc.Answers);
            actors.AddLog(name, dc.Log, () => dc.Commit(isLed: true));
            if (ChangesManager) actors.AddNewLeaders(name, dc.Log, dc.ChangeLeader);
        }

        string[] links = [.. world.Datacenters.SelectMany(dc => new[] { dc.Questions, dc.Answers })];
        if (LosesMessages) actors.AddLosses(links);
        if (RepeatsMessages) actors.AddCopies(links);
        actors.AddLog("the gates", world.Log, () => world.Commit(isLed: true));
        actors.AddTimers(Timers);
        if (ChangesGate) actors.AddNewLeaders("the gates", world.Log, kept => world.ChangeLeader(kept, true));
        return actors;
    }

    private void StartAttempts(RetryWorld world)
    {
        foreach (var dc in world.Datacenters)
        {
            while (dc.CanStart || !(dc.Log.IsEmpty || ChangesManager))
            {
                if (dc.CanStart) dc.Start(Fixed);
                else dc.Commit(isLed: true);
            }
        }
    }
}

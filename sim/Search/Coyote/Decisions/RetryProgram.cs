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
        for (var part = 0; part < Job.Datacenters; part++) AddPart(world, actors, part);

        // Each move takes a retry, and makes a slot.
        var slots = Job.Datacenters + (Job.MovesOnLoss ? Job.Total : 0);
        string[] links = [.. Enumerable.Range(0, slots).SelectMany(RetryingDatacenter.ListLinks)];
        foreach (var link in links) actors.AddConnection(link);
        if (LosesMessages) actors.AddLosses(links);
        if (RepeatsMessages) actors.AddCopies(links);
        actors.AddLog("the gates", world.Log, () => world.Commit(isLed: true));
        actors.AddTimers(Timers);
        if (ChangesGate) actors.AddNewLeaders("the gates", world.Log, kept => world.ChangeLeader(kept, true));
        return actors;
    }

    private void AddPart(RetryWorld world, DecisionActors actors, int part)
    {
        var name = $"datacenter {part}";
        actors.Add<WorkloadActor>(
            $"an attempt fails in {name}", () => Dc().CanEnd, () => Dc().Fail(Fixed),
            new Limit($"failed attempts in {name}", Failures));
        if (ChangesManager)
        {
            actors.AddLog(name, Dc().Log, () => Dc().Commit(isLed: true));
            actors.AddNewLeaders(name, Dc().Log, Dc().ChangeLeader);
        }

        if (!Job.HasLosses) return;
        actors.Add<FailureActor>(
            $"a worker of {name} dies", () => Dc().CanEnd, () => Dc().Lose(Fixed),
            new Limit($"lost workers in {name}", 1));
        actors.Add<FailureActor>(
            $"the gates give {name} up", () => world.CanGiveUp(Dc()), () => world.GiveUp(Dc()),
            new Limit($"silences of {name}", 1));
        actors.Add<ConnectionActor>($"{name} reports", () => world.CanReport(Dc()), () => world.Report(Dc()));

        // It is another one after a move.
        RetryingDatacenter Dc() => world.Datacenters[part];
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

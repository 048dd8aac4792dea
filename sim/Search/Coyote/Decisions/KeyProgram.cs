using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Small.Keys;

namespace Hyperscale.Det.Sim.Search.Coyote.Decisions;

/// <summary>AD-40: clients submit one key at two gates, of which gate 0 leads first.</summary>
/// <param name="Submissions">Where each client submits, and which job file.</param>
internal sealed record KeyProgram(string Name, params (int Gate, string File)[] Submissions)
    : TestProgram(Name)
{
    public int Timers { get; init; }

    public bool ChangesLeader { get; init; }

    /// <summary>Whether messages between the gates are lost.</summary>
    public bool LosesMessages { get; init; }

    /// <summary>Whether messages between the gates come twice.</summary>
    public bool RepeatsMessages { get; init; }

    /// <summary>Whether the leader's lease ends, and comes back.</summary>
    public bool LosesLease { get; init; }

    public override ActorWorld Create(Stage stage)
    {
        var world = new KeyWorld(KeySettings.Usual, stage.Rules);
        var (jobs, actors) = (world.Jobs, new DecisionActors(world, stage, () => DriveOn(world)));
        foreach (var same in Submissions.GroupBy(submission => submission))
        {
            var (gate, file) = same.Key;
            actors.Add<ClientActor>(
                $"a client submits {file} at gate {gate}", () => true, () => world.Submit(gate, file),
                new Limit($"submissions of {file} at gate {gate}", same.Count()));
        }

        actors.AddConnection(KeyWorld.LinkFrom(0));
        actors.AddConnection(KeyWorld.LinkFrom(1));
        jobs.Datacenters.ForEach(dc => actors.AddConnection(dc.Link));
        actors.AddLog("the gates", world.Log, () => world.Commit(isLed: true));
        actors.Add<WorkloadActor>(
            "the job ends", () => jobs is { IsRunning: true, CanDrive: true }, () => Drive(world));
        if (Timers > 0) actors.AddTimers(Timers);
        if (ChangesLeader) actors.AddNewLeaders("the gates", world.Log, world.ChangeLeader);
        if (LosesMessages) actors.AddLosses(KeyWorld.LinkFrom(0), KeyWorld.LinkFrom(1));
        if (RepeatsMessages) actors.AddCopies(KeyWorld.LinkFrom(0), KeyWorld.LinkFrom(1));
        if (!LosesLease) return actors;
        actors.Add<FailureActor>(
            "the lease ends", () => world.HasLease, () => world.HasLease = false,
            new Limit("ended leases", stage.Faults));
        actors.Add<ConnectionActor>("the lease returns", () => !world.HasLease, () => world.HasLease = true);
        return actors;
    }

    /// <summary>The leader takes the job's next step as soon as the last one is answered.</summary>
    private static void DriveOn(KeyWorld world)
    {
        var isAnswered = world.Jobs.Datacenters.TrueForAll(dc => world.NextOn(dc.Link) is null);
        if (isAnswered && world.Jobs is { IsRunning: false, CanDrive: true }) Drive(world);
    }

    // The datacenter follows from the state, and is not always the same.
    private static void Drive(KeyWorld world) => world.Jobs.Drive(new Rng((ulong)world.Log.Op), mayEnd: true);
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>A simulated cluster that has formed by itself. From there on, Coyote orders its messages, syncs,
/// timers and requests.</summary>
/// <remarks>Timers and clients could go at any time, so most strategies would take them at once.
/// Therefore each sleeps first, for a number of turns that Coyote chooses.</remarks>
internal sealed class ClusterActors : ActorWorld
{
    private const int TurnsMax = 1000;

    // The longest turn of the timers, so that faults also strike while nothing happens.
    private static readonly Duration QuietMax = Duration.FromMilliseconds(500);

    private readonly Stage _stage;
    private readonly World _world;
    private readonly Strikes _strikes;
    private readonly WaitingEvents _waiting;

    // Until then, a request is still to come.
    private Instant _asksUntil;

    // From this turn on, timers may overtake waiting events, for this time in all.
    private (int From, Duration Left) _overtaking;

    public ClusterActors(DrawnProgram program, Stage stage)
    {
        _stage = stage;
        var plan = program.DrawPlan(stage);
        stage.Story?.Setup = [.. PlanWords.Describe(plan)];
        _world = SmallCluster.CreateWorld(plan, AllCheckers.Create(), program, stage);
        _world.Faults.Hits.AreEventsHeld = true;
        _world.RunUntil(Instant.Zero + SmallCluster.Formed - (WaitingEvents.Hop / 2));
        _asksUntil = Instant.Zero + plan.Operations.Max(operation => operation.At);

        var usual = program.IsAboutGossip ? Ordered.AlsoGossip : Ordered.Work;
        _strikes = new Strikes(program, stage, _world);
        _waiting =
            new WaitingEvents(_world, this, _strikes, stage.Happens(10) ? Ordered.AlsoHeartbeats : usual);
        ChooseOvertaking();
        Add<TimerActor>("time passes", () => stage.Turns >= _overtaking.From || !HasOtherEvents, PassTime);
        foreach (var (number, request) in program.Requests.Index()) AddClient(number, request);
    }

    public override Instant Now => _world.Now;

    public override bool IsDone => Now - Instant.Zero > FaultsMax || _stage.Turns >= TurnsMax
        || (Now > BusyUntil && _world.Clients.OpenCount == 0 && _world.Processes.RunningCount == 0
            && _waiting.IsEmpty);

    /// <summary>A job that still waits then gets its end in the healed world. A total must outlast a move.
    /// </summary>
    private Duration FaultsMax =>
        Duration.FromSeconds(_world.Plan.Options.Workload.HasLoadMachines ? 45 : 15);

    private Instant BusyUntil => Instant.Later(_asksUntil, _strikes.Until);

    private bool HasOtherEvents =>
        Sources.Any(source => source.Actor != typeof(TimerActor) && source.IsReady);

    public override void AfterTurn() => _waiting.RunHop();

    public override void Finish()
    {
        _stage.Aim?.EndSchedule(_strikes.Left);
        _waiting.Release();
        if (BusyUntil > Now) _world.RunUntil(BusyUntil);
        _world.Faults.HealEarly();
        // What the faults have left behind shows in these answers.
        foreach (var job in Enumerable.Range(0, _world.Plan.Operations.Count))
        {
            Ask(Request.Repeat, Now, client: 0, job);
            Ask(Request.Repeat, Now, client: 1, job);
            Ask(Request.Look, Now, client: 0, job);
        }

        _world.Run();
        _stage.Meet(_world.Coverage);
    }

    public override void AddTo(ref Fingerprint fingerprint) => fingerprint.Add(_world.Scheduler.Hash);

    /// <summary>The turn at which something wakes: soon, or at any time of a usual run.</summary>
    private int Sleep() =>
        _stage.Turns + _stage.Below(_stage.Pick([16, _stage.UsualTurns, _stage.UsualTurns]));

    private Duration Length(IReadOnlyList<int> milliseconds) =>
        Duration.FromMilliseconds(_stage.Pick(milliseconds));

    private void ChooseOvertaking() => _overtaking = (Sleep(), Length([20, 300, 300, 1200, 1200, 4000]));

    private void PassTime()
    {
        var (began, overtakes) = (Now, HasOtherEvents);
        _waiting.RunToNews(Now + (overtakes ? Duration.Shorter(_overtaking.Left, QuietMax) : QuietMax));
        if (!overtakes) return;
        _overtaking.Left -= Now - began + WaitingEvents.Hop;
        if (_overtaking.Left <= Duration.Zero) ChooseOvertaking();
    }

    private void AddClient(int number, Request request)
    {
        var (wakesAt, name) = (Sleep(), $"request {number + 1}: a client {request.Name}");
        // A job that is always cancelled would show little else.
        if (request == Request.Cancel && _stage.Happens(75)) return;
        var times = request == Request.Cancel ? 1 : _world.Plan.Operations.Count;
        Add<ClientActor>(name, () => _stage.Turns >= wakesAt, AskSoon, new Limit(name, times));

        void AskSoon()
        {
            // A late one can find its key expired.
            var at = Now + Length([0, 0, 0, 0, 500, 2000, 5000]);
            Ask(request, at, _stage.Below(2), _stage.Below(_world.Plan.Operations.Count));
            wakesAt = _stage.Turns + _stage.Below(_stage.UsualTurns / times);
        }
    }

    private void Ask(Request request, Instant at, int client, int job)
    {
        var submit = (PlannedOperation.Submit)_world.Plan.Operations[job];
        at = Instant.Later(at, Instant.Zero + submit.At);
        var operation = request.Of(at - Instant.Zero, client, job);
        // Without a key, that would be another job.
        if (operation is PlannedOperation.Repeat && submit.Key is null) return;
        _world.Clients.Inject(operation);
        _asksUntil = Instant.Later(_asksUntil, at);
    }
}

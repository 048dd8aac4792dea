using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Sim.Search.Coyote.Nodes;

/// <summary>A simulated cluster that has formed by itself. From there on, Coyote orders its messages, syncs,
/// timers, requests and faults.</summary>
/// <remarks>Timers, clients and failures could go at any time, so most strategies would take them at once.
/// Therefore each sleeps first, for a number of turns that Coyote chooses.</remarks>
internal sealed class ClusterActors : ActorWorld
{
    private const int TurnsMax = 1000;

    // The longest turn of the timers, so that faults also strike while nothing happens.
    private static readonly Duration QuietMax = Duration.FromMilliseconds(500);

    // A job that still waits then gets its end in the healed world.
    private static readonly Duration FaultsMax = Duration.FromSeconds(20);

    private readonly ClusterProgram _program;
    private readonly Stage _stage;
    private readonly World _world;
    private readonly WaitingEvents _waiting;

    // Until then, a request or the end of a fault is still to come.
    private Instant _busyUntil;

    // From this turn on, timers may overtake waiting events, for this time in all.
    private (int From, Duration Left) _overtaking;

    public ClusterActors(ClusterProgram program, Stage stage)
    {
        (_program, _stage) = (program, stage);
        _world = program.CreateWorld(program.PlanOf(stage.Seed), AllCheckers.Create(), stage);
        _world.Faults.Hits.AreEventsHeld = true;
        _busyUntil = Instant.Zero + ClusterProgram.Formed;
        _world.RunUntil(_busyUntil - (WaitingEvents.Hop / 2));
        var usual = program.Orders;
        _waiting = new WaitingEvents(_world, this, stage.Pick([usual, usual, usual, Ordered.AlsoHeartbeats]));
        ChooseOvertaking();
        Add<TimerActor>("time passes", () => stage.Turns >= _overtaking.From || !HasOtherEvents, PassTime);
        AddFailures();
        foreach (var (number, request) in program.Requests.Index()) AddClient(number, request);
    }

    public override Instant Now => _world.Now;

    public override bool IsDone => Now - Instant.Zero > FaultsMax || _stage.Turns >= TurnsMax
        || (Now > _busyUntil && _world.Clients.OpenCount == 0 && _world.Processes.RunningCount == 0
            && _waiting.IsEmpty);

    private bool HasOtherEvents =>
        Sources.Any(source => source.Actor != typeof(TimerActor) && source.IsReady);

    public override void AfterTurn() => _waiting.RunHop();

    public override void Finish()
    {
        _waiting.Release();
        if (_busyUntil > Now) _world.RunUntil(_busyUntil);
        _world.Faults.HealEarly();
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

    private void AddFailures()
    {
        var (count, wakesAt) = (_stage.Pick([0, 1, 1, 2, 2, 3, 4, 5]), Sleep());
        Add<FailureActor>("a fault strikes", () => count > 0 && _stage.Turns >= wakesAt, () =>
        {
            if (Strike()) count--;
            wakesAt = Sleep() + 1;
        });
    }

    /// <summary>False if no fault can strike now.</summary>
    private bool Strike()
    {
        var possible = (
            from arrival in _waiting.Messages.DefaultIfEmpty(_waiting.Last)
            where arrival is not null
            from fault in _program.Faults
            let outages = fault.Outages ?? _program.Outages
            let at = new Moment(_world, arrival, _waiting.Drop, () => Length(outages))
            where fault.Victim?.Invoke(at) is not { } victim
                || (victim.IsRunning && _program.Victims.Contains(victim.Place.Role))
            select (fault, at)).ToList();
        if (possible.Count == 0) return false;
        var (chosen, moment) = _stage.Pick(possible);
        _stage.Story?.AddFault(Now, $"{chosen.Name}, at {moment}");
        chosen.Strike(moment);
        _busyUntil = Instant.Later(_busyUntil, moment.Until);
        return true;
    }

    private void AddClient(int number, Request request)
    {
        var (wakesAt, name) = (Sleep(), $"request {number + 1}: a client {request.Name}");
        // A job that is always cancelled would show little else.
        if (request == Request.Cancel && _stage.Below(3) > 0) return;
        Add<ClientActor>(name, () => _stage.Turns >= wakesAt, Ask, new Limit(name, 1));

        void Ask()
        {
            // A late one can find its key expired.
            var at = Now + Length(_program.HasShortKeys ? [0, 2000, 5000] : [0, 0, 0, 0, 500, 5000]);
            var (client, job) = (_stage.Pick([0, 1]), _stage.Pick([.. Enumerable.Range(0, _program.Jobs)]));
            _world.Clients.Inject(request.Of(at - Instant.Zero, client, job));
            _busyUntil = Instant.Later(_busyUntil, at);
        }
    }
}

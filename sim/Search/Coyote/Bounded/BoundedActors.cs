using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Coyote.Nodes;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Search.Coyote.Bounded;

/// <summary>A cluster with two actors. At each place, Coyote chooses between the usual order and a departure,
/// until the bound is reached.</summary>
/// <remarks>A place has several departures. Each further turn of the departing actor goes on to the next one,
/// and the other actor's turn takes it.</remarks>
internal sealed class BoundedActors : ActorWorld
{
    private const string EndsAsUsual = "ends-as-usual";

    // For a view change, a lease of the old primary, and a retry's backoff.
    private static readonly Duration EndsWithin = Duration.FromSeconds(20);

    private static readonly Duration LookInterval = Duration.FromMilliseconds(50);

    private readonly BoundedProgram _program;
    private readonly Stage _stage;
    private readonly World _world;
    private readonly Rounds _rounds;
    private List<Departure> _possible = [];
    private Departure? _usualFault;
    private Instant _lastPlace = Instant.Never;
    private Instant _faultsEnd;
    private int _chosen = -1;
    private int _left;
    private int _places;
    private bool _isDone;

    public BoundedActors(BoundedProgram program, Stage stage)
    {
        (_program, _stage, _left, _usualFault) = (program, stage, stage.Faults, program.UsualFault);
        var rules = AllCheckers.Create().Where(IsWorthItsTime);
        _world = SmallCluster.CreateWorld(program.CreatePlan(stage.Seed), rules, program, stage);
        _faultsEnd = Instant.Zero + SmallCluster.Formed;
        _world.RunUntil(_faultsEnd - (WaitingEvents.Hop / 2));
        _rounds = new Rounds(
            _world, program.IsAboutGossip ? IsNews : kind => !RoutineMessages.Has(kind));
        Add<UsualOrderActor>("the usual order", () => true, GoOn);
        Add<FailureActor>("a departure", () => _possible.Count > 0, ChooseNext);
        GoToNextChoice();
    }

    public override Instant Now => _world.Now;

    public override bool IsDone => _isDone;

    public override bool TellsSteps => true;

    public override string Bounds =>
        $"departures: {_stage.Faults}, within {_program.Lasts} of {_program.Begins.Name} or of a fault";

    public override void AfterTurn()
    {
    }

    public override void Finish()
    {
        _rounds.Release();
        var limit = _faultsEnd + EndsWithin;
        _world.RunUntil(Instant.Later(Now, _faultsEnd));
        while (Now < limit && !Jobs.Any(job => job.IsEnded)) _world.RunUntil(Now + LookInterval);
        if (_program.Bug is null) CheckEnd();
        if (_program.IsRepeated) _world.Clients.Inject(Request.Repeat.Of(Now - Instant.Zero, 1, 0));
        _world.Faults.HealEarly();
        _world.Run();
        _stage.Meet(_world.Coverage);
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        _rounds.AddTo(ref fingerprint);
        fingerprint.Add($"{_left} {_chosen} {_isDone}");
    }

    /// <summary>Each job as the gate knows it that has applied the most.</summary>
    private IEnumerable<LedgerJob> Jobs => _world.Hosts.Select(host => host.Node).OfType<GateNode>()
        .SelectMany(gate => gate.Ledger.All).OrderByDescending(job => job.ChangedOp)
        .DistinctBy(job => job.Id);

    private Place Here => new(_world, _rounds, _rounds.Next!);

    private static bool IsNews(Type kind) => kind == typeof(Message.ResourcesGossiped)
        || kind == typeof(Message.ManagerHeartbeat) || kind == typeof(Message.DebitsTold);

    /// <summary>Some rules wait for seconds after the job's end, or judge bytes that no order changes.
    /// </summary>
    private static bool IsWorthItsTime(Checker rule) =>
        rule is not (HealedAgreement or MessagesWhole or SnapshotsWhole or DirectoryWhole or TrueSeries);

    private void ChooseNext()
    {
        if (++_chosen == _possible.Count - 1) GoOn();
    }

    private void GoOn()
    {
        if (_chosen >= 0)
        {
            _left--;
            Take(_possible[_chosen]);
        }
        else if (_possible.Count > 0)
        {
            _rounds.FireNext();
        }

        GoToNextChoice();
    }

    private void Take(Departure departure)
    {
        _stage.Story?.AddFault(Now, $"{Here}: {departure.Name}");
        _faultsEnd = Instant.Later(_faultsEnd, departure.Take(Here));
        _lastPlace = Instant.Later(_lastPlace, _faultsEnd + _program.Lasts);
    }

    /// <summary>Without departures left, the turns end at the next rest. Orders that have changed nothing
    /// meet there.</summary>
    private void GoToNextChoice()
    {
        (_chosen, _possible) = (-1, []);
        while (_possible.Count == 0 && !_isDone)
        {
            if (_rounds.Next is not null) PassPlace();
            else BeginRound();
        }
    }

    private void PassPlace()
    {
        var here = Here;
        if (_lastPlace == Instant.Never && _program.Begins.IsAt(here))
            (_lastPlace, _faultsEnd) = (Now + _program.Lasts, Now);
        var hasBegun = _lastPlace != Instant.Never;
        if (hasBegun && _usualFault is { } fault && fault.Fits(here))
        {
            _usualFault = null;
            Take(fault);
            return;
        }

        if (hasBegun && _left > 0 && _places++ >= _stage.SkippedPlaces)
            _possible = [.. Departure.OfOrder.Concat(_program.Departures).Where(one => one.Fits(here))];
        if (_possible.Count == 0) _rounds.FireNext();
    }

    private void BeginRound()
    {
        if (_lastPlace == Instant.Never && Now > _faultsEnd + EndsWithin)
            throw new CheckFailedException(EndsAsUsual, $"at {Now}: {_program.Begins.Name} has not come");
        var isSpent = _left == 0 && _usualFault is null && _lastPlace != Instant.Never;
        _isDone = _rounds.IsAtRest && (isSpent || Now > _lastPlace);
        if (!_isDone) _rounds.Begin();
    }

    /// <summary>The cluster can bear all these faults, so users get what they get without them.</summary>
    private void CheckEnd()
    {
        var ends = Jobs.Select(job => job.State).ToList();
        var started = _world.Processes.StartedCount;
        if (ends is [var end] && end == _program.Ends && started == _program.Workloads) return;
        var states = ends.Select(end => $"{end}").DefaultIfEmpty("not accepted");
        throw new CheckFailedException(
            EndsAsUsual,
            $"at {Now}: the job is {string.Join(" and ", states)}, with {started} workloads; in the usual "
            + $"order it is {_program.Ends}, with {_program.Workloads}");
    }
}

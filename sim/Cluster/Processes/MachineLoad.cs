using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Load.Previews;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Steps;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Sim.Cluster.Targets;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>Runs the real <see cref="LoadMachine"/> for an http workload, with the order and the files that
/// its worker has. Its requests go to a simulated target, without sockets.</summary>
/// <remarks>Answers have no bodies, so checks and extracts are left out. The profile load has them.</remarks>
internal sealed class MachineLoad
{
    // Users without a pause would otherwise send thousands of requests.
    private static readonly Duration ReadAfter = Duration.FromMilliseconds(50);

    private static readonly TargetResponses Uncounted = new([(1000, 1)], [], 0, Duration.Zero, 0);

    private readonly World _world;
    private readonly SimProcess _process;
    private readonly SharedLoad _load;
    private readonly LoadMachine _machine;
    private readonly Outbox<LoadEffect> _effects = new();
    private readonly RequestTiming _timing = new();
    private readonly List<UnderWay> _underWay = [];
    private readonly HashSet<string> _uniqueNames;
    private Instant _heldAt = Instant.Never;
    private bool _isOver;

    public MachineLoad(World world, SimProcess process)
    {
        (_world, _process) = (world, process);
        var (attempt, workflow) = (process.Attempt, process.Workflow);
        var order = HttpLoadConfig.Of(
            workflow, attempt.Workflow, attempt.Slot.Slot, attempt.Slot.Epoch, attempt.Attempt,
            Rng.Draw(world.Plan.Seed, "entropy", $"{attempt}"));
        var scenario = order.ToScenario();
        _load = new SharedLoad(order.ToLoad(AssumedResponses.In(scenario)), RowsOf);
        _machine = new LoadMachine(_load, loop: 0, loops: 1, new ResponseParts(), _effects);
        _uniqueNames = [.. UniqueNamesOf(scenario)];
        _machine.Begin(world.Now, process.Host.Clock.WallAt(world.Now));
    }

    /// <summary>When it needs its next turn; never once it is over.</summary>
    public Instant NextTurn => _isOver ? Instant.Never
        : _underWay.Select(request => request.ReadAt).Append(_machine.NextDeadline).Append(_heldAt).Min();

    /// <summary>The counters, UUIDs and unique rows of the runs that have sent a request.</summary>
    public HashSet<(string Name, string Value)> UniqueValues { get; } = [];

    /// <summary>When each request of the first step left, and from which of this machine's users.</summary>
    public List<(Instant At, int User)> Runs { get; } = [];

    /// <summary>Takes the responses that are due, and sends the requests that are due.</summary>
    /// <returns>Whether the load has ended by itself.</returns>
    public bool Turn()
    {
        (var now, _heldAt) = (_world.Now, Instant.Never);
        do
        {
            while (_underWay.Find(request => request.ReadAt <= now) is { } request) Read(request);
            _machine.Tick(now, _process.Host.Clock.WallAt(now));
            foreach (var effect in _effects)
                if (effect.Action != LoadAction.Show) Send(effect.User);
            _effects.Clear();
            _isOver = _machine.IsOver && _underWay.Count == 0;
        }
        while (NextTurn <= now);

        if (_isOver) _machine.End(now);
        return _isOver;
    }

    /// <summary>It then needs a turn.</summary>
    public void Hold(bool isHeld)
    {
        _machine.Hold(isHeld, _world.Now);
        _heldAt = _world.Now;
    }

    /// <summary>The responses under way still count, so the numbers equal those of the target.</summary>
    public void Stop()
    {
        if (_isOver) return;
        _machine.Stop(_world.Now);
        while (_underWay is [var request, ..]) Read(request);
        _machine.End(_world.Now);
        _isOver = true;
    }

    public (AttemptStats Stats, LatencyDigest Recent) Measure()
    {
        var numbers = _machine.Numbers(_world.Now);
        return (_load.Sum([numbers]), LatencyDigest.Of(numbers.Meter.Recent));
    }

    // A user keeps the values of its setup in every attempt.
    private static IEnumerable<string> UniqueNamesOf(ScenarioSpec scenario) => scenario.Variables
        .Where(one => one.Source is VariableSource.Counter or VariableSource.Uuid).Select(one => one.Name)
        .Concat(scenario.Data.Where(one => one.Pick == RowPick.Unique).Select(one => $"{one.Name}.id"))
        .Where(name => !scenario.IsPerUser(name));

    private TypedValue[][] RowsOf(ProgramTable table)
    {
        var file = _process.Workflow.Files.Single(one => one.Name == table.Data.File);
        return DataTable.Read(file.Name, _process.Host.Files.ContentOf(file.Id)!).RowsFor(table);
    }

    private void Send(LoadUser user)
    {
        var (now, program) = (_world.Now, _load.Program);
        var isSetup = user.Step < program.SetupCount;
        if (user.Step == program.SetupCount) Runs.Add((now, user.Number));
        if (!isSetup)
            UniqueValues.UnionWith(program.Named(user.Values).Where(one => _uniqueNames.Contains(one.Name)));
        // The totals of a result have no setups and no warm-up, so the target does not count them either.
        var responses = isSetup || now < _process.StartedAt + _load.Config.WarmUp
            ? Uncounted
            : _world.Targets.Serve(_process, 1, program.Scenario.Steps[user.Step].Request.Timeout, now);
        var microseconds = responses.Succeeded.Concat(responses.Refused).Sum(one => one.Microseconds);
        var latency = responses.TimedOut > 0 ? responses.Timeout : Duration.FromMicroseconds(microseconds);
        _underWay.Add(new UnderWay(user, responses, latency, now + Duration.Longer(latency, ReadAfter)));
    }

    private void Read(UnderWay request)
    {
        _underWay.Remove(request);
        var (user, responses, latency, _) = request;
        var status = responses.Refused.Count > 0 ? 503 : 200;
        if (responses.Unanswered > 0) user.OnFailed(RequestErrors.NoAnswer, _timing, _world.Now);
        else if (responses.TimedOut > 0) user.OnTimedOut(latency, _timing, _world.Now);
        else
            user.OnResponse(
                new Response(status, 0, latency, _world.Now),
                new ResponseView(status, default, default, latency),
                default, _timing);
    }

    private sealed record UnderWay(
        LoadUser User, TargetResponses Responses, Duration Latency, Instant ReadAt);
}

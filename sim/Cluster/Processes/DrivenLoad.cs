using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Load;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Load.Previews;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Sim.Cluster.Targets;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>Runs the real <see cref="LoadMachine"/> for an http workflow. Its requests go to a simulated
/// target, without sockets.</summary>
/// <remarks>Answers have no bodies, so checks and extracts are left out. The profile load has them.</remarks>
internal abstract class DrivenLoad
{
    // Users without a pause would otherwise send thousands of requests.
    private static readonly Duration ReadAfter = Duration.FromMilliseconds(50);

    private readonly LoadMachine _machine;
    private readonly Outbox<LoadEffect> _effects = new();
    private readonly RequestTiming _timing = new();
    private readonly List<UnderWay> _underWay = [];
    private Instant _heldAt = Instant.Never;
    private bool _isOver;

    protected DrivenLoad(
        AttemptKey attempt, WorkflowSpec workflow, ulong seed,
        Func<ProgramTable, IReadOnlyList<TypedValue[]>> readRows)
    {
        var order = HttpLoadConfig.Of(
            workflow, attempt.Workflow, attempt.Slot.Slot, attempt.Slot.Epoch, attempt.Attempt,
            Rng.Draw(seed, "entropy", $"{attempt}"));
        Scenario = order.ToScenario();
        Load = new SharedLoad(order.ToLoad(AssumedResponses.In(Scenario)), readRows);
        _machine = new LoadMachine(Load, loop: 0, loops: 1, new ResponseParts(), _effects);
    }

    /// <summary>When it needs its next turn; never once it is over.</summary>
    public Instant NextTurn
    {
        get
        {
            if (_isOver) return Instant.Never;
            // LINQ took a fifth of a simulated day here.
            var next = Instant.Sooner(_machine.NextDeadline, _heldAt);
            foreach (var request in _underWay) next = Instant.Sooner(next, request.ReadAt);
            return next;
        }
    }

    protected ScenarioSpec Scenario { get; }

    protected SharedLoad Load { get; }

    protected abstract Instant Now { get; }

    protected abstract WallTime Wall { get; }

    public void Begin() => _machine.Begin(Now, Wall);

    /// <summary>Takes the responses that are due, and sends the requests that are due.</summary>
    /// <returns>Whether the load has ended by itself.</returns>
    public bool Turn()
    {
        (var now, _heldAt) = (Now, Instant.Never);
        do
        {
            while (_underWay.Find(request => request.ReadAt <= now) is { } request) Read(request);
            _machine.Tick(now, Wall);
            foreach (var effect in _effects)
                if (effect.Action != LoadAction.Show) Send(effect.Requester);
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
        _machine.Hold(isHeld, Now);
        _heldAt = Now;
    }

    /// <summary>The responses under way still count, so the numbers equal those of the target.</summary>
    public void Stop()
    {
        if (_isOver) return;
        _machine.Stop(Now);
        while (_underWay is [var request, ..]) Read(request);
        _machine.End(Now);
        _isOver = true;
    }

    public AttemptStats Measure() => Load.Sum([_machine.Numbers(Now)]);

    /// <summary>What the target does with the user's request, which leaves now.</summary>
    protected abstract TargetResponses Serve(IRequester user);

    private void Send(IRequester user)
    {
        var responses = Serve(user);
        var microseconds = responses.Succeeded.Concat(responses.Refused).Sum(one => one.Microseconds);
        var latency = responses.TimedOut > 0 ? responses.Timeout : Duration.FromMicroseconds(microseconds);
        _underWay.Add(new UnderWay(user, responses, latency, Now + Duration.Longer(latency, ReadAfter)));
    }

    private void Read(UnderWay request)
    {
        _underWay.Remove(request);
        var (user, responses, latency, _) = request;
        var status = responses.Refused.Count > 0 ? 503 : 200;
        if (responses.Unanswered > 0) user.OnFailed(RequestErrors.NoAnswer, _timing, Now);
        else if (responses.TimedOut > 0) user.OnTimedOut(latency, _timing, Now);
        else
            user.OnResponse(
                new Response(status, 0, latency, Now),
                new ResponseView(status, default, default, latency),
                default, _timing);
    }

    private sealed record UnderWay(
        IRequester User, TargetResponses Responses, Duration Latency, Instant ReadAt);
}

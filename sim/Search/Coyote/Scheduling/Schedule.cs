using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Records;
using Microsoft.Coyote.Actors;
using Microsoft.Coyote.Runtime;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>One run of a program. Each source that is ready has an actor with a <see cref="Turn"/>, and each
/// choice of Coyote's scheduler is one event.</summary>
/// <param name="search">Null if Coyote only samples.</param>
internal sealed class Schedule(IActorRuntime runtime, Stage stage, DepthFirst? search)
{
    private readonly OrderedDictionary<Source, ActorId> _actors = [];
    private readonly HashSet<Source> _withTurn = [];
    private Fingerprint _path;
    private Fingerprint _order;
    private int _dismissed;

    // Coyote interrupts the threads of a run that it ends. One of them can miss that.
    private volatile bool _isAbandoned;

    public ActorWorld World { get; private set; } = null!;

    public Stage Stage => stage;

    /// <summary>Whether the world was finished, or was left in a known state.</summary>
    public bool IsOver { get; private set; }

    /// <summary>The state after the last turn; 0 unless the world was finished.</summary>
    public ulong LastState { get; private set; }

    /// <summary>Identifies the order of its events, without the timers.</summary>
    public ulong Order => _order.Value;

    /// <summary>A broken rule that is no monitor.</summary>
    public RunFailure? Failure { get; private set; }

    private string Time => StepWords.FormatTime(World.Now);

    public void Start(TestProgram program)
    {
        runtime.OnFailure += _ => Abandon();
        InOneStep(() =>
        {
            World = program.Create(stage);
            World.AfterTurn();
            GoOn();
        });
    }

    /// <summary>Returns whether the actor gets more turns.</summary>
    public bool Take(Source source)
    {
        if (_isAbandoned) return false;
        InOneStep(() =>
        {
            _withTurn.Remove(source);
            _path.Add(source.Name);
            if (IsOver) Dismiss(source);
            else Play(source);
        });
        return _actors.ContainsKey(source);
    }

    public void Abandon() => _isAbandoned = true;

    private void Play(Source source)
    {
        // Another event can have taken away what it was to do.
        if (source.IsReady)
        {
            if (!World.TellsSteps) stage.Story?.AddStep(StepOf(source));
            if (source.Actor != typeof(TimerActor)) _order.Add(source.Name);
            stage.Rules.Watcher?.NextCause = Cause.None;
            stage.Turns++;
            source.Happen();
            World.AfterTurn();
        }

        GoOn();
        if (IsOver) Dismiss(source);
    }

    private void GoOn()
    {
        EndIfKnown(State);
        var ready = World.IsDone ? [] : World.Sources.Where(source => source.IsReady).ToList();
        ready.ForEach(GiveTurn);
        if (ready.Count > 0) return;
        stage.Story?.AddStep($"{Time} the faults end, and the rest happens in a fair order");
        LastState = State();
        World.Finish();
        IsOver = true;
    }

    /// <summary>The actors leave one by one, so that their end is no new choice. Then Coyote looks for hot
    /// monitors.</summary>
    private void Dismiss(Source source)
    {
        _actors.Remove(source);
        var dismissed = (ulong)++_dismissed;
        if (_withTurn.Count > 0) EndIfKnown(() => LastState + dismissed);
        else if (_actors.Count > 0) GiveTurn(_actors.GetAt(0).Key);
    }

    private void GiveTurn(Source source)
    {
        if (!_withTurn.Add(source)) return;
        if (_actors.TryGetValue(source, out var actor)) runtime.SendEvent(actor, new Turn(this, source));
        else _actors.Add(source, runtime.CreateActor(source.Actor, source.Name, new Turn(this, source)));
    }

    private void EndIfKnown(Func<ulong> state)
    {
        // The last turn also dismisses its actor, so one path can have two states.
        if (search is null || search.Enter(_path.Value + (ulong)_dismissed, state())) return;
        (IsOver, _isAbandoned) = (true, true);
        DepthFirst.EndSchedule();
    }

    private ulong State()
    {
        var state = default(Fingerprint);
        World.AddTo(ref state);
        foreach (var limit in World.Limits) state.Add((long)limit.Left);
        state.Add(stage.Rules.Promises!.Fingerprint);
        return state.Value;
    }

    private string StepOf(Source source) =>
        $"{Time} {source.Name}{(source.Next?.Invoke() is { } next ? $": {next}" : "")}";

    /// <summary>Coyote would choose again at each event that is sent to an actor.</summary>
    private void InOneStep(Action act)
    {
        SchedulingPoint.Suppress();
        try
        {
            act();
        }
        // A machine must not throw, whatever happens. A monitor that fails has already ended the run.
        catch (Exception e) when (!_isAbandoned && e is not (IOException or ThreadInterruptedException))
        {
            Failure = RunFailure.Of(e);
            runtime.Assert(false, "{0}", Failure.Message);
        }

        SchedulingPoint.Resume();
    }
}

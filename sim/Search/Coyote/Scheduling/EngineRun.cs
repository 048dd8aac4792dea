using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Search.Monitors;
using Hyperscale.Det.Sim.Search.Records;
using Hyperscale.Det.Sim.Search.Runs;
using Microsoft.Coyote;
using Microsoft.Coyote.Actors;
using Microsoft.Coyote.Logging;
using Microsoft.Coyote.SystematicTesting;

namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>Gives a batch to Coyote's <see cref="TestingEngine"/>, and reads its report.</summary>
internal sealed class EngineRun(Batch batch)
{
    /// <summary>The rule of a run that Coyote has ended before its time.</summary>
    public const string Unfinished = "unfinished";

    public const int FirstGuessOfTurns = 60;

    /// <summary>A busy machine is no deadlock.</summary>
    public const uint DeadlockTimeoutMs = 600_000;

    private readonly Explored _explored = new();
    private readonly DepthFirst? _search = batch.IsComplete ? new() : null;
    private readonly Configuration _configuration = batch.Configuration
        .WithRandomGeneratorSeed(batch.Seed)
        .WithTelemetryEnabled(false)
        .WithTraceAnalysisEnabled(false)
        .WithPartiallyControlledConcurrencyAllowed(false)
        .WithPartiallyControlledDataNondeterminismAllowed(false)
        .WithSystematicFuzzingFallbackEnabled(false);

    private Schedule _schedule = null!;
    private long _turns;

    /// <inheritdoc cref="Stage.Story"/>
    public FailureStory? Story { get; init; }

    /// <summary>Gets what the machines do; null if nobody reads it.</summary>
    public StepWatcher? Watcher { get; init; }

    /// <inheritdoc cref="Stage.Aim"/>
    public FaultAim? Aim { get; init; }

    public Explored Run()
    {
        using var engine = TestingEngine.Create(_configuration, Begin);
        // The engine has just taken the timeout of a trace.
        _configuration.WithDeadlockTimeout(DeadlockTimeoutMs);
        var unfinished = 0;
        engine.RegisterEndIterationCallBack(_ =>
        {
            _schedule.Abandon();
            // Coyote notices the end of a depth-first search only when it has begun one more schedule.
            if (_search is not null && _schedule is { IsOver: false, Stage.Turns: 0, Failure: null }) return;
            _explored.Add(_schedule);
            _turns += _schedule.Stage.Turns;
            if (!_schedule.IsOver) unfinished++;
            // Coyote would keep the text of every schedule.
            engine.TestReport.CoverageInfo.ExploredPaths.Clear();
        });
        using var nowhere = new TextWriterLogger(TextWriter.Null, VerbosityLevel.None);
        engine.SetLogger(nowhere);
        engine.Run();
        _explored.Conclude(engine.TestReport, _search?.States ?? 0);
        if (engine.TestReport.BugReports.FirstOrDefault() is { } bug)
        {
            var saved = new SavedSchedule(batch.Program, batch.Seed, batch.Faults, engine.ReproducibleTrace)
                .With(_schedule.Stage.Overruled);
            _explored.Fail(_schedule.Failure ?? FailureOf(bug), saved);
        }

        if (engine.TestReport.UncontrolledInvocations.FirstOrDefault() is { } call)
            _explored.Fail(RunFailure.Of(Uncontrolled.Of(call)));
        if (unfinished > 0)
            _explored.Fail(
                new(Unfinished, $"{Unfinished}: Coyote has ended {unfinished} schedules early", ""));
        return _explored;
    }

    /// <summary>A monitor's report begins with its name.</summary>
    public static RunFailure FailureOf(string report)
    {
        var text = report.Replace($"{typeof(Promise).Namespace}.", "", StringComparison.Ordinal);
        var rule = text.Split(' ', ':')[0];
        if (Type.GetType($"{typeof(Promise).Namespace}.{rule}") is null)
            return new RunFailure("coyote", $"coyote: {text.Split(" As a workaround")[0]}", text);
        return new RunFailure(rule, $"{rule}:{text[rule.Length..].TrimStart(':')}", text);
    }

    private void Begin(IActorRuntime runtime)
    {
        var usualTurns = _explored.Schedules == 0 ? FirstGuessOfTurns : (int)(_turns / _explored.Schedules);
        var stage = batch.CreateStage(runtime, usualTurns, Story, Watcher, Aim);
        _schedule = new Schedule(runtime, stage, _search);
        _schedule.Start(batch.Program);
    }
}

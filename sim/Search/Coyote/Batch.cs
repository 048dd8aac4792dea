using Hyperscale.Det.Sim.Search.Small;
using Microsoft.Coyote;
using Microsoft.Coyote.Actors;
using Microsoft.Coyote.Logging;
using Microsoft.Coyote.SystematicTesting;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>Schedules of one kind of world that one engine of Coyote runs. Its strategy learns from each
/// how long the next may be.</summary>
/// <param name="Seed">Of the strategy, and of the first world. Each schedule takes the next one, except in a
/// depth-first search.</param>
/// <param name="Faults">The most faults of a schedule.</param>
internal sealed record Batch(SmallProfile Worlds, Strategy Strategy, uint Seed, int Schedules, int Faults)
{
    /// <summary>Stops at the first schedule that breaks a rule.</summary>
    public Explored Run()
    {
        var explored = new Explored();
        using var engine = TestingEngine.Create(Settings(), (IActorRuntime runtime) =>
        {
            var isComplete = Strategy == Strategy.DepthFirst;
            if (isComplete && CoyoteMoves.IsExhausted(runtime)) return;
            var seed = Seed + (isComplete ? 0 : (ulong)explored.Schedules);
            Action<SmallRun, IActorRuntime, int> choose =
                isComplete ? CoyoteMoves.Enumerate : CoyoteMoves.Schedule;
            var result = new SmallRun(Worlds, seed).Run(run => choose(run, runtime, Faults));
            explored.Add(new SmallPlan(Worlds, seed, result.Moves), result);
            runtime.Assert(result.Failure is null, "a rule is broken");
        });
        using var nowhere = new TextWriterLogger(TextWriter.Null, VerbosityLevel.None);
        engine.SetLogger(nowhere);
        engine.Run();
        var report = engine.TestReport;
        if (report.BugReports.Concat(report.InternalErrors)
            .Concat(report.UncontrolledInvocations.Select(call => $"Coyote does not control {call}"))
            .FirstOrDefault() is { } fault)
            explored.Fail(fault);
        return explored;
    }

    private Configuration Settings() => Strategy.Apply(Configuration.Create(), (uint)Math.Max(1, Faults))
        .WithTestingIterations((uint)Schedules)
        .WithRandomGeneratorSeed(Seed)
        .WithTelemetryEnabled(false)
        // A busy machine is no deadlock.
        .WithDeadlockTimeout(60_000);
}

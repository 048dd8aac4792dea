using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>The report has the times of whole runs, and of steps with their redirects.</summary>
internal static class WholeTimes
{
    public static IEnumerable<string> Of(LoadOutcome outcome, Interpretation found, WorkflowScript workflow)
    {
        var runs = found.Runs.FindAll(run => run.User.Workflow == workflow);
        // Otherwise the log does not tell which runs count.
        if (!found.IsLossless || workflow is not { HasSteps: true, IsOnce: false }
            || workflow.Json["warmUp"] is not null || found.Unsteady.Count > 0
            || outcome.Generators.Any(life => life.IsStopped)) yield break;
        var traffic = outcome.Report.Workflows.Single(row => row.Workflow == workflow.Name).Stats.Traffic;
        foreach (var phase in PhaseNames.Spans)
        {
            List<Timed> all = phase == Phase.Run
                ? [.. runs.Where(r => r.Flow != Flow.Missing).Select(r => new Timed(r.User, r.Begin, r.End))]
                : found.Redirected.FindAll(step => step.User.Workflow == workflow);
            if (traffic?.Of(phase) is not { } told) continue;
            // The end of the load can cut off a step that the log does not show to be due.
            var cut = phase == Phase.Run ? runs.DistinctBy(run => run.User).Count() : 0;
            if (told.Count > all.Count || told.Count < all.Count - cut)
                yield return $"workflow '{workflow.Name}' has {told.Count} of {all.Count} times of {phase}";
            if (told.Count != all.Count || all.Count == 0) continue;
            var (least, most) = (all.Average(one => one.Least), all.Average(one => one.Most));
            if (told.Mean.Nanoseconds < least * 0.99 || told.Mean.Nanoseconds > most * 1.01)
                yield return $"workflow '{workflow.Name}': {phase} takes {told.Mean} on average, but the log "
                    + $"gives {new Duration((long)least)} to {new Duration((long)most)}";
        }
    }
}

/// <summary>Several requests of one user in a row.</summary>
internal sealed record Timed(UserLog User, Window Begin, Window End)
{
    public double Least => (End.From - Begin.To - Vague).Nanoseconds;

    public double Most =>
        End.To == Instant.Never ? double.PositiveInfinity : (End.To - Begin.From + Vague).Nanoseconds;

    private Duration Vague =>
        (Timing.Grain * 3) + User.Timing.Stalled(Begin.From - Timing.Grain, End.To + Timing.Grain);
}

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Results;

/// <summary>Where an attempt of an http workflow begins.</summary>
/// <param name="Place">Time since the start of the load; null if the load starts again.</param>
/// <param name="FirstRun">How many numbers of runs are used or skipped.</param>
/// <param name="Skipped">How many of them the attempt before may have used after its last report.</param>
/// <param name="Done">How many of its <c>iterations</c> earlier attempts have reported.</param>
[Encoded]
public sealed partial record ResumePoint(
    [Field(1, Max = JobLimits.NanosecondsMax)] Duration? Place,
    [Field(2, Presence.Optional, Max = JobLimits.CountMax)] long FirstRun,
    [Field(3, Presence.Optional, Max = JobLimits.CountMax)] long Skipped = 0,
    [Field(4, Presence.Optional, Max = JobLimits.CountMax)] long Done = 0)
{
    public static readonly ResumePoint Start = new(null, 0);

    /// <summary>What the worker of an attempt runs that begins here.</summary>
    public WorkflowSpec RestOf(WorkflowSpec workflow) => Place is null && FirstRun + Done == 0
        ? workflow
        : WorkflowRest.Of(workflow, Place ?? Duration.Zero) with
        {
            FirstRun = Math.Min(workflow.FirstRun + FirstRun, JobLimits.CountMax),
            Iterations = workflow.Iterations is { } all ? IterationsLeft(workflow, all) : null,
        };

    /// <summary>Where the next attempt begins, after one that began here. Null if the workflow has unique
    /// rows, and nobody knows which of them are left.</summary>
    /// <param name="loadMax">How long the attempt can have made load; null if that is unknown.</param>
    public ResumePoint? After(WorkflowSpec workflow, AttemptOutcome outcome, Duration? loadMax)
    {
        if (NumbersAfter(workflow, outcome, loadMax) is not { } next) return null;
        // No number is used twice, and load that goes on never steps back.
        Invariant.Holds(!workflow.HasUniqueValues || next.FirstRun >= FirstRun);
        Invariant.Holds(next.Place is null != workflow.Resumes);
        Invariant.Holds(!(next.Place < Place));
        Invariant.Holds(!(next.Place > workflow.Duration));
        return workflow is { Resumes: true, Iterations: { } all }
            ? next with { Done = Math.Min(Done + (outcome.Stats.Runs ?? 0), all) }
            : next;
    }

    /// <summary>How far a load with these numbers has come.</summary>
    /// <remarks>Reports do not say how far a warm-up is, so an unfinished one is repeated.</remarks>
    public static Duration Reached(WorkflowSpec order, AttemptStats stats) =>
        stats.Ran > Duration.Zero ? (order.WarmUp ?? Duration.Zero) + stats.Ran : Duration.Zero;

    /// <summary>The most that an attempt that began here has used after some time of load.</summary>
    /// <param name="stats">Its last report.</param>
    public IterationBound BoundOf(WorkflowSpec workflow, int index, AttemptStats stats, Duration time)
    {
        if (workflow is { HasUniqueValues: false, Iterations: null }) return new IterationBound(index, 0, 0);
        var rest = RestOf(workflow);
        var known = stats.Runs is { } runs ? (Reached(rest, stats), runs) : default;
        var most = IterationCeiling.After(rest, time, known);
        var iterations = workflow.Iterations is null ? 0 : Done + most;
        return new IterationBound(index, workflow.HasUniqueValues ? RunAfter(most) : 0, iterations);
    }

    // A worker takes its share of the number that it is given. So this one leaves it exactly its own rest.
    private long IterationsLeft(WorkflowSpec workflow, long all)
    {
        var here = (workflow.LoadPart?.Of(all) ?? all) - ((Int128)Done * workflow.Part.Count);
        return here <= 0 ? 0 : (workflow.LoadPart?.NumberOf((long)here - 1) + 1) ?? (long)here;
    }

    private ResumePoint? NumbersAfter(WorkflowSpec workflow, AttemptOutcome outcome, Duration? loadMax)
    {
        var (rest, stats) = (RestOf(workflow), outcome.Stats);
        var reached = Reached(rest, stats);
        Duration? place = workflow.Resumes
            ? Duration.Shorter(
                (Place ?? Duration.Zero) + Duration.FromMilliseconds(reached.Milliseconds), workflow.Duration)
            : null;
        if (!workflow.HasUniqueValues)
            return new ResumePoint(place, place is null ? 0 : RunAfter(stats.Runs ?? 0));
        if (outcome.IsUntouched || stats.IsLast) return new ResumePoint(place, RunAfter(stats.Runs ?? 0));
        if (workflow.UniqueRows is not null && (loadMax is null || !IterationCeiling.IsPaced(workflow)))
            return null;
        var known = stats.Runs is { } runs ? (reached, runs) : default;
        var ceiling = IterationCeiling.After(rest, loadMax ?? rest.Duration, known);
        return new ResumePoint(place, RunAfter(ceiling), ceiling - known.runs);
    }

    private long RunAfter(long runs) => Math.Min(FirstRun + runs, JobLimits.CountMax);
}

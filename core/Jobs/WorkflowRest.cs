using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs;

/// <summary>What is left of an http workflow from some place in its load on.</summary>
/// <remarks>The rest is an ordinary workflow, so a worker of any release can run it.</remarks>
public static class WorkflowRest
{
    // A workflow that was lost at its very end still needs an attempt that completes.
    private static readonly Duration Shortest = Duration.FromMilliseconds(1);

    /// <param name="place">Time since the start of the load; zero, or after the warm-up.</param>
    public static WorkflowSpec Of(WorkflowSpec workflow, Duration place)
    {
        place = Duration.Shorter(place, workflow.Duration - Shortest);
        if (place <= Duration.Zero) return workflow;
        var stages = workflow is { Ramp: { } ramp, Vus: { } vus } && ramp > place
            ? [new LoadStage(ramp, vus), new LoadStage(workflow.Duration - ramp, vus)]
            : workflow.Stages;
        return workflow with
        {
            Duration = workflow.Duration - place,
            Stages = After(stages, place),
            Ramp = null,
            WarmUp = null,
        };
    }

    private static List<LoadStage> After(IReadOnlyList<LoadStage> stages, Duration place)
    {
        var (level, passed) = (0L, 0);
        for (; passed < stages.Count && stages[passed].Duration <= place; passed++)
            (level, place) = (stages[passed].Level, place - stages[passed].Duration);
        if (passed == stages.Count) return [];
        var cut = stages[passed];
        level += (long)((Int128)(cut.Level - level) * place.Nanoseconds / cut.Duration.Nanoseconds);
        List<LoadStage> rest = [cut with { Duration = cut.Duration - place }, .. stages.Skip(passed + 1)];
        // A result without any named stage counts as one that has lost their numbers.
        var name = stages.Select(stage => stage.Name).FirstOrDefault(known => known is not null);
        var jump = new LoadStage(Duration.Zero, level) { Name = name };
        // Without room for the jump, the first stage rises from zero again, as it did at the start.
        return rest.Count < JobLimits.StagesMax ? [jump, .. rest] : rest;
    }
}

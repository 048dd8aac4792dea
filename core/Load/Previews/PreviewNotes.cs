using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Load.Previews;

/// <summary>Says what a previewed workflow would not send, and what the preview cannot know.</summary>
internal static class PreviewNotes
{
    public static IEnumerable<string> Of(PreviewRun run, Duration latency)
    {
        var (scenario, sum) = (run.Workflow.ToScenario(), AttemptStats.Sum(run.Stats));
        if (!run.IsWhole)
            yield return $"this is only the first {Duration.FromSeconds(run.Ran.Milliseconds / 1000)} of "
                + $"{run.Workflow.Duration}, because the load has too many iterations for a preview";
        if (run.Stride > 1)
            yield return $"the numbers come from a sample of 1 in {Scaled(1)}; "
                + "those of a rare step can be wrong";

        foreach (var kind in sum.ErrorKinds.Concat(sum.Apart.SelectMany(apart => apart.ErrorKinds)))
            yield return kind.IsAboutRows ? kind.Kind
                : kind.Kind == RequestErrors.AllBusy(run.Workflow.MaxVus ?? RatePlan.UsersMax)
                    ? $"{Scaled(kind.Count)} iterations are dropped, because no user is free; raise maxVus"
                    : new NoteCount(kind.Kind, Scaled(kind.Count)).Sentence;
        foreach (var note in run.IsWhole ? sum.Notes : [])
            yield return (note with { Count = Scaled(note.Count) }).Sentence;

        foreach (var note in run.IsWhole ? NeverRun(run, AssumedResponses.In(scenario).Steps) : [])
            yield return note;
        var assumed = scenario.Steps.Where(step => AssumedResponses.DependsOnResponses(scenario, step));
        if (assumed.Select(step => step.Name).ToList() is [_, ..] names)
            yield return $"the 'if' of {UnusedSteps.Named(names)} depends on the target; "
                + "it is assumed to hold";
        var looped = scenario.Steps
            .Where(step => step.Loops.Any(l => AssumedResponses.IsAssumed(scenario, l)));
        if (looped.Select(step => step.Name).ToList() is [_, ..] rounds)
            yield return $"the loop of {UnusedSteps.Named(rounds)} depends on the target; it gets one round";
        if (scenario.Steps.Where(IsTooSlow).Select(step => step.Name).ToList() is [_, ..] slow)
            yield return $"{UnusedSteps.Named(slow)} would fail a latency check and end the iteration; "
                + "it is assumed to pass";
        if (scenario.Steps.Where(HasAssets).Select(step => step.Name).ToList() is [_, ..] pages)
            yield return $"the assets of {UnusedSteps.Named(pages)} depend on the target; their requests and "
                + "their time are left out";

        var ofUser = scenario.Steps.Where(step => step.Conditions.Any(one => one.Names.Contains("vu")));
        if (run.Stride > 1 && ofUser.Select(step => step.Name).ToList() is [_, ..] chosen)
            yield return $"the 'if' of {UnusedSteps.Named(chosen)} names ${{vu}}, so a sample can be far off";

        bool IsTooSlow(StepSpec step) => step.Checks.Any(check =>
            check.Test is ResponseTest.Latency { IsSoft: false } test
            && latency <= test.Most == test.IsNegated);

        long Scaled(long count) => (long)Math.Round(count * run.Series.MeanWeight);
    }

    private static IEnumerable<string> NeverRun(PreviewRun run, IReadOnlyList<StepSpec> steps) =>
        steps.Index().Where(step => !run.Series.HasRequestsOf(step.Index))
            .GroupBy(step => WhyNot(run, steps, step.Index), step => step.Item.Name, StringComparer.Ordinal)
            .Select(same => UnusedSteps.Named([.. same])
                + $" {(run.Stride == 1 ? "would never run" : "never ran in the sample")}, "
                + $"because {same.Key}");

    private static string WhyNot(PreviewRun run, IReadOnlyList<StepSpec> steps, int index)
    {
        var wasReached = Enumerable.Range(index, steps.Count - index).Any(run.Series.HasRequestsOf)
            || run.Stats.Any(HasWholeRun);
        return steps[index] switch
        {
            { Branch: null } step when wasReached && step.Conditions.Any() => "its 'if' never holds",
            var step when wasReached && step.Conditions.Any() =>
                "its 'if' never holds or its list is never chosen",
            { Branch: not null } when wasReached => "its list is never chosen",
            _ when run.Stats.Any(stats => stats.ErrorKinds.Any(kind => kind.IsAboutRows)) =>
                "the rows end before it",
            _ => "the load ends before a user comes to it",
        };
    }

    private static bool HasAssets(StepSpec step) => step.Request.AssetHosts is not null;

    private static bool HasWholeRun(AttemptStats stats) =>
        stats.Runs > stats.Notes.Where(note => note.Text == NoteCount.CutRun).Sum(note => note.Count);
}

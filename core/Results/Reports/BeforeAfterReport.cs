namespace Hyperscale.Det.Results.Reports;

/// <summary>Adds a job's <c>before</c> and <c>after</c> steps to its report, apart from the load.</summary>
internal static class BeforeAfterReport
{
    public static JobReport AddTo(JobReport report, JobStatus status)
    {
        if (status is { Before: null, After: null }) return report;
        var apart = StepsOf(status).Select(one => one.Steps.Stats?.AsApart(one.Role) ?? AttemptStats.None);
        var totals = report.Totals.Stats;
        return report with
        {
            Totals = report.Totals with
            {
                Stats =
                    totals with { Apart = NonLoadStats.Merge(totals.Apart, AttemptStats.Sum(apart).Apart) },
            },
            Failures = Around(report.Failures, status),
            Notes = [.. StepsOf(status).SelectMany(one => NotesOn(one.Name, one.Steps)), .. report.Notes],
        };
    }

    /// <summary>The failures of the load, between those of the steps before and after it.</summary>
    public static IReadOnlyList<WorkflowFailure> Around(
        IReadOnlyList<WorkflowFailure> ofLoad, JobStatus status)
    {
        return [.. Of("before", status.Before), .. ofLoad, .. Of("after", status.After)];

        static IEnumerable<WorkflowFailure> Of(string name, BeforeAfterStatus? steps) =>
            (steps?.Stats?.Failures ?? []).Select(sample => new WorkflowFailure(name, sample));
    }

    private static IEnumerable<(string Name, StepRole Role, BeforeAfterStatus Steps)> StepsOf(
        JobStatus status)
    {
        if (status.Before is { } before) yield return ("before", StepRole.Before, before);
        if (status.After is { } after) yield return ("after", StepRole.After, after);
    }

    private static IEnumerable<string> NotesOn(string name, BeforeAfterStatus steps)
    {
        if (steps.State == BeforeAfterState.Failed) yield return $"the {name} steps failed: {steps.Reason}";
        if (steps.State == BeforeAfterState.Skipped)
            yield return $"the {name} steps did not run: {steps.Reason}";
        if (steps.Attempts > 1)
            yield return $"the {name} steps needed {steps.Attempts} attempts, so the target may have seen "
                + "some of them more than once";
        foreach (var note in steps.Stats?.Notes ?? []) yield return $"in the {name} steps, {note.Text}";
    }
}

using System.Globalization;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Finds thresholds and checks that decide next to nothing. Whoever wrote one meant something else,
/// and would trust its result.</summary>
internal static class WeakRules
{
    private const long Half = JobLimits.MillionthsMax / 2;
    private const int OnePercent = JobLimits.MillionthsMax / 100;

    /// <summary>A note on the threshold; null if it can fail.</summary>
    /// <param name="workflows">Those that it is about.</param>
    public static string? NoteOn(Threshold threshold, IReadOnlyList<WorkflowSpec> workflows)
    {
        var limit = threshold.LimitMillionths;
        var why = threshold switch
        {
            // That is how a job lifts the default limit from one of its parts.
            { IsOnLoss: true, Operator: ThresholdOperator.AtMost, LimitMillionths: JobLimits.MillionthsMax }
                when (threshold.Step ?? threshold.Workflow) is not null => null,
            { IsOnLoss: true, WantsLess: true } when limit >= Half =>
                $"it allows {Percent(limit)}; write 0.01 for one percent",
            { Metric: ThresholdMetric.CheckRate, WantsLess: false } when limit < Half =>
                $"it lets {Percent(JobLimits.MillionthsMax - limit)} of the checks fail; write 0.99 for 99%",
            { Metric: ThresholdMetric.CheckRate, Operator: ThresholdOperator.AtMost }
                when limit == JobLimits.MillionthsMax => "no share is above 1; check the operator",
            { Operator: ThresholdOperator.AtLeast } when limit == 0 =>
                "no value is below 0; check the operator",
            { Metric: ThresholdMetric.PercentileMs, WantsLess: true, PerMillion: > 0 and < OnePercent } =>
                $"it judges only the fastest {Percent(threshold.PerMillion)}; write p95Ms for 95%",
            // A nanosecond is a millionth of a millisecond.
            { WantsLess: true } when TimeoutOf(threshold, workflows) is { } timeout
                && IsBeyond(new Duration(limit), timeout) => TimesOut(timeout),
            _ => null,
        };
        return why is null ? null : $"can hardly fail, because {why}";
    }

    /// <summary>Notes on the checks of a step.</summary>
    public static IEnumerable<string> NotesOn(StepSpec step)
    {
        if (step.Request.Expect is []
            && step.Checks.Any(one => one.Test is ResponseTest.Status { IsSoft: true }))
            yield return "is soft, but a status from 400 still ends the iteration; put it in expect";
        foreach (var check in step.Checks)
            if (NoteOn(check, step) is { } note) yield return note;
    }

    /// <summary>Null unless it holds only in the first iteration of a user.</summary>
    public static string? NoteOn(StepCondition condition) =>
        condition.Names.All(name => name == "run") && condition.Holds(_ => "1") == true
        && Enumerable.Range(2, 100).All(run => condition.Holds(_ => $"{run}") != true)
            ? "holds in a user's first iteration only, but each iteration begins as a new visitor: "
                + "later ones have neither the cookies nor the values of this step. To log in once, move the "
                + "step to the workflow's setup"
            : null;

    private static string? NoteOn(CheckSpec check, StepSpec step)
    {
        var why = check.Test switch
        {
            { IsNegated: true } => null,
            ResponseTest.Latency(var most) when EndsAtTimeout(step) && IsBeyond(most, step.Request.Timeout) =>
                TimesOut(step.Request.Timeout),
            ResponseTest.Value { Count: [{ Relation: NumberRelation.AtLeast, Number.Written: "0" }] } =>
                "no count is below 0",
            _ => null,
        };
        return why is null ? null : $"has the check '{check.Name}', which can hardly fail, because {why}";
    }

    /// <summary>The longest timeout of the requests whose latency it limits; null if there is none.</summary>
    private static Duration? TimeoutOf(Threshold threshold, IReadOnlyList<WorkflowSpec> workflows)
    {
        var isOfLatency = threshold is { IsOnLatency: true, Phase: null or < Phase.FirstEvent };
        var loads = workflows.Where(workflow => workflow.MakesLoad).ToList();
        if (!isOfLatency || loads.Exists(workflow => workflow.Kind != WorkflowKind.Http)) return null;

        var steps = loads.SelectMany(workflow => workflow.Scenario?.Steps ?? [])
            .Where(step => !step.IsSetup && (threshold.Step ?? step.Name) == step.Name).ToList();
        var plain = loads.Where(workflow => workflow.Scenario is null && threshold.Step is null);
        List<Duration> timeouts =
            [.. steps.Select(step => step.Request.Timeout), .. plain.Select(one => one.Http!.Timeout)];
        return timeouts.Count > 0 && steps.TrueForAll(EndsAtTimeout) ? timeouts.Max() : null;
    }

    private static bool EndsAtTimeout(StepSpec step) => step is { Stream: null, WebSocket: null };

    // A timeout is noticed a little late.
    private static bool IsBeyond(Duration limit, Duration timeout) => limit > timeout + (timeout / 10);

    private static string TimesOut(Duration timeout) =>
        $"requests time out after {timeout}; lower the limit, or raise the timeout";

    private static string Percent(long millionths) =>
        string.Create(CultureInfo.InvariantCulture, $"{millionths / 10_000m:0.####}%");
}

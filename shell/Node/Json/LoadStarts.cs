using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;

namespace Hyperscale.Det.Shell.Node.Json;

/// <summary>Puts the times of failed and traced requests on the time axis of the job's plots.</summary>
/// <remarks>A worker counts from the start of its own workflow, and that can wait for other workflows.
/// </remarks>
internal sealed class LoadStarts(JobStatus status)
{
    private readonly List<(string Workflow, AttemptStats Stats)> _runs =
    [
        .. from slot in status.Slots
           from run in ListRuns(slot)
           where run.Stats.Began is not null
           select (status.Spec.Workflows[run.Workflow].Name, run.Stats),
    ];

    public ReportJson Align(ReportJson report) => report with
    {
        Failures = Align(report.Failures),
        Slowest = report.Slowest?.Select(Align).ToList(),
    };

    public IReadOnlyList<FailureJson>? Align(IReadOnlyList<FailureJson>? failures) =>
        failures?.Select(Align).ToList();

    private FailureJson Align(FailureJson failure)
    {
        var delayMs = FindDelayMs(failure.Workflow, stats => stats.Failures.Any(
            sample => sample.Kind == failure.Kind && sample.After.Milliseconds == failure.AfterMs));
        return failure with { AfterJobMs = failure.AfterMs + delayMs };
    }

    private TracedRequestJson Align(TracedRequestJson request)
    {
        var delayMs =
            FindDelayMs(request.Workflow, stats => stats.Slowest.Any(one => one.TraceId == request.TraceId));
        return request with { AfterJobMs = request.AfterMs + delayMs };
    }

    /// <summary>How long after the job's first load the run began that has a request. Zero for the steps
    /// before and after the load.</summary>
    private long FindDelayMs(string workflow, Func<AttemptStats, bool> hasRequest)
    {
        var own = _runs.Find(run => run.Workflow == workflow && hasRequest(run.Stats)).Stats?.Began;
        if (own is not { } began) return 0;
        return began.UnixMilliseconds - _runs.Min(run => run.Stats.Began!.Value.UnixMilliseconds);
    }

    private static IEnumerable<(int Workflow, AttemptStats Stats)> ListRuns(SlotStatus slot) =>
        slot.Outcome?.Workflows.Select(result => (result.Workflow, result.Stats))
        ?? slot.Workflows.Select(progress => (progress.Workflow, progress.Stats));
}

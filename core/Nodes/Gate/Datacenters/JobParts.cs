using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>Grades the result of a slot for AD-42.</summary>
public static class JobParts
{
    // In a small job, fewer errors cross a limit by chance.
    private const int FailedMin = 3;

    /// <summary>Null if the result says nothing about the way from the datacenter to the target.</summary>
    /// <param name="spec">Of the job that the slot belongs to.</param>
    public static JobPart? Grade(
        Message.SlotFinished finished, JobSpec spec, long work, string datacenter, SloConfig config)
    {
        var requests = finished.Requests;
        if (requests.Count == 0) return null;

        var outcome = finished.Outcome;
        var hasFailed = outcome.Workflows.Any(result => result.Outcome.State == AttemptState.Failed);
        var failed = requests.Sum(request => request.Failed);
        var all = requests.Sum(request => request.Samples);
        var isFailing = hasFailed || (failed > 0 && PartErrors.CrossLimit(spec, datacenter, outcome));
        var isEvidence = isFailing
            ? hasFailed || failed >= Math.Min(FailedMin, all)
            : outcome.State == SlotState.Completed;
        if (!isEvidence) return null;

        var grade = isFailing ? PartGrade.Failing : JobPart.GradeLatencies(requests, config);
        var worst = isFailing
            ? RequestLatency.OrderWorstFirst(requests).First()
            : requests.OrderByDescending(request => request.Summary.Score).First();
        var age = requests.Min(request => request.Summary.Age);
        var length = Duration.Longer(requests.Max(request => request.From) - age, Duration.Zero);
        string[] targets = [.. requests.Select(request => RequestName.TargetOf(request.Request)).Distinct()];
        return new JobPart(finished.Slot.Job, spec.Name, datacenter, work, grade, worst, targets, length, age)
        {
            FailedMillionths = hasFailed ? JobPart.Million : ReportRow.Millionths(failed, all),
        };
    }
}

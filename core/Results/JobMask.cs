using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results;

/// <summary>What one reader gets of jobs: all of its own, and of the others the numbers and names.</summary>
/// <remarks>A workload or a target can repeat any secret of the job, in any form. So all their texts are
/// masked, and none is searched for secrets.</remarks>
/// <param name="Reader">The name of the reader's token; null for an operator, or in a cluster without
/// tokens.</param>
public readonly record struct JobMask(string? Reader)
{
    public const string Text = Secrets.Mask;

    // In every reason and note, our own words come first. What a workload said follows this.
    private const string DetailStart = ": ";

    // The kinds of errors that no load tool or script can have worded.
    private const string PlainKind =
        "^(status [0-9]{3}|grpc status [0-9]{1,2}|timeout|no answer|check failed|other)$";

    /// <summary>Whether the reader gets such a job masked. A job without an owner is only for operators,
    /// because nobody knows whose secrets it has.</summary>
    public bool Hides(string? owner) => Reader is not null && Reader != owner;

    public JobSummary Apply(JobSummary job) =>
        Hides(job.Owner) ? job with { Reason = ReasonOf(job.State, job.Reason) } : job;

    public JobStatus Apply(JobStatus job) => !Hides(job.Owner) ? job : job with
    {
        IsMasked = true,
        Reason = ReasonOf(job.State, job.Reason),
        Slots = [.. job.Slots.Select(slot => Masked(slot, job.Spec))],
        Before = Masked(job.Before, job.Spec.Before),
        After = Masked(job.After, job.Spec.After),
        // These lines name the requests of each workflow, with the values of variables.
        Slo = job.Spec.Workflows.Any(HasValuesInUrl) ? [] : job.Slo,
        Decisions = job.Spec.Workflows.Any(HasValuesInUrl)
            ? [.. job.Decisions.Where(note => note.Ad != DecisionNote.Slo)]
            : job.Decisions,
    };

    public JobExplanation Apply(JobExplanation job) => !Hides(job.Status.Owner) ? job : job with
    {
        Status = Apply(job.Status),
        Slots =
        [
            .. job.Slots.Select(slot => slot with
            {
                Grants = [.. slot.Grants.Select(grant => grant with { Cause = Text })],
            }),
        ],
    };

    private static bool HasValuesInUrl(WorkflowSpec workflow) =>
        workflow.Scenario?.Steps.Any(step => step.Request.Url.HasNames) == true;

    // Only the end of a job that ran its course quotes its datacenters.
    private static string ReasonOf(JobState state, string reason) =>
        state is JobState.Completed or JobState.Failed ? WithoutDetail(reason) : reason;

    private static string WithoutDetail(string text) =>
        text.IndexOf(DetailStart, StringComparison.Ordinal) is >= 0 and var at
            ? $"{text[..at]}{DetailStart}{Text}"
            : text;

    private static string Whole(string text) => text == "" ? "" : Text;

    private static BeforeAfterStatus? Masked(BeforeAfterStatus? steps, WorkflowSpec? spec) =>
        steps is null || spec is null ? null : steps with
        {
            Reason = steps.State == BeforeAfterState.Failed
                ? Whole(steps.Reason)
                : WithoutDetail(steps.Reason),
            Stats = steps.Stats is { } stats ? Masked(stats, spec) : null,
        };

    private static SlotStatus Masked(SlotStatus slot, JobSpec spec) => slot with
    {
        Reason = WithoutDetail(slot.Reason),
        Outcome = slot.Outcome is not { } outcome ? null : outcome with
        {
            Reason = WithoutDetail(outcome.Reason),
            Workflows = [.. outcome.Workflows.Select(one => Masked(one, spec.Workflows[one.Workflow]))],
        },
        Workflows = [.. slot.Workflows.Select(one => Masked(one, spec.Workflows[one.Workflow]))],
    };

    private static WorkflowProgress Masked(WorkflowProgress progress, WorkflowSpec spec) => progress with
    {
        Reason = progress is { Wait: null, Phase: not WorkflowPhase.Running }
            ? Whole(progress.Reason)
            : WithoutDetail(progress.Reason),
        RetryCauses = [.. progress.RetryCauses.Select(Whole)],
        Stats = Masked(progress.Stats, spec),
    };

    private static WorkflowResult Masked(WorkflowResult result, WorkflowSpec spec) => result with
    {
        Outcome = result.Outcome with
        {
            Reason = ReasonOf(result.Outcome.State, result.Outcome.Reason),
            Output = result.Outcome.Output.IsEmpty ? default : "***"u8.ToArray(),
            Stats = Masked(result.Outcome.Stats, spec),
        },
        Earlier =
        [
            .. result.Earlier.Select(earlier => earlier with
            {
                Reason = ReasonOf(earlier.State, earlier.Reason),
                Stats = Masked(earlier.Stats, spec),
            }),
        ],
    };

    private static string ReasonOf(AttemptState state, string reason) =>
        state == AttemptState.Failed ? Whole(reason) : WithoutDetail(reason);

    private static AttemptStats Masked(AttemptStats stats, WorkflowSpec spec) => stats with
    {
        Failures = [.. stats.Failures.Select(Masked)],
        Assets = [],
        Notes =
            NoteCount.Merge(stats.Notes.Select(note => note with { Text = WithoutDetail(note.Text) }), []),
        ErrorKinds = spec.Kind == WorkflowKind.Http ? stats.ErrorKinds : PlainKindsOf(stats),
        Timeline = spec.Kind == WorkflowKind.Http ? stats.Timeline : WithPlainKinds(stats.Timeline),
    };

    private static Timeline WithPlainKinds(Timeline timeline) =>
        timeline.WithErrorKinds([.. timeline.ErrorKinds.Select(one => one with { Kind = Plain(one.Kind) })])!;

    private static List<ErrorCount> PlainKindsOf(AttemptStats stats) =>
    [
        .. stats.ErrorKinds.GroupBy(kind => Plain(kind.Kind), StringComparer.Ordinal)
            .OrderBy(same => same.Key, StringComparer.Ordinal)
            .Select(same => new ErrorCount(same.Key, same.Sum(kind => kind.Count))),
    ];

    private static string Plain(string kind) => Regex.IsMatch(kind, PlainKind) ? kind
        : kind.StartsWith($"not sent{DetailStart}", StringComparison.Ordinal) ? WithoutDetail(kind)
        : Text;

    private static FailureSample Masked(FailureSample sample) =>
        new(sample.Step, sample.Kind, sample.After, Whole(sample.Request)) { Status = sample.Status };
}

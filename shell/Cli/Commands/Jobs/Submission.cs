using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Baselines;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>What only the command that submits a job knows about it.</summary>
/// <param name="Key">The user's. Without one, only this command can have sent the job twice.</param>
internal sealed record Submission(
    LocalJob File, JobSpec Spec, string? Target, IdempotencyKey? Key, bool IsJson)
{
    /// <summary>Whether this command has started the target.</summary>
    public bool IsTestTarget { get; init; }

    /// <summary>Whether the cluster ends with this command, so that nobody else waits for its jobs.</summary>
    public bool HasOwnCluster { get; init; }

    /// <summary>Gets the result before it is shown.</summary>
    public Action<StatusJson>? OnEnded { get; init; }

    /// <summary>Null for the first submission with its key.</summary>
    public DecisionNote? RepeatOf(AcceptedJson accepted) => Key is null || !accepted.WasDuplicate
        ? null
        : new(
            DecisionNote.Idempotency,
            $"repeat: an earlier submission with this key made job {accepted.Id}, so no new load is sent");

    /// <summary>The load to announce; null for a repeat, which sends none.</summary>
    /// <param name="accepted">Null before the submission. With a key, only the answer tells.</param>
    public string? LoadAt(AcceptedJson? accepted) =>
        !IsJson && (Key is null ? accepted is null : accepted is { WasDuplicate: false })
            ? TargetLoad.Of(Spec)?.Text
            : null;

    /// <summary>Waits for the job, shows its result and writes its files.</summary>
    public async Task<ExitCode> FinishAsync(
        AcceptedJson accepted, JobFollower follower, IReadOnlyList<ReportFile> files, Baseline? baseline,
        CliContext context)
    {
        var plan = JobPlan.Of(Spec);
        var isOwn = HasOwnCluster || RepeatOf(accepted) is null;
        var ended = await follower.FollowAsync(accepted.Id, ProgressViews.For(plan, IsJson, context), isOwn);
        ended = Judge(ended, accepted, baseline);
        OnEnded?.Invoke(ended);
        JobFollower.ShowResult(ended, plan, files, IsJson, context);
        return JobFollower.CodeOf(ended);
    }

    /// <summary>The ended job with what only this client knows.</summary>
    public StatusJson Judge(StatusJson ended, AcceptedJson accepted, Baseline? baseline) =>
        EarlierRun.Judge(baseline, AddTo(ended, RepeatOf(accepted)));

    /// <summary>Tells the notes that only a gate can know. Reading the job has told the others.</summary>
    public static void TellNotes(AcceptedJson accepted, CliContext context)
    {
        foreach (var note in accepted.Notes)
        {
            if (note.Path is "$.datacenters" or JobSecrets.Path or JobHosts.NotePath)
                context.WriteError(note.Message);
        }
    }

    private StatusJson AddTo(StatusJson ended, DecisionNote? repeat)
    {
        var report = EndedReport.Of(ended);
        return ended with
        {
            Report = report with
            {
                Decisions = repeat is null ? report.Decisions : [repeat, .. report.Decisions ?? []],
                IsTestTarget = IsTestTarget || report.IsTestTarget,
                IsRepeat = repeat is not null,
            },
        };
    }
}

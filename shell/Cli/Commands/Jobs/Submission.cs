using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>What only the command that submits a job knows about it.</summary>
internal static class Submission
{
    /// <summary>Null for the first submission with its key.</summary>
    /// <param name="key">The user's. Without one, only this command has sent the job twice.</param>
    public static DecisionNote? RepeatOf(AcceptedJson accepted, IdempotencyKey? key) =>
        key is null || !accepted.WasDuplicate ? null : new(
            DecisionNote.Idempotency,
            $"repeat: an earlier submission with this key made job {accepted.Id}, so no new load is sent");

    /// <param name="note">On a <c>--target</c> without effect.</param>
    public static StatusJson AddTo(StatusJson ended, DecisionNote? repeat, string? note, bool isTestTarget)
    {
        var report = EndedReport.Of(ended);
        return ended with
        {
            Report = report with
            {
                Decisions = repeat is null ? report.Decisions : [repeat, .. report.Decisions ?? []],
                Notes = note is null ? report.Notes : [note, .. report.Notes],
                IsTestTarget = isTestTarget,
            },
        };
    }
}

using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Picks what a reader should know about a running job: waits, retries, silence and failures.
/// </summary>
/// <remarks>Every job waits for a moment when it starts and ends. So a wait counts only once it lasts.
/// </remarks>
internal sealed class Attention(TimeProvider time)
{
    private const int LinesMax = 4;
    private static readonly TimeSpan WaitMin = TimeSpan.FromSeconds(3);

    /// <summary>A long wait ends with several short ones, such as that for the start.</summary>
    private static readonly TimeSpan CauseMin = TimeSpan.FromSeconds(1);

    private Dictionary<string, long> _since = new(StringComparer.Ordinal);

    /// <summary>The first few lines, and one that counts the others.</summary>
    public static IEnumerable<string> Bounded(StatusJson status, IReadOnlyList<string> lines) =>
        lines.Count <= LinesMax + 1
            ? lines
            : lines.Take(LinesMax).Append(
                $"and {Figures.Count(lines.Count - LinesMax)} more; see 'hyperscale status {status.Id}'");

    /// <summary>The lines for this moment. Call it for every status, and as time passes.</summary>
    public List<AttentionLine> In(StatusJson status)
    {
        if (status.IsTerminal) return [];
        List<(string Subject, SlotJson? Slot, string Text)> waits = [.. Waits(status)];
        var (now, before) = (time.GetTimestamp(), _since);
        _since = waits.SelectMany(wait => new[] { wait.Subject, CauseOf(wait.Subject, wait.Text) }).Distinct()
            .ToDictionary(key => key, key => before.GetValueOrDefault(key, now));
        var lasting =
            from wait in waits
            where time.GetElapsedTime(_since[wait.Subject], now) >= WaitMin
            where time.GetElapsedTime(_since[CauseOf(wait.Subject, wait.Text)], now) >= CauseMin
            group wait.Slot by wait.Text into same
            let places = SlotLines.Places(same.OfType<SlotJson>().Where(slot => slot.Datacenter != ""))
            select places == "" ? same.Key : $"{places}: {same.Key}";
        var failures = status.State == JobState.Cancelling ? [] : SlotLines.Failures(status.Slots, 0);
        var moves = status.Slots.Where(slot => slot is { Share.From: not null, Datacenter: not "" })
            .Select(slot => SlotLines.Share(slot.Share!));
        return
        [
            .. ProgressSheet.Silences(status).Concat(lasting).Select(AttentionLine.OfWait),
            .. ProgressSheet.Retries(status).Concat(failures.Select(line => line.Text)).Concat(moves)
                .Select(text => new AttentionLine(Figures.Clean(text), text)),
        ];
    }

    private static string CauseOf(string subject, string text) =>
        $"{subject}: {AttentionLine.OfWait(text).Topic}";

    private static IEnumerable<(string Subject, SlotJson? Slot, string Text)> Waits(StatusJson status)
    {
        foreach (var slot in status.Slots.Where(slot => slot is { State: null, SilentSeconds: null }))
        {
            var subject = Figures.Count(slot.Slot);
            // The lines about retries have the reason of a slot that waits for one.
            if (slot.Reason is not ("" or "running") && slot.Workflows.All(w => w.Retry?.Text != slot.Reason))
                yield return (subject, slot, slot.Reason);
            if (slot.Phase != SlotPhase.Running) continue;
            foreach (var one in slot.Workflows.Where(w => w is { Phase: WorkflowPhase.Queued, Retry: null }))
                yield return ($"{subject} {one.Name}", slot, $"workflow '{one.Name}' is queued");
        }

        // The after steps also wait for the load, which is no news.
        var isLoading = status.Slots.Any(slot => slot.Phase == SlotPhase.Running);
        var after = isLoading || status.After is { State: BeforeAfterState.Waiting, Reason: "" }
            ? null
            : status.After;
        var before = status.Before is { State: BeforeAfterState.Waiting, Reason: not "" }
            ? status.Before
            : null;
        foreach (var (name, state) in BeforeAfterLines.Of(before, after))
            yield return (name, null, $"{name}: {state}");
    }
}

/// <param name="Topic">The same for two lines that bring no news, such as a wait with another time.</param>
internal sealed record AttentionLine(string Text, string Topic)
{
    // Times and counts begin with a digit, and names such as dc-2 do not.
    public static AttentionLine OfWait(string text) => new(
        Figures.Clean(text),
        string.Join(' ', text.Split(' ').Where(word => word is not [>= '0' and <= '9', ..])));
}

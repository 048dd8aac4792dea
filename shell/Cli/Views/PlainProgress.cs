using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>For <c>--verbose</c>: one line for each change of a state, and every few seconds one with the
/// numbers so far.</summary>
/// <remarks>Every line begins with the job's id; a datacenter's lines go on with its name, a workflow's with
/// both names.</remarks>
internal sealed class PlainProgress(JobPlan plan, CliContext context) : IProgressView
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly RateMeter _rates = new(context.Time);
    private readonly Dictionary<string, string> _told = new(StringComparer.Ordinal);
    private long _lastNumbers = context.Time.GetTimestamp();

    public async Task<StatusJson> FollowAsync(IAsyncEnumerable<StatusJson> statuses)
    {
        StatusJson last = null!;
        await foreach (var status in statuses)
        {
            Show(status);
            last = status;
        }

        return last;
    }

    public void Note(string message) => context.WriteError(message);

    public void Show(StatusJson status)
    {
        _rates.Add(status);
        // The end of the job is the last line of its result.
        if (!status.IsTerminal)
            Tell($"{status.Id}", Figures.WithReason(Figures.Word(status.State), status.Reason));
        foreach (var (name, state) in BeforeAfterLines.Of(status.Before, null))
            Tell($"{status.Id} {name}", state);
        foreach (var slot in status.Slots) ShowSlot(status, slot);
        foreach (var (name, state) in BeforeAfterLines.Of(null, status.After))
            Tell($"{status.Id} {name}", state);
        if (status.IsTerminal) return;
        if (context.Time.GetElapsedTime(_lastNumbers) < Interval) return;
        _lastNumbers = context.Time.GetTimestamp();
        var clock = ClockText.Of(status, plan, context.Time);
        context.Out.WriteLine($"{status.Id} progress {Figures.WithReason(clock, _rates.Text(status))}");
        foreach (var line in ProgressSheet.Silences(status))
            context.Out.WriteLine($"{status.Id} {Figures.Clean(line)}");
    }

    private void ShowSlot(StatusJson status, SlotJson slot)
    {
        var place = $"{status.Id} {SlotLines.Place(slot)}";
        var state = slot.State is { } ended ? Figures.Word(ended) : Figures.Word(slot.Phase);
        if (slot.Phase != SlotPhase.Unassigned || slot.Reason.Length > 0)
            Tell(place, Figures.WithReason(state, slot.Reason));
        foreach (var workflow in slot.Workflows.Where(w => w.Phase != WorkflowPhase.Waiting))
        {
            var worker = workflow.Phase == WorkflowPhase.Running ? $" on {workflow.Worker}" : "";
            if (workflow is { Phase: WorkflowPhase.Running, Retry: { } retry }) worker += $": {retry.Text}";
            Tell($"{place} {SlotLines.Name(workflow)}", $"{ProgressSheet.Phase(slot, workflow)}{worker}");
        }
    }

    private void Tell(string subject, string state)
    {
        if (_told.TryGetValue(subject, out var told) && told == state) return;
        _told[subject] = state;
        context.Out.WriteLine($"{subject} {Figures.Clean(state)}");
    }
}

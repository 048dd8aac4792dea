using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>A job as it stands: one row for each workflow in each datacenter.</summary>
internal static class ProgressSheet
{
    public static Sheet Of(StatusJson status)
    {
        var columns = new List<SheetColumn>
        {
            new("workflow"), new("datacenter"), new("phase"), new("worker"), new("requests", true),
            new("errors", true), new("p95 ms", true),
        };
        var rows =
            from index in Enumerable.Range(0, status.Slots.Count == 0 ? 0 : status.Slots[0].Workflows.Count)
            from slot in status.Slots
            select Row(slot, index);
        return new Sheet(columns, [.. rows]);
    }

    /// <summary>What datacenters wait for, or how they ended if not well; a line for each.</summary>
    public static IEnumerable<string> Reasons(StatusJson status) => status.Slots
        .Where(slot => slot.Phase != SlotPhase.Running || slot is { Share: not null, SilentSeconds: > 0 })
        .Where(slot => slot.State is not SlotState.Completed)
        .Where(slot => slot.Reason.Length > 0)
        .Select(slot => $"{SlotLines.Place(slot)}: {slot.Reason}")
        .Concat(BeforeAfterLines.Of(status.Before, status.After).Select(line => $"{line.Name}: {line.State}"))
        .Concat(SlotLines.Shares(status.Slots.Select(slot => slot.Share)))
        .Concat(Retries(status))
        .Concat(Silences(status));

    /// <summary>A line for each workflow that runs again, or waits to.</summary>
    public static IEnumerable<string> Retries(StatusJson status) =>
        from slot in status.Slots
        from workflow in slot.Workflows
        where workflow is { Phase: not WorkflowPhase.Ended, Retry.Text.Length: > 0 }
        select $"{SlotLines.Place(slot)} {SlotLines.Name(workflow)}: {workflow.Retry!.Text}";

    /// <summary>A line for each datacenter that is silent, or has not confirmed its stop.</summary>
    public static IEnumerable<string> Silences(StatusJson status) =>
        status.Slots.Select(slot => slot.Silence(status.State)).OfType<string>();

    /// <summary>How a workflow stands: its end once it has one, before that its phase, and its slot's as long
    /// as that says more. One that its slot ended without is skipped.</summary>
    public static string Phase(SlotJson slot, WorkflowJson workflow)
    {
        if (workflow.State is { } state) return Figures.Word(state);
        if (slot.State is not null) return "skipped";
        return slot.Phase is SlotPhase.Running or SlotPhase.Reported
            ? Figures.Word(workflow.Phase)
            : Figures.Word(slot.Phase);
    }

    private static IReadOnlyList<string> Row(SlotJson slot, int index)
    {
        var workflow = slot.Workflows[index];
        return
        [
            SlotLines.Name(workflow),
            SlotLines.Place(slot),
            Phase(slot, workflow),
            workflow.Worker.Length > 0 ? workflow.Worker : Figures.None,
            NumbersText.Requests(workflow.Numbers),
            NumbersText.Errors(workflow.Numbers),
            Figures.Milliseconds(workflow.Numbers.P95Ms),
        ];
    }
}

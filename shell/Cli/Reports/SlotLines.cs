using System.Globalization;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>How a job ended in its datacenters, in words.</summary>
internal static class SlotLines
{
    public const int OutputLinesMax = 10;

    private const int PlacesMax = 3;

    /// <summary>A slot's datacenter, or the slot's number as long as it has none.</summary>
    public static string Place(SlotJson slot) => Place(slot.Slot, slot.Datacenter, slot.Share);

    /// <param name="share">Tells the parts of a datacenter apart that has taken one over.</param>
    public static string Place(int slot, string datacenter, ShareJson? share = null) =>
        (datacenter.Length > 0 ? datacenter : $"slot {Figures.Count(slot)}")
        + (share?.From is { } lost ? $" (for {lost})" : "");

    /// <summary>The first few datacenters, and how many more there are.</summary>
    public static string Places(IEnumerable<SlotJson> slots)
    {
        List<string> names = [.. slots.Select(Place).Distinct()];
        return string.Join(", ", names.Take(PlacesMax))
            + (names.Count > PlacesMax ? $" and {Figures.Count(names.Count - PlacesMax)} more" : "");
    }

    /// <summary>A workflow's name, and which part it is where several workers share it.</summary>
    public static string Name(WorkflowJson workflow) =>
        workflow.Part is { } part ? $"{workflow.Name} ({part})" : workflow.Name;

    /// <summary>The job's id, name, state and why it is in it.</summary>
    public static ShownLine Job(StatusJson status)
    {
        var state = Figures.Word(status.State);
        var owner = status.Owner is { } name ? $" of {name}" : "";
        return new(
            $"job {status.Id} '{status.Name}'{owner} {Figures.WithReason(state, status.Reason)}", state);
    }

    /// <summary>The datacenters and workflows that did not complete. Those that ended in the same way share
    /// their lines.</summary>
    public static IEnumerable<ShownLine> Failures(IReadOnlyList<SlotJson> slots, int outputLinesMax)
    {
        // The lines about shares tell of a datacenter whose part has moved.
        slots = [.. slots.Where(slot => slot.Share is not { IsLost: true })];
        var places =
            from slot in slots
            where slot.State is not (null or SlotState.Completed) && !IsToldByWorkflow(slot)
            group slot by (Word: Figures.Word(slot.State!.Value), slot.Reason) into same
            select new ShownLine(
                $"{Places(same)} {Figures.WithReason(same.Key.Word, same.Key.Reason)}", same.Key.Word);
        var workflows =
            from slot in slots
            from workflow in slot.Workflows
            where workflow.State is not (null or AttemptState.Completed)
            group (slot, workflow) by (workflow.Name, workflow.State, workflow.Reason) into same
            from line in Failure([.. same], outputLinesMax)
            select line;
        return places.Concat(workflows);
    }

    /// <summary>Whether the line of a workflow has the reason why its datacenter failed.</summary>
    public static bool IsToldByWorkflow(SlotJson slot) => slot.State == SlotState.Failed
        && slot.Workflows.Any(one => one is { State: not (null or AttemptState.Completed), Reason: not "" }
            && slot.Reason.EndsWith(one.Reason, StringComparison.Ordinal));

    /// <summary>Planned against sent load, for each share of a total or part that may move.</summary>
    public static IEnumerable<string> Shares(IEnumerable<ShareJson?>? shares) =>
        from share in shares?.OfType<ShareJson>() ?? []
        let planned = share.PlannedRequests is { } all ? $" of {Figures.Count(all)} planned" : ""
        let sent = $"sent {Figures.Count(share.Requests)}{planned} requests"
        select $"{Share(share)}: {(share.IsUnreported ? "did not report" : sent)}"
            + (share.IsLost ? ", and was lost" : "");

    /// <summary>Who has which share, and from whom.</summary>
    public static string Share(ShareJson share) =>
        string.Create(CultureInfo.InvariantCulture, $"{share.Percent:0.##}% of the load")
        + (share.From, share.Datacenter) switch
        {
            (null, "") => "",
            (null, var here) => $" in {here}",
            (var from, "") => $" moves from {from}",
            var (from, to) => from == to ? $" goes on in {to}" : $" moved from {from} to {to}",
        };

    /// <summary>Whether every datacenter completed, and sent each planned request once.</summary>
    public static bool IsWhole(CoverageJson coverage) => coverage.Completed == coverage.Slots
        && coverage is { RepeatedRequests: 0, IsPartlyUnknown: false, Missing.Count: 0 }
        && (coverage.PlannedRequests is null or 0 || coverage.DoneRequests == coverage.PlannedRequests);

    public static string Coverage(ReportJson report)
    {
        var coverage = report.Coverage;
        var what = report.Shares?.Any(share => share.IsLost) == true ? "parts" : "datacenters";
        var parts = new List<string>
        {
            $"{Figures.Count(coverage.Completed)} of {Figures.Count(coverage.Slots)} {what} completed",
        };
        if (coverage.Failed > 0) parts.Add($"{Figures.Count(coverage.Failed)} failed");
        if (coverage.Cancelled > 0) parts.Add($"{Figures.Count(coverage.Cancelled)} cancelled");
        if (coverage.Missing.Count > 0) parts.Add($"missing {string.Join(", ", coverage.Missing)}");
        if (coverage.PlannedRequests is > 0 and var planned)
        {
            var share = coverage.DoneRequests is not { } done ? "an unknown share"
                : $"{(coverage.IsPartlyUnknown ? "at least " : "")}{Figures.Percent(done, planned)}";
            parts.Add($"{share} of {Figures.Count(planned)} planned requests sent");
        }

        if (coverage.RepeatedRequests > 0)
            parts.Add($"{Figures.Counted(coverage.RepeatedRequests, "more request")} in repeated load");
        return $"coverage: {string.Join(", ", parts)}";
    }

    private static IEnumerable<ShownLine> Failure(
        List<(SlotJson Slot, WorkflowJson Workflow)> same, int outputLinesMax)
    {
        var (slot, workflow) = same[0];
        var word = workflow.State == AttemptState.KilledByGuard
            ? "killed"
            : Figures.Word(workflow.State!.Value);
        var tries = Figures.Counted(workflow.Attempts, "attempt");
        // Nobody knows the worker of a part that its datacenter never reported.
        var worker = string.IsNullOrEmpty(workflow.Worker) ? "" : $", last on {workflow.Worker}";
        var others = same.Count == 1 ? "" : $" (also in {Places(same.Skip(1).Select(one => one.Slot))})";
        var output = (workflow.Output ?? "").TrimEnd().Split('\n')
            .Where(line => line.Length > 0 && !IsStackFrame(line)).TakeLast(outputLinesMax);
        return output.Select(line => new ShownLine($"  | {line}")).Prepend(new ShownLine(
            $"{Place(slot)} {Name(workflow)} {word} after {tries}{worker}: "
            + $"{workflow.Reason}{others}", word));
    }

    // The cause is above the frames, and would not be among the last lines.
    private static bool IsStackFrame(string line) =>
        line.StartsWith("\tat ", StringComparison.Ordinal)
        || line.StartsWith("   at ", StringComparison.Ordinal);
}

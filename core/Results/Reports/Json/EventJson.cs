using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>Something that happened to the load, for a mark in the plots.</summary>
/// <param name="At">By the clock of the worker. A loss has the time of its last numbers.</param>
/// <param name="Text">A few words, such as <c>retry</c>.</param>
/// <param name="Place">The worker or the datacenter.</param>
public sealed record EventJson(WallTime At, string Text, string Place)
{
    private const int CountMax = 100;

    /// <summary>The earliest first; null if there are none.</summary>
    internal static List<EventJson>? Find(JobReport report)
    {
        var all = report.Runs.SelectMany(Find).OfType<EventJson>().OrderBy(one => one.At.UnixMilliseconds)
            .DistinctBy(one => (one.At.UnixMilliseconds / 1000, one.Text, one.Place)).Take(CountMax).ToList();
        return all.Count == 0 ? null : all;
    }

    private static IEnumerable<EventJson?> Find(SlotWorkflow run)
    {
        if (run.Order?.LoadPart is { HasMoved: true })
            yield return Mark(run.Stats.Began, "move", run.Datacenter);
        foreach (var (earlier, next) in run.Spans.Zip(run.Spans.Skip(1)))
        {
            if (earlier.IsLost) yield return Mark(earlier.Reached, "worker lost", earlier.Worker);
            yield return Mark(next.Began, earlier.IsHandedOver ? "handover" : "retry", next.Worker);
        }
        if (run.Spans is not [.., var last]) yield break;
        if (run.Moved is { IsDone: false })
            yield return Mark(last.Reached, "datacenter lost", run.Datacenter);
        else if (last.IsLost || run.State == AttemptState.Lost)
            yield return Mark(last.Reached, "worker lost", last.Worker);
    }

    private static EventJson? Mark(WallTime? time, string text, string place) =>
        time is { } known ? new(known, text, place) : null;
}

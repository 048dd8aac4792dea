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
        var last = run.Parts[^1];
        if (run.Order?.LoadPart is { HasMoved: true })
            yield return AtStart(run.Stats, "move", run.Datacenter);
        foreach (var (index, earlier) in run.Earlier.Index())
        {
            var next = run.Earlier.ElementAtOrDefault(index + 1);
            if (earlier is { State: AttemptState.Lost, IsHandedOver: false })
                yield return AtEnd(earlier.Stats, "worker lost", earlier.Worker);
            var text = earlier.IsHandedOver ? "handover" : "retry";
            yield return AtStart(next?.Stats ?? last.Stats, text, next?.Worker ?? last.Worker);
        }
        if (run.Moved is { IsDone: false }) yield return AtEnd(last.Stats, "datacenter lost", run.Datacenter);
        else if (run.State == AttemptState.Lost) yield return AtEnd(last.Stats, "worker lost", last.Worker);
    }

    private static EventJson? AtStart(AttemptStats stats, string text, string place) =>
        stats.Began is { } began ? new(began, text, place) : null;

    private static EventJson? AtEnd(AttemptStats stats, string text, string place) =>
        stats.Began is { } began ? new(began + stats.Ran, text, place) : null;
}

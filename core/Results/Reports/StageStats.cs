using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports;

/// <summary>The requests of a workflow that ended in one of its stages.</summary>
/// <remarks>A load begins somewhere in the first interval of its timeline. So a stage has only the intervals
/// that are surely within it.</remarks>
/// <param name="Number">From 1, as in the job file.</param>
/// <param name="Seconds">The length of these intervals together.</param>
public sealed record StageStats(int Number, long Seconds, int Intervals, TimelineInterval Sum)
{
    /// <summary>The stages that have at least two intervals.</summary>
    /// <param name="timeline">Of a load without a gap.</param>
    public static IEnumerable<StageStats> Of(WorkflowSpec workflow, Timeline timeline)
    {
        var length = Duration.FromSeconds(timeline.Seconds).Nanoseconds;
        var end = -(workflow.WarmUp ?? Duration.Zero).Nanoseconds;
        foreach (var (index, stage) in workflow.Stages.Index())
        {
            var first = (int)Math.Min(((Math.Max(0, end) + length - 1) / length) + 1, Timeline.IntervalsMax);
            end += stage.Duration.Nanoseconds;
            var count = (int)Math.Min(end / length, timeline.Intervals.Length) - first;
            if (count < 2) continue;
            var sum = timeline.Intervals.Skip(first).Take(count).Aggregate((a, b) => a.Plus(b, offset: 0));
            yield return new StageStats(index + 1, (long)count * timeline.Seconds, count, sum);
        }
    }
}

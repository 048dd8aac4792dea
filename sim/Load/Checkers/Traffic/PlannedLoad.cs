using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Checkers.Traffic;

/// <summary>The users or runs that the manual promises for a workflow in one datacenter. Times count from its
/// beginning.</summary>
/// <remarks>It shares no code with the product's curves.</remarks>
internal sealed class PlannedLoad
{
    // The product rounds to microseconds.
    private const double Rounding = 0.001;

    private readonly WorkflowSpec _workflow;

    // The level goes evenly from each point to the next, and stays at the last.
    private readonly List<(double Seconds, double Level)> _points = [];

    public PlannedLoad(WorkflowSpec workflow)
    {
        _workflow = workflow;
        var unit = workflow.Rate is null ? 1.0 : 1000.0;
        var peak = (workflow.Vus ?? workflow.Rate!.Value.Thousandths) / unit;
        _points.Add((0, 0));
        foreach (var stage in workflow.Stages)
            _points.Add((_points[^1].Seconds + SecondsOf(stage.Duration), stage.Level / unit));
        if (workflow.Stages.Count == 0) _points.Add((SecondsOf(workflow.Ramp ?? Duration.Zero), peak));
        _points.Add((double.MaxValue, _points[^1].Level));
    }

    /// <summary>How many of the first users or runs belong to this worker.</summary>
    public long ShareOf(long all) =>
        Math.Max(0, all - _workflow.Part.Index + _workflow.Part.Count - 1) / _workflow.Part.Count;

    /// <summary>How many of this worker's runs are due before a time: at least, and at most.</summary>
    public (long Least, long Most) RunsBefore(Duration time)
    {
        var (seconds, area) = (SecondsOf(Duration.Shorter(time, _workflow.Duration)), 0.0);
        foreach (var (from, to) in Lines(0, seconds))
            area += (to.Seconds - from.Seconds) * (from.Level + to.Level) / 2;
        // The first run is due as soon as the rate is above zero.
        return area <= 0 ? (0, 0)
            : (ShareOf((long)Math.Ceiling(area - Rounding)), ShareOf((long)(area + Rounding) + 1));
    }

    /// <summary>How many users this worker has between two times: at least, and at most.</summary>
    public (long Least, long Most) UsersBetween(Duration from, Duration to)
    {
        List<double> levels =
            [.. Lines(SecondsOf(from), SecondsOf(to))
                .SelectMany(line => new[] { line.From.Level, line.To.Level })];
        // One more user begins as soon as the level rises above a whole number.
        return (ShareOf((long)Math.Ceiling(levels.Min() - Rounding)),
            ShareOf((long)Math.Ceiling(levels.Max())));
    }

    private static double SecondsOf(Duration time) => Math.Max(0, time.Nanoseconds) / 1e9;

    // The pieces of the curve between two times.
    private IEnumerable<((double Seconds, double Level) From, (double Seconds, double Level) To)> Lines(
        double from, double to)
    {
        foreach (var (start, end) in _points.Zip(_points.Skip(1)))
        {
            if (end.Seconds <= from || start.Seconds > to || end.Seconds == start.Seconds) continue;
            yield return (At(Math.Max(from, start.Seconds)), At(Math.Min(to, end.Seconds)));

            (double, double) At(double seconds) => (seconds, start.Level
                + ((end.Level - start.Level) * ((seconds - start.Seconds) / (end.Seconds - start.Seconds))));
        }
    }
}

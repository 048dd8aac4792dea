using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load.Meters;

/// <summary>Counts the requests of each step a second time, in the named stage in which they began. So the
/// timeouts of a peak count for it, although they end after it.</summary>
internal sealed class StageMeter(NamedStages stages, IReadOnlyList<StepSpec> steps, Duration warmUp)
{
    private readonly StepMeter?[][] _rows = [.. stages.Names.Select(_ => new StepMeter?[steps.Count])];

    /// <summary>Null outside of the named stages.</summary>
    /// <param name="at">The end of the request, in nanoseconds since the warm-up.</param>
    public StepMeter? FindRow(int step, long at, Duration? latency)
    {
        var began = warmUp + new Duration(Math.Max(0, at - (latency?.Nanoseconds ?? 0)));
        return stages.FindAt(began) is >= 0 and var stage
            ? _rows[stage][step] ??= new StepMeter(
                new StepSpec(steps[step].Name, steps[step].Request), StepRole.Load)
            : null;
    }

    /// <summary>The same numbers, which others can read while this one goes on.</summary>
    public StageMeter Copy(long at)
    {
        var copy = new StageMeter(stages, steps, warmUp);
        for (var stage = 0; stage < _rows.Length; stage++)
            copy._rows[stage] = [.. _rows[stage].Select(row => row?.Copy(at))];
        return copy;
    }

    /// <summary>Without their times, which only the whole load knows.</summary>
    public IEnumerable<StageCounts> ToCounts() => stages.Names.Zip(_rows, (name, rows) => new StageCounts(
        name, Duration.Zero,
            [.. rows.OfType<StepMeter>().Select(row => row.ToStats() with { Traffic = null })]));
}

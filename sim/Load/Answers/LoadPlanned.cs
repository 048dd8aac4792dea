using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Answers;

/// <summary>The load that a job file plans for one datacenter: in iterations for a rate, and else in seconds
/// of users. Times are in milliseconds, and the warm-up has no load.</summary>
internal sealed class LoadPlanned
{
    private readonly List<(double From, double To, double First, double Last)> _stages = [];
    private readonly double _cap;
    private readonly bool _hasStages;

    public LoadPlanned(WorkflowSpec workflow)
    {
        Start = workflow.WarmUp?.Milliseconds ?? 0;
        End = workflow.Duration.Nanoseconds / 1e6;
        _cap = (workflow.Rate is null ? null : workflow.Iterations) ?? double.MaxValue;
        var (level, unit) = workflow.Rate is { } rate ? (rate.Thousandths, 1e3) : (workflow.Vus ?? 1, 1);
        var ramp = workflow.Ramp ?? Duration.Zero;
        _hasStages = workflow.Stages.Count > 0;
        var stages = _hasStages
            ? workflow.Stages
            : [new LoadStage(ramp, level), new LoadStage(workflow.Duration - ramp, level)];
        var (at, first) = (0.0, 0.0);
        foreach (var stage in stages)
        {
            var to = at + (stage.Duration.Nanoseconds / 1e6);
            if (to > at) _stages.Add((at, to, first, stage.Level / unit));
            at = to;
            first = stage.Level / unit;
        }
    }

    public double Start { get; }

    public double End { get; }

    public double All => Between(Start, End);

    /// <summary>The stages from the highest mean load to the lowest. Equal ones are one group.</summary>
    public IEnumerable<List<(double From, double To)>> Levels => !_hasStages ? [[(0, End)]] : _stages
        .Where(stage => Between(stage.From, stage.To) > 0)
        .GroupBy(
            stage => Math.Round(Between(stage.From, stage.To) / (stage.To - Math.Max(Start, stage.From)), 9),
            stage => (stage.From, stage.To))
        .OrderByDescending(level => level.Key).Select(level => level.ToList());

    public double Between(double from, double to) => Math.Max(0, Until(to) - Until(Math.Max(Start, from)));

    private double Until(double time)
    {
        var sum = 0.0;
        foreach (var (from, to, first, last) in _stages)
        {
            var length = Math.Clamp(time - from, 0, to - from);
            sum += length * (first + ((last - first) * length / (to - from) / 2)) / 1000;
        }

        return Math.Min(_cap, sum);
    }
}

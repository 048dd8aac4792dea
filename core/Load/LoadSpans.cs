using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Load;

/// <summary>Finds the times of a plan that the verdict needs counts for.</summary>
internal static class LoadSpans
{
    /// <summary>The whole load and its highest stages; empty without <c>vus</c>.</summary>
    public static List<LoadSpan> FindUserTimes(WorkflowSpec workflow) => workflow.Vus is null
        ? []
        : [new(workflow.WarmUp ?? Duration.Zero, workflow.Duration), .. PlannedLoad.FindPeak(workflow)];

    /// <summary>Neighbouring stages with the same rate are one span.</summary>
    public static List<LoadSpan> FindConstantRates(WorkflowSpec workflow)
    {
        if (workflow.Rate is not { } rate) return [];
        var stages = workflow.Stages.Count > 0
            ? workflow.Stages
            : [new(Duration.Zero, rate.Thousandths), new(workflow.Duration, rate.Thousandths)];
        var usedUp = workflow.Iterations is { } all ? new LoadCurve(stages).DueAt(all) : null;
        var end = Duration.Shorter(usedUp ?? workflow.Duration, workflow.Duration);
        var spans = new List<LoadSpan>();
        var current = new LoadSpan(Duration.Zero, Duration.Zero);
        var level = 0L;
        foreach (var stage in stages.Append(new LoadStage(Duration.Zero, 0)))
        {
            var to = Duration.Shorter(current.To + stage.Duration, end);
            if (stage.Level != level && level > 0) spans.Add(current);
            current = new LoadSpan(stage.Level == level ? current.From : to, to);
            level = stage.Level;
        }
        return spans.FindAll(span => span.To > Duration.Longer(span.From, workflow.WarmUp ?? Duration.Zero));
    }
}

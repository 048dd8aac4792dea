using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs;

/// <summary>When the stages with a name run. Times are since the start of the load.</summary>
public sealed class NamedStages
{
    public const int CountMax = 16;

    private readonly List<(Duration From, Duration To, int Name)> _spans = [];
    private readonly List<string> _names = [];

    private NamedStages(IReadOnlyList<LoadStage> stages, Duration warmUp)
    {
        var end = Duration.Zero;
        foreach (var stage in stages)
        {
            var start = Duration.Longer(end, warmUp);
            end += stage.Duration;
            if (stage.Name is not { } name) continue;

            if (!_names.Contains(name)) _names.Add(name);
            if (start < end) _spans.Add((start, end, _names.IndexOf(name)));
        }
    }

    public static NamedStages None => new([], Duration.Zero);

    /// <summary>Each once, in the order of the stages.</summary>
    public IReadOnlyList<string> Names => _names;

    public static NamedStages Of(WorkflowSpec workflow) =>
        new(workflow.Stages, workflow.WarmUp ?? Duration.Zero);

    /// <returns>The number of the stage's name; -1 in other stages.</returns>
    public int FindAt(Duration time)
    {
        foreach (var (from, to, name) in _spans)
            if (time < to) return time >= from ? name : -1;
        return -1;
    }

    /// <summary>How long these stages have run by then, without the warm-up.</summary>
    public Duration TimeIn(string name, Duration until) => _spans
        .Where(span => _names[span.Name] == name && span.From < until)
        .Aggregate(Duration.Zero, (sum, span) => sum + Duration.Shorter(span.To, until) - span.From);
}

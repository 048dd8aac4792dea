using System.Text.Json.Serialization;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>How the iterations ended, as in <see cref="IterationStats"/>.</summary>
/// <param name="CutOff">With those that were running at the last report.</param>
public sealed record IterationsJson(long Completed, long Failed, long Unfinished, long CutOff)
{
    /// <inheritdoc cref="IterationStats.Overdue"/>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long Overdue { get; init; }

    /// <summary>Whether they poll, so that more requests are not more work; absent if not.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasPolls { get; init; }

    /// <summary>Whether they tell more than the requests do.</summary>
    public bool TellMoreThan(NumbersJson numbers) =>
        Unfinished + Overdue > 0 || Failed != numbers.Errors || All() != numbers.Requests;

    public long All() => Completed + Failed + Unfinished + CutOff;

    internal static IterationsJson? Of(AttemptStats stats) => stats.Iterations is not { } all
        ? null
        : new(all.Completed, all.Failed, all.Unfinished, all.CutOff + all.Running)
        {
            Overdue = all.Overdue,
            HasPolls = stats.Steps.Any(step => step.Held is not null),
        };
}

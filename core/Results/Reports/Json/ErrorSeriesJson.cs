using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Results.Reports.Json;

/// <summary>When the errors of one kind happened.</summary>
/// <param name="Counts">One for each interval of the timeline.</param>
public sealed record ErrorSeriesJson(string Kind, IReadOnlyList<long> Counts)
{
    /// <summary>Null if the timeline knows no kinds.</summary>
    public static IReadOnlyList<ErrorSeriesJson>? Of(Timeline timeline) => timeline.ErrorKinds.IsEmpty
        ? null
        : [.. timeline.ErrorKinds.Select(errors => new ErrorSeriesJson(errors.Kind, errors.Counts))];
}

using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Results.Tools.Outputs;

/// <summary>Decides what a line of our own format of results counts as.</summary>
/// <param name="Requests">Null for as many as there are latencies of answers, and errors.</param>
public sealed record OwnOutput(
    long? Requests,
    IReadOnlyList<(string Kind, long Count)> Errors,
    IReadOnlyList<(double Milliseconds, long Count)> Answered,
    IReadOnlyList<(double Milliseconds, long Count)> Failed)
{
    public void AddTo(ToolResults results)
    {
        // Counts stop at a limit, so they are added one by one.
        IEnumerable<long> counts = Requests is { } all
            ? [all]
            : Answered.Select(latency => latency.Count).Concat(Errors.Select(error => error.Count));
        foreach (var count in counts) results.Count(count);
        foreach (var (kind, count) in Errors) results.AddErrors(kind, count);
        foreach (var (milliseconds, count) in Answered) results.AddLatency(milliseconds, count);
        foreach (var (milliseconds, count) in Failed) results.AddFailedLatency(milliseconds, count);
    }
}

using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Results.Tools.Outputs;

/// <summary>Decides what the sums of autocannon count as.</summary>
/// <param name="Errors">Requests without an answer, with the timeouts.</param>
/// <param name="Mismatches">Answers with an unexpected body.</param>
public sealed record AutocannonOutput(
    long Answers,
    long Errors,
    long Timeouts,
    long Mismatches,
    IReadOnlyList<(string Status, long Count)> Statuses,
    IReadOnlyList<(double Percent, double Milliseconds)> Percentiles)
{
    /// <param name="timeoutMilliseconds">How long autocannon waits; null if that is not known.</param>
    public void AddTo(ToolResults results, double? timeoutMilliseconds)
    {
        results.Count(Answers + Errors);
        results.AddTimeouts(Timeouts, timeoutMilliseconds);
        results.AddErrors("connection failed", Errors - Timeouts);
        var badStatuses = results.AddStatuses(Statuses);
        // An answer with a bad status has an unexpected body, too.
        results.AddErrors("unexpected body", Mismatches - badStatuses);
        results.AddPercentiles(Percentiles, Answers);
    }

    /// <summary>Tells the user of requests that were sent, and are neither answers nor errors.</summary>
    /// <param name="openMax">How many requests its connections carry at once.</param>
    public void NoteUncounted(ToolResults results, double sent, double openMax, decimal? rate)
    {
        // Requests are open at the end. With a rate, it also counts those of the first second twice.
        var open = openMax + (double)(rate ?? 0);
        results.Note(
            "the target closed a connection without a response; autocannon does not count such a request",
            (long)Math.Max(0, sent - open - Answers - Errors));
    }
}

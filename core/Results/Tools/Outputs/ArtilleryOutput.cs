using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Results.Tools.Outputs;

/// <summary>Decides what the sums of Artillery count as. Its errors are those of users, not of requests.
/// </summary>
/// <param name="Timed">How many latencies the percentiles stand for.</param>
public sealed record ArtilleryOutput(
    long Requests,
    IReadOnlyList<(string Status, long Count)> Statuses,
    IReadOnlyList<(string Error, long Count)> Errors,
    IReadOnlyList<(double Percent, double Milliseconds)> Percentiles,
    long Timed)
{
    public void AddTo(ToolResults results)
    {
        results.Count(Requests);
        var badStatuses = results.AddStatuses(Statuses);
        var answers = Statuses.Aggregate(0L, (sum, status) => ToolResults.Sum(sum, status.Count));
        AddErrors(Math.Max(0, results.Requests - answers), badStatuses, results);
        results.AddPercentiles(Percentiles, Timed);
    }

    private static bool IsFailedCheck(string error) =>
        error.StartsWith("Failed capture", StringComparison.Ordinal)
        || error.StartsWith("Failed expectations", StringComparison.Ordinal);

    private void AddErrors(long unanswered, long badStatuses, ToolResults results)
    {
        var failedChecks = 0L;
        foreach (var (error, count) in Errors)
        {
            if (IsFailedCheck(error))
            {
                failedChecks = ToolResults.Sum(failedChecks, count);
                results.Note("a check of the script failed", error, count);
                continue;
            }

            // Errors of the network have codes, such as ECONNRESET.
            var lost = error.Any(char.IsLower) ? 0 : Math.Clamp(count, 0, unanswered);
            unanswered -= lost;
            if (ErrorText.IsTimeout(error)) results.AddTimeouts(lost, null, error);
            else results.AddErrors(error, lost);
            results.AddScriptErrors(error, count - lost);
        }

        results.AddErrors("no answer", unanswered);
        // A check mostly fails on a bad status, too.
        results.AddErrors("check failed", failedChecks - badStatuses);
    }
}

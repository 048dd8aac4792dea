using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Counts the retries of one job over all its datacenters.</summary>
/// <param name="total">The job's budget.</param>
/// <param name="cap">The limit of each workflow.</param>
public sealed class RetryTally(int total, int cap)
{
    private readonly SortedMap<(int Slot, int Workflow), int> _used = [];

    /// <summary>The attempt after a handover is free, so it keeps the number.</summary>
    public static AttemptKey WithoutHandovers(AttemptKey attempt, SortedKeys<AttemptKey> handedOver) =>
        attempt with
        {
            Attempt = attempt.Attempt - Enumerable.Range(1, attempt.Attempt - 1)
                .Count(earlier => handedOver.Contains(attempt with { Attempt = earlier })),
        };

    /// <summary>Returns the limit that is exceeded, or null. A repeat counts nothing.</summary>
    /// <param name="attempt">Numbered without its handovers.</param>
    public string? Count(AttemptKey attempt)
    {
        var key = (attempt.Slot.Slot, attempt.Workflow);
        _used[key] = Math.Max(_used.GetValueOrDefault(key), attempt.Attempt - 1);
        var ofWorkflow = _used.Where(one => one.Key.Workflow == attempt.Workflow).Sum(one => one.Value);
        if (ofWorkflow > cap)
            return $"with {attempt} its workflow has used {ofWorkflow} retries over all datacenters; "
                + $"{cap} are allowed";
        return _used.Values.Sum() is var ofJob && ofJob > total
            ? $"with {attempt} {attempt.Slot.Job} has used {ofJob} retries; {total} are allowed"
            : null;
    }
}

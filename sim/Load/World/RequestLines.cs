using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Load.World;

/// <summary>Counts what a generator would write for <c>--requests</c>.</summary>
internal sealed class RequestLines
{
    private (long Requests, long Errors, long Timed) _counts;

    public void Take(List<LoggedRequest> ended)
    {
        foreach (var request in ended.Where(request => !request.IsWarmUp))
        {
            _counts.Requests++;
            if (request.Error is not null) _counts.Errors++;
            if (request.Latency is not null) _counts.Timed++;
        }
    }

    /// <summary>Null if it has each request of these numbers, which other rules judge.</summary>
    public string? Compare(AttemptStats stats)
    {
        var parts = stats.Apart.SelectMany(apart => apart.Steps).Append<RequestCounts>(stats).ToList();
        var counted = (
            parts.Sum(part => part.Requests), parts.Sum(part => part.Errors),
            parts.Sum(part => part.Succeeded.Count + part.Failed.Count));
        return counted == _counts
            ? null
            : $"requests, errors and latencies are {counted}, and {_counts} as lines";
    }
}

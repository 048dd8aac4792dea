using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Sim.Search.Monitors;

/// <summary>Counts the retries of one job over all its datacenters.</summary>
/// <param name="total">The job's budget.</param>
/// <param name="cap">The limit of each workflow.</param>
public sealed class RetryTally(int total, int cap)
{
    private readonly SortedMap<(int Slot, int Workflow), int> _used = [];
    private readonly SortedKeys<SlotKey> _moved = [];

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
        return FindExcess($"{attempt}");
    }

    /// <summary>The same for a part that leaves this slot. No workflow pays for that.</summary>
    public string? CountMove(SlotKey from)
    {
        _moved.Add(from);
        return FindExcess($"the move from {from}");
    }

    private string? FindExcess(string cause) => _used.Values.Sum() + _moved.Count is var used && used > total
        ? $"with {cause} its job has used {used} retries; {total} are allowed"
        : null;
}

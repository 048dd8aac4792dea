using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>Cores of a worker that are in use, and when they should be free.</summary>
public readonly record struct CoreUse(Instant End, NodeId Worker, int Cores)
{
    private static readonly Duration Moment = Duration.FromMilliseconds(1);

    /// <summary>The cores of running work.</summary>
    /// <param name="length">Its duration with that of the workflows that follow it.</param>
    public static CoreUse Of(ActiveDispatch work, Duration length, Instant now)
    {
        // Most work ends a moment after its time. The later it is, the later it will be.
        var late = now - work.DispatchedAt - work.Duration;
        var own = late < Duration.Zero
            ? work.RemainingAt(now)
            : Duration.Longer(Duration.Shorter(late, work.ExpectedEndAfter(now)), Moment);
        return new CoreUse(now + own + (length - work.Duration), work.Worker, work.Cores);
    }
}

/// <summary>The cores that are in use, by their ends.</summary>
/// <param name="running">Only read if somebody asks for the ends. Most plans need none.</param>
public sealed class BusyCores(IEnumerable<CoreUse> running)
{
    private List<CoreUse> _uses = [];
    private bool _isRead;

    /// <summary>Soonest first.</summary>
    public IReadOnlyList<CoreUse> InOrder
    {
        get
        {
            if (_isRead) return _uses;
            _isRead = true;
            _uses = [.. running.Concat(_uses).OrderBy(use => use.End)];
            return _uses;
        }
    }

    /// <summary>Work starts on these seats.</summary>
    public void Add(IReadOnlyList<Seat> seats, Instant now)
    {
        foreach (var (worker, need) in seats)
        {
            var end = now + need.Length;
            var at = _isRead ? _uses.FindLastIndex(use => use.End <= end) + 1 : _uses.Count;
            _uses.Insert(at, new CoreUse(end, worker, need.Cores));
        }
    }

    /// <summary>Frees the cores of all work that has ended by then.</summary>
    public void EndUntil(Instant then, FreeCores free)
    {
        var ended = InOrder.TakeWhile(use => use.End <= then).ToList();
        foreach (var use in ended) free.Give(use.Worker, use.Cores);
        _uses.RemoveRange(0, ended.Count);
    }
}

using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Calls;

/// <summary>A client's request that is being forwarded.</summary>
/// <param name="Hops">How many gates it has passed.</param>
/// <param name="Until">When the caller gets a refusal.</param>
internal sealed record Asked(Caller Caller, int Hops, ClientRequest Request, Instant Until)
{
    /// <summary>Whether another gate was asked and never answered, and may have carried it out.</summary>
    public bool MayBeDone { get; init; }
}

/// <summary>Requests that wait for a gate that can answer them. All are tried again when a leader changes,
/// and at an interval.</summary>
[Fingerprinted]
internal sealed partial class PostponedRequests(Duration retryInterval)
{
    private readonly SortedMap<long, Asked> _requests = [];
    [NotInFingerprint("follows from _requests")]
    private readonly DeadlineQueue<long> _deadlines = new();
    private Instant _retryAt = Instant.Never;
    private long _added;

    public int Count => _requests.Count;

    public Instant NextDeadline => Instant.Sooner(_deadlines.NextDeadline, _retryAt);

    public void Add(Asked request, Instant now)
    {
        _requests.Add(++_added, request);
        _deadlines.Set(_added, request.Until);
        _retryAt = Instant.Sooner(_retryAt, now + retryInterval);
    }

    public bool IsRetryDue(Instant now) => _retryAt <= now;

    /// <summary>Takes all of them, in the order in which they came.</summary>
    public IReadOnlyList<Asked> TakeAll()
    {
        List<Asked> taken = [.. _requests.Values];
        foreach (var number in _requests.Keys) _deadlines.Remove(number);
        _requests.Clear();
        _retryAt = Instant.Never;
        return taken;
    }

    /// <summary>Takes the next request that has waited as long as it may.</summary>
    public bool TryPop(Instant now, [NotNullWhen(true)] out Asked? request)
    {
        request = null;
        if (!_deadlines.TryPop(now, out var number) || !_requests.Remove(number, out request)) return false;
        if (_requests.Count == 0) _retryAt = Instant.Never;
        return true;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_deadlines.Count == _requests.Count);
        Invariant.Holds(_requests.Count == 0 == (_retryAt == Instant.Never));
    }
}

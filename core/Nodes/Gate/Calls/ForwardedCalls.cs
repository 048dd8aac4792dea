using System.Diagnostics.CodeAnalysis;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Calls;

/// <summary>A call that another gate was asked to answer.</summary>
/// <param name="Gather">The combined answer that this one is a part of; null if it is the whole
/// answer.</param>
internal sealed record ForwardedCall(Asked Asked, NodeId To, Message.ClientCall Call, Gather? Gather)
{
    public bool IsSubmission => Asked.Request is ClientRequest.SubmitJob;

    /// <summary>Whether the request can safely be carried out twice.</summary>
    public bool IsRepeatable => Gather is null;
}

/// <summary>Calls to other gates that are not answered yet.</summary>
[Fingerprinted]
internal sealed partial class ForwardedCalls
{
    private readonly SortedMap<long, ForwardedCall> _calls = [];
    private readonly DeadlineQueue<long> _deadlines = new();

    public int Count => _calls.Count;

    [field: NotInFingerprint("follows from _calls")]
    public int Submissions { get; private set; }

    public Instant NextDeadline => _deadlines.NextDeadline;

    public void Add(ForwardedCall call, Instant deadline)
    {
        _calls.Add(call.Call.CallId, call);
        _deadlines.Set(call.Call.CallId, deadline);
        if (call.IsSubmission) Submissions++;
    }

    /// <summary>Takes the call that this gate answered; false if no such call is open.</summary>
    public bool TryTake(long callId, NodeId gate, [NotNullWhen(true)] out ForwardedCall? call)
    {
        if (!_calls.TryGetValue(callId, out call) || call.To != gate) return false;
        Remove(call);
        return true;
    }

    public bool TryPop(Instant now, [NotNullWhen(true)] out ForwardedCall? call)
    {
        call = null;
        if (!_deadlines.TryPop(now, out var callId)) return false;
        call = _calls[callId];
        Remove(call);
        return true;
    }

    /// <summary>Takes the requests that may be carried out twice, of the calls that are meant.</summary>
    public IReadOnlyList<Asked> TakeRepeatable(Func<ForwardedCall, bool> isMeant)
    {
        List<ForwardedCall> taken = [.. _calls.Values.Where(call => call.IsRepeatable && isMeant(call))];
        taken.ForEach(Remove);
        return [.. taken.Select(call => call.Asked with { MayBeDone = true })];
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_deadlines.Count == _calls.Count);
        Invariant.Holds(Submissions == _calls.Values.Count(call => call.IsSubmission));
    }

    private void Remove(ForwardedCall call)
    {
        _calls.Remove(call.Call.CallId);
        _deadlines.Remove(call.Call.CallId);
        if (call.IsSubmission) Submissions--;
    }
}

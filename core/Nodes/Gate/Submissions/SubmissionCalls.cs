using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Nodes.Gate.Submissions;

/// <summary>Remembers the newest submissions from other nodes, so that a repeated call is carried out only
/// once.</summary>
[Fingerprinted]
internal sealed partial class SubmissionCalls(int countMax)
{
    /// <summary>A gate that lets few clients wait still remembers this many calls.</summary>
    public const int CountMin = 1000;

    private readonly SortedMap<Caller, JobId?> _jobs = [];
    private readonly Queue<Caller> _order = new();

    /// <summary>Whether the call is known. The job is null until it is created.</summary>
    public bool TryGet(Caller caller, out JobId? job) => _jobs.TryGetValue(caller, out job);

    public void Add(Caller caller)
    {
        _jobs.Add(caller, null);
        _order.Enqueue(caller);
        if (_order.Count > countMax) _jobs.Remove(_order.Dequeue());
    }

    public void Became(Caller caller, JobId job)
    {
        if (_jobs.ContainsKey(caller)) _jobs[caller] = job;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_order.Count <= countMax);
        Invariant.Holds(_order.Count == _jobs.Count);
    }
}

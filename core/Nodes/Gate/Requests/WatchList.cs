using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Nodes.Gate.Requests;

/// <summary>Callers that wait for a change of a job, with their deadlines.</summary>
[Fingerprinted]
internal sealed partial class WatchList
{
    private readonly SortedMap<Caller, JobId> _jobs = [];
    [NotInFingerprint("follows from _jobs")]
    private readonly SortedMap<JobId, SortedKeys<Caller>> _callers = [];
    private readonly DeadlineQueue<Caller> _deadlines = new();

    public int Count => _jobs.Count;

    public Instant NextDeadline => _deadlines.NextDeadline;

    /// <summary>The jobs that are watched.</summary>
    public IReadOnlyCollection<JobId> Jobs => _callers.Keys;

    public void Add(Caller caller, JobId job, Instant deadline)
    {
        Remove(caller);
        _jobs.Add(caller, job);
        if (!_callers.TryGetValue(job, out var callers)) _callers.Add(job, callers = []);
        callers.Add(caller);
        _deadlines.Set(caller, deadline);
    }

    /// <summary>Removes and returns everyone who watches this job.</summary>
    public IReadOnlyList<Caller> Take(JobId job)
    {
        if (!_callers.TryGetValue(job, out var callers)) return [];
        List<Caller> taken = [.. callers];
        foreach (var caller in taken) Remove(caller);
        return taken;
    }

    /// <summary>Takes the next caller that has waited as long as it may.</summary>
    public bool TryPop(Instant now, out Caller caller, out JobId job)
    {
        job = default;
        if (!_deadlines.TryPop(now, out caller)) return false;
        job = _jobs[caller];
        Remove(caller);
        return true;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(_deadlines.Count == _jobs.Count);
        Invariant.Holds(_callers.Values.Sum(callers => callers.Count) == _jobs.Count);
        foreach (var (caller, job) in _jobs) Invariant.Holds(_callers[job].Contains(caller));
    }

    private void Remove(Caller caller)
    {
        if (!_jobs.Remove(caller, out var job)) return;
        _callers[job].Remove(caller);
        if (_callers[job].Count == 0) _callers.Remove(job);
        _deadlines.Remove(caller);
    }
}

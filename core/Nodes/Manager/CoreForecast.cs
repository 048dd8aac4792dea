using Hyperscale.Det.Capacity;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>Estimates when cores become free, and how long reserved slots wait for them.</summary>
internal sealed class CoreForecast(
    DispatchContext context, WorkerPool workers, CoreClaims claims, Pauses pauses)
{
    private readonly SortedMap<SlotKey, CoreWait> _waits = [];
    private Instant _estimatedAt = Instant.Zero;

    /// <summary>Workflows of started slots that wait for cores, without those being placed.</summary>
    public int Queued => context.Ledger.Ready.Count - pauses.Count - claims.Placings.Keys.Count(IsReady);

    /// <summary>What the gates are told about running and waiting work.</summary>
    public HeartbeatCapacity Capacity()
    {
        var oldest = claims.Oldest;
        var pending = Pending().ToLookup(
            one => one.Reserved is { } key && claims.IsLent(key, oldest), one => one.Work);
        return HeartbeatCapacity.Of(
            workers.CoresOffered, [.. Active()], [.. pending[false]], context.Now, [.. pending[true]]);
    }

    /// <summary>Estimates when the slot gets cores for its first workflows. Ready workflows and earlier
    /// reservations come before it. Zero if its cores are held.</summary>
    /// <param name="age">How old the estimate may be.</param>
    public CoreWait WaitOf(SlotRecord slot, Duration age)
    {
        if (!slot.IsReserved || claims.IsHeldFor(slot.Key)) return default;
        if (!_waits.ContainsKey(slot.Key) || context.Now - _estimatedAt > age) Estimate();
        return _waits[slot.Key];
    }

    /// <summary>The workers that first have their cores free at the same time; none if too few are large
    /// enough.</summary>
    public IReadOnlyList<NodeId> FirstFor(CoreNeed need) => Schedule().FirstFor(need)?.Workers ?? [];

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(_estimatedAt);
        fingerprint.Add((long)_waits.Count);
        foreach (var (slot, wait) in _waits)
        {
            slot.AddTo(ref fingerprint);
            fingerprint.Add(wait.Wait.Nanoseconds);
            fingerprint.Add((long)wait.Ahead);
        }
    }

    /// <summary>When the cores of each worker become free.</summary>
    private CoreSchedule Schedule()
    {
        var ends = new CoreSchedule();
        foreach (var worker in workers.Views)
            if (workers.TakesWork(worker.Id)) ends.AddWorker(worker.Id, worker.Cores);
        foreach (var dispatch in Active().Where(active => workers.TakesWork(active.Worker)))
            ends.AddRunning(dispatch.Worker, dispatch.Cores, dispatch.ExpectedEndAfter(context.Now));
        return ends;
    }

    /// <summary>Estimates all slots at once, which costs no more than the last one alone.</summary>
    private void Estimate()
    {
        _estimatedAt = context.Now;
        _waits.Clear();
        List<(SlotKey? Reserved, PendingWorkflow Work)> pending = [.. Pending()];
        var starts = ExecutionTimeEstimator.Of(
            workers.CoresOffered, [.. Active()], [.. pending.Select(one => one.Work)], context.Now).Starts;
        CoreSchedule? schedule = null;
        for (var i = 0; i < pending.Count; i++)
        {
            if (pending[i].Reserved is not { } slot || _waits.ContainsKey(slot)) continue;
            var need = CoreNeed.Of(context.Ledger.Find(slot)!.Spec.Workflows.First(w => w.IsFirst));
            // Large enough workers may take no work at the moment.
            var start = workers.IsLargeEnoughFor(need) ? starts[i] : null;
            // Enough cores may be free, but on too few workers.
            if (start is { } pooled && need.Workers > 1)
                start = (schedule ??= Schedule()).FirstFor(need) is var (_, at)
                    ? Duration.Longer(pooled, at)
                    : null;
            // Zero would mean that the cores are held.
            _waits.Add(slot, new CoreWait(
                Duration.Longer(start ?? CoreWait.Unknown, Duration.FromMilliseconds(1)), i));
        }
    }

    /// <summary>All work that waits for cores, in order: ready workflows, then the first workflows of
    /// reserved slots.</summary>
    private IEnumerable<(SlotKey? Reserved, PendingWorkflow Work)> Pending()
    {
        foreach (var ready in context.Ledger.Ready)
        {
            if (claims.Placings.ContainsKey(ready.Key) || pauses.IsPaused(ready.Key)) continue;
            var spec = context.Ledger.SpecOf(ready.Key);
            yield return (null, new PendingWorkflow(spec.Cores, spec.Duration));
        }

        foreach (var reserved in context.Ledger.Reserved)
        {
            if (claims.IsHeldFor(reserved.Key)) continue;
            foreach (var workflow in reserved.Spec.Workflows)
                if (workflow.IsFirst)
                    yield return (reserved.Key, new PendingWorkflow(workflow.Cores, workflow.Duration));
        }
    }

    /// <summary>Work that uses cores: placed first, then held, then running. Work on lost workers uses
    /// none.</summary>
    private IEnumerable<ActiveDispatch> Active()
    {
        var ledger = context.Ledger;
        foreach (var (attempt, placing) in claims.Placings)
            if (workers.Contains(placing.Worker))
                yield return DispatchOf(attempt, placing.Worker, context.Now);
        var oldest = claims.Oldest;
        foreach (var (slot, hold) in claims.Holds.Where(hold => !claims.IsLent(hold.Key, oldest)))
            foreach (var held in hold.Cores)
                foreach (var worker in held.Workers)
                    yield return DispatchOf(slot.Job, held.Workflow, held.Spec, worker, context.Now);
        var stamp = context.Stamp();
        foreach (var attempt in ledger.LoadedWorkers.SelectMany(ledger.LiveOn).Order())
        {
            var workflow = ledger.Find(attempt)!;
            if (workers.Contains(workflow.Worker))
                yield return DispatchOf(
                    attempt, workflow.Worker, context.Now - (stamp - workflow.StartedAt));
        }
    }

    private ActiveDispatch DispatchOf(AttemptKey attempt, NodeId worker, Instant at) =>
        DispatchOf(attempt.Slot.Job, attempt.Workflow, context.Ledger.SpecOf(attempt), worker, at);

    private static ActiveDispatch DispatchOf(
        JobId job, int workflow, WorkflowSpec spec, NodeId worker, Instant at) =>
        new(job, workflow, worker, spec.Cores, at, spec.Duration, spec.Timeout);

    private bool IsReady(AttemptKey attempt) =>
        context.Ledger.Find(attempt.Slot)!.Workflows[attempt.Workflow].State == WorkflowState.Ready;
}

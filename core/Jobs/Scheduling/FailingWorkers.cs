using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>Finds the workers on which work fails that succeeds on others. They come last for a while.
/// </summary>
/// <remarks>Only a success elsewhere is proof, so work that fails everywhere blames nobody. Only the leading
/// manager knows this, and the next one learns it again.</remarks>
[Fingerprinted]
public sealed partial class FailingWorkers
{
    public static readonly Duration RanksLastFor = Duration.FromMinutes(10);

    private const int FailuresMax = 256;
    private static readonly Duration RememberedFor = Duration.FromMinutes(60);

    // Failures of work that has not succeeded since, oldest first.
    private readonly List<(EndedWork Work, Instant At)> _failures = [];
    private readonly SortedMap<NodeId, WorkerDoubt> _doubts = [];

    public bool IsEmpty => _failures.Count == 0 && _doubts.Count == 0;

    /// <summary>Why the worker comes last; null if it does not.</summary>
    public WorkerDoubt? FindDoubt(NodeId worker, Instant now) =>
        _doubts.TryGetValue(worker, out var doubt) && now - doubt.At < RanksLastFor ? doubt : null;

    /// <summary>The workers that come last for this work. Work may have no retry, and then its next
    /// job makes the comparison.</summary>
    public IEnumerable<NodeId> ListAvoided(ulong work, Instant now) => _failures
        .Where(one => one.Work.Id == work && one.Work.End != WorkEnd.Failed)
        .Select(one => one.Work.Worker)
        .Union(_doubts.Keys.Where(worker => FindDoubt(worker, now) is not null));

    public void OnEnded(EndedWork ended, Instant now)
    {
        _failures.RemoveAll(one => now - one.At >= RememberedFor);
        if (ended.End == WorkEnd.Succeeded)
        {
            OnSucceeded(ended, now);
            return;
        }

        if (_failures.Count == FailuresMax) _failures.RemoveAt(0);
        _failures.Add((ended, now));
    }

    /// <summary>The worker has restarted or is gone. An operator may have mended it.</summary>
    public void Forget(NodeId worker)
    {
        _doubts.Remove(worker);
        _failures.RemoveAll(one => one.Work.Worker == worker);
    }

    // Between two jobs, a user may have mended a script that failed.
    private static bool IsSameWork(EndedWork failed, EndedWork success) =>
        failed.Id == success.Id && (failed.Slot == success.Slot || failed.End != WorkEnd.Failed);

    private void OnSucceeded(EndedWork success, Instant now)
    {
        if (_doubts.GetValueOrDefault(success.Worker)?.Failed.Id == success.Id)
            _doubts.Remove(success.Worker);
        var failed = _failures.Select(one => one.Work).Where(work => IsSameWork(work, success)).ToList();
        _failures.RemoveAll(one => IsSameWork(one.Work, success));
        // It has failed on this worker too, so something else has changed.
        if (failed.Exists(work => work.Worker == success.Worker)) return;

        foreach (var work in failed.DistinctBy(work => work.Worker))
        {
            var earlier = _doubts.GetValueOrDefault(work.Worker);
            var isRepeat = earlier?.Failed.Id == work.Id && now - earlier.At < RememberedFor;
            // Between two jobs, an operator may have installed the program everywhere.
            var isProven = work.End == WorkEnd.DidNotStart && work.Slot == success.Slot;
            _doubts[work.Worker] = new(work, success.Worker, isRepeat || isProven, now);
        }
    }
}

public enum WorkEnd : byte { Succeeded, Failed, DidNotStart, AllRequestsFailed }

/// <summary>An attempt that has ended by itself.</summary>
/// <param name="Id">Equal for the same workflow in any job.</param>
public readonly record struct EndedWork(ulong Id, SlotKey Slot, NodeId Worker, WorkEnd End);

/// <param name="IsSure">Whether the work did not even start and its retry did, or this is the second time.
/// One failure can be chance.</param>
public sealed record WorkerDoubt(EndedWork Failed, NodeId SucceededOn, bool IsSure, Instant At);

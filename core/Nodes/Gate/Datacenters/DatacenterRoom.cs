using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Datacenters;

/// <summary>What a job asks of a datacenter.</summary>
internal sealed record JobDemand(WallTime Submitted, DatacenterChoice Datacenters, JobNeeds Needs);

/// <summary>The idle cores of a datacenter by its last heartbeat, less what this gate moved there.</summary>
[Fingerprinted]
internal sealed partial class DatacenterRoom
{
    [NotInFingerprint("the board adds it")]
    private readonly Message.ManagerHeartbeat _told;
    private readonly FreeCores _free;

    /// <param name="told">A heartbeat that came at <paramref name="at"/>.</param>
    public DatacenterRoom(Message.ManagerHeartbeat told, Instant at)
    {
        // Older managers do not tell their workers one by one.
        var largest = Math.Max(1, told.LargestFree ?? told.LargestWorkerCores);
        var unkept = told.Free?.Each() ?? Enumerable.Range(0, told.Workers)
            .Select(worker => (int)Math.Clamp(told.CoresFree - ((long)worker * largest), 0, largest));
        var workers = (told.Held?.Idle?.Each() ?? unkept).Zip(
            unkept.Concat(Enumerable.Repeat(0, told.Workers)),
            (idle, spare) => new WorkerCores(default, idle, idle) { Spare = spare });
        (_told, _free, At) = (told, new FreeCores(workers), at);
        Idle = _free.Total;
    }

    private DatacenterRoom(DatacenterRoom room, long debited) =>
        (_told, _free, At, Left) = (room._told, room._free.Copy(), room.At, room.Idle - debited);

    public string Name => _told.Datacenter;

    /// <summary>When the heartbeat came.</summary>
    public Instant At { get; }

    /// <summary>Idle cores that the heartbeat told.</summary>
    [field: NotInFingerprint("follows from the heartbeat")]
    public int Idle { get; }

    /// <summary>Limit for all further work together.</summary>
    [field: NotInFingerprint("only limits a draft")]
    public long Left { get; private set; } = long.MaxValue;

    /// <summary>A copy to try moves on.</summary>
    /// <param name="debited">Cores that gates have dispatched there, and that no heartbeat shows yet.</param>
    public DatacenterRoom Draft(long debited) => new(this, debited);

    /// <summary>What the job would begin with there.</summary>
    public IReadOnlyList<CoreNeed> BeginningOf(JobNeeds job) =>
        _told.Sizes is { } sizes ? FreeCores.BeginningOf(job, sizes.Each()) : job.First;

    /// <summary>Whether the manager would give the job its cores at once.</summary>
    public bool Fits(JobDemand job, Instant now)
    {
        var needs = BeginningOf(job.Needs);
        var mayUseKept = MayUseKept(needs, job.Submitted, now);
        if (CoreAsk.CoresOf(needs) > Left || !_free.Fits(needs, mayUseKept)) return false;
        if (job.Datacenters.Count == 1) return true;
        var left = _free.Copy();
        foreach (var older in _told.Offered.Where(bid => bid.Submitted <= job.Submitted))
            left.TryTake([CoreNeed.Of(older)]);
        return left.Fits(needs, mayUseKept);
    }

    /// <summary>Counts the work as placed, if it fits.</summary>
    public void Take(IReadOnlyList<CoreNeed> needs, WallTime submitted, Instant now)
    {
        if (_free.TryTake(needs, MayUseKept(needs, submitted, now)) is not null)
            Left -= CoreAsk.CoresOf(needs);
    }

    private bool MayUseKept(IReadOnlyList<CoreNeed> needs, WallTime submitted, Instant now) =>
        _told.Held is { } held
        && (submitted < held.Submitted || CoreAsk.EndsWithin(needs, held.NeededIn - (now - At)));
}

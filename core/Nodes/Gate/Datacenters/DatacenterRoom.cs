using Hyperscale.Det.Decisions.CapacitySpillover;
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
    [NotInFingerprint("follows from the heartbeat")]
    private readonly FreeingStep _room;

    // Null until work is placed.
    private FreeCores? _left;

    /// <param name="told">A heartbeat that came at <paramref name="at"/>.</param>
    public DatacenterRoom(Message.ManagerHeartbeat told, Instant at)
    {
        (_told, _room, At) = (told, Read(told), at);
        Idle = (_room.Idle ?? _room.Free).Total;
    }

    private DatacenterRoom(DatacenterRoom room, long debited) =>
        (_told, _room, _left, At, Left) = (room._told, room._room, room._left, room.At, room.Idle - debited);

    public string Name => _told.Datacenter;

    /// <summary>When the heartbeat came.</summary>
    public Instant At { get; }

    /// <summary>Idle cores that the heartbeat told.</summary>
    [field: NotInFingerprint("follows from the heartbeat")]
    public int Idle { get; }

    /// <summary>Limit for all further work together.</summary>
    [field: NotInFingerprint("only limits a draft")]
    public long Left { get; private set; } = long.MaxValue;

    /// <summary>What a new job finds at once.</summary>
    public static FreeingStep Read(Message.ManagerHeartbeat told) =>
        new(Duration.Zero, told.Free ?? CoresByWorker.Of([]))
        {
            Idle = told.Held?.Idle,
            NeededIn = told.Held?.NeededIn ?? Duration.Zero,
            HasWaiter = told.Capacity?.PendingWorkflowCount > 0,
        };

    /// <summary>A copy to try moves on.</summary>
    /// <param name="debited">Cores that gates have dispatched there, and that no heartbeat shows yet.</param>
    public DatacenterRoom Draft(long debited) => new(this, debited);

    /// <summary>Whether nothing was placed here, and the heartbeat tells of no further cores.</summary>
    public bool HasAllOf(Message.ManagerHeartbeat next) =>
        _left is null && _told.Offered.Count == 0 && _room.Covers(Read(next));

    /// <summary>What the job would begin with there.</summary>
    public IReadOnlyList<CoreNeed> BeginningOf(JobNeeds job) => job.GetBeginning(_told.Sizes?.Each());

    /// <summary>Whether the manager would give the job its cores at once.</summary>
    public bool Fits(JobDemand job, Instant now)
    {
        var needs = BeginningOf(job.Needs);
        var room = IsEarlier(job.Submitted)
            ? new FreeingStep(Duration.Zero, _room.Idle ?? _room.Free)
            : _room with { NeededIn = _room.NeededIn - (now - At) };
        if (CoreNeed.CountCores(needs) > Left || !job.Needs.CanStartOn(room, _told.Sizes)) return false;
        var older = _told.Offered.Where(bid => job.Datacenters.Count > 1 && bid.Submitted <= job.Submitted);
        if (_left is null && !older.Any()) return true;
        var left = CopyLeft(now);
        foreach (var bid in older) left.TryTake([CoreNeed.Of(bid)], Rank.Waiting);
        return left.Fits(needs, RankOf(job.Submitted));
    }

    /// <summary>Counts the work as placed, if it fits.</summary>
    public void Take(IReadOnlyList<CoreNeed> needs, WallTime submitted, Instant now)
    {
        var left = CopyLeft(now);
        if (left.TryTake(needs, RankOf(submitted))) (_left, Left) = (left, Left - CoreNeed.CountCores(needs));
    }

    private bool IsEarlier(WallTime submitted) => submitted < _told.Held?.Submitted;

    private Rank RankOf(WallTime submitted) => IsEarlier(submitted) ? Rank.Waiting : Rank.New;

    private FreeCores CopyLeft(Instant now)
    {
        if (_left is not null) return _left.CopyAt(now);

        var booked = new CoreUse(0, Instant.Never) { From = At + _room.NeededIn, Rank = Rank.Waiting };
        var workers = (_room.Idle ?? _room.Free).Each().Zip(
            _room.Free.Each().Concat(Enumerable.Repeat(0, _told.Workers)),
            (idle, free) =>
                new WorkerCores(default, idle).With(booked with { Cores = Math.Max(0, idle - free) }));
        return new FreeCores(workers, now);
    }
}

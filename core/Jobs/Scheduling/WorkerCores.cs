using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>Cores of a worker that work uses until its expected end, or that are booked for it.</summary>
public readonly record struct CoreUse(int Cores, Instant End)
{
    /// <summary>When booked work is to start; null if it runs.</summary>
    public Instant? From { get; init; }

    /// <summary>Of a booking's job.</summary>
    public Rank Rank { get; init; }

    /// <summary>Work that is late still needs its whole time. What runs has not ended yet.</summary>
    internal Instant EndAt(Instant now) => From is { } from
        ? from < now ? now + (End - from) : End
        : End > now ? End : now + CoreNeed.LengthMin;
}

/// <summary>A worker that takes work, and what its cores are used and booked for.</summary>
/// <param name="IsPressed">Whether it is under high pressure.</param>
[Fingerprinted]
public sealed partial record WorkerCores(NodeId Id, int Cores, bool IsPressed = false)
{
    // By their ends. The array never changes, so copies of a plan share it.
    private CoreUse[] _uses = [];
    private int _bookings;

    /// <summary>Can exceed its cores, as with <c>after</c> steps.</summary>
    public int Used { get; private init; }

    public int Free => Math.Max(0, Cores - Used);

    public IReadOnlyList<CoreUse> Uses => _uses;

    public WorkerCores With(CoreUse use)
    {
        var at = _uses.Length;
        while (at > 0 && _uses[at - 1].End > use.End) at--;
        return Change([.. _uses.AsSpan(0, at), use, .. _uses.AsSpan(at)], use, sign: 1);
    }

    public WorkerCores Without(CoreUse use)
    {
        var at = Array.IndexOf(_uses, use);
        Invariant.Holds(at >= 0);
        return Change([.. _uses.AsSpan(0, at), .. _uses.AsSpan(at + 1)], use, sign: -1);
    }

    /// <summary>The cores that a job of this rank can have for all of that time.</summary>
    public int CountRoom(Instant from, Instant until, Rank rank, Instant now)
    {
        if (_bookings == 0 && from == now) return Free;
        var room = CountRoomAt(from, rank, now);
        foreach (ref readonly var use in _uses.AsSpan())
            if (use.From is { } start && start > from && start < until && use.Rank.IsBefore(rank))
                room = Math.Min(room, CountRoomAt(start, rank, now));
        return Math.Max(0, room);
    }

    /// <summary>The first time from then on at which the need fits here.</summary>
    public Instant FindStart(CoreNeed need, Instant from, Rank rank, Instant now)
    {
        if (need.Cores > Cores) return Instant.Never;
        var free = Cores - Used;
        foreach (ref readonly var use in _uses.AsSpan())
        {
            if (free >= need.Cores) break;
            if (use.From is null) (free, from) = (free + use.Cores, Instant.Later(from, use.EndAt(now)));
        }

        while (_bookings > 0 && CountRoom(from, from + need.Length, rank, now) < need.Cores)
            from = FindEndAfter(from, now);
        return from;
    }

    public Instant FindEndAfter(Instant at, Instant now)
    {
        var next = Instant.Never;
        foreach (ref readonly var use in _uses.AsSpan())
            if (use.EndAt(now) is var end && end > at) next = Instant.Sooner(next, end);
        return next;
    }

    /// <summary>When a booking first needs a core that is free now; never if none does.</summary>
    public Instant FindFirstNeed(Instant now)
    {
        var first = Instant.Never;
        if (_bookings == 0 || Free == 0) return first;
        foreach (var use in _uses)
            if (use.From < first
                && CountRoomAt(Instant.Later(use.From.Value, now), Rank.New, now) < Free)
                first = Instant.Later(use.From.Value, now);
        return first;
    }

    private int CountRoomAt(Instant at, Rank rank, Instant now)
    {
        var room = Cores;
        foreach (ref readonly var use in _uses.AsSpan())
            if ((use.From is not { } from || (from <= at && use.Rank.IsBefore(rank))) && use.EndAt(now) > at)
                room -= use.Cores;
        return room;
    }

    private WorkerCores Change(CoreUse[] uses, CoreUse use, int sign) => use.From is null
        ? this with { _uses = uses, Used = Used + (sign * use.Cores) }
        : this with { _uses = uses, _bookings = _bookings + sign };
}

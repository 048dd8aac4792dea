using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>An item in a datacenter's queue: a ready workflow, or what a reserved slot begins with.</summary>
/// <param name="Key">The workflow's next attempt. Attempt 0 stands for the beginning of a slot.</param>
/// <param name="OthersAt">When the job's other datacenters expect cores; null if it waits for none.</param>
public readonly record struct CoreAsk(AttemptKey Key, IReadOnlyList<CoreNeed> Needs, Instant? OthersAt = null)
{
    /// <summary>For a part that is tried again alone, the index of its workflow's first part.</summary>
    public int? PartOf { get; init; }

    public bool IsBeginning => Key.Attempt == 0;

    /// <summary>How many workflows start with it.</summary>
    public int Workflows => Needs.Sum(need => need.Workers);

    /// <summary>All cores of such work.</summary>
    public static long CoresOf(IReadOnlyList<CoreNeed> needs)
    {
        var cores = 0L;
        for (var i = 0; i < needs.Count; i++) cores += (long)needs[i].Cores * needs[i].Workers;
        return cores;
    }

    /// <summary>Whether such work would give its cores back in less than this time.</summary>
    public static bool EndsWithin(IReadOnlyList<CoreNeed> needs, Duration time)
    {
        for (var i = 0; i < needs.Count; i++)
            if (needs[i].Length >= time) return false;
        return true;
    }
}

/// <summary>Cores that an item of the queue gets now.</summary>
public readonly record struct CoreGrant(CoreAsk Ask, IReadOnlyList<Seat> Seats);

/// <summary>Cores that the first waiting item gets at a later time.</summary>
public sealed record KeptCores(AttemptKey For, IReadOnlyList<Seat> Seats, Instant At);

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scheduling;

/// <summary>What gets the free cores of a datacenter.</summary>
/// <param name="Grants">Work that takes its cores now.</param>
/// <param name="Offers">Slots that wait for other datacenters, and could start on what is left. The next plan
/// may give these cores to others, so that jobs do not block each other.</param>
/// <param name="Kept">For the first item that cannot start, so that it does not starve.</param>
public sealed record CorePlan(
    IReadOnlyList<CoreGrant> Grants, IReadOnlyList<CoreGrant> Offers, KeptCores? Kept)
{
    /// <summary>Goes through the queue in order, and moves the granted cores from free to busy. Later work
    /// may pass the first waiting item if that does not delay it (EASY backfilling).</summary>
    /// <param name="previous">What the last plan kept.</param>
    public static CorePlan Schedule(
        FreeCores free, BusyCores busy, IEnumerable<CoreAsk> queue, KeptCores? previous, Instant now)
    {
        List<CoreGrant> grants = [];
        List<CoreAsk> together = [];
        KeptCores? kept = null;
        FreeCores? idle = null;
        free.Keep([], free);
        foreach (var ask in queue)
        {
            if (free.Total == 0 && (kept is not null || StillHolds(previous, ask, free)))
                return new CorePlan(grants, [], kept ?? previous);
            if (ask.OthersAt is not null)
            {
                together.Add(ask);
            }
            else if (free.TryTake(Apart(ask, grants), MayUseKept(ask, kept, now)) is { } seats)
            {
                Invariant.Holds(seats.Count == ask.Workflows);
                Invariant.Holds(seats.Sum(seat => (long)seat.Need.Cores) == CoreAsk.CoresOf(ask.Needs));
                Invariant.Holds(!seats.Any(seat => seat.Need.Except.Contains(seat.Worker)));
                grants.Add(new CoreGrant(ask, seats));
                busy.Add(seats, now);
                continue;
            }

            // Nothing is kept for work that waits for more or larger workers, here or elsewhere.
            if (kept is not null || ask.OthersAt == Instant.Never) continue;
            if ((idle ??= free.Idle()).Fits(ask.Needs)) kept = Keep(ask, free, busy, previous, now);
        }

        return new CorePlan(grants, together.Count == 0 ? [] : Offer(together, free.Copy(), kept, now), kept);
    }

    /// <summary>A part that is tried again also avoids the workers that this plan gave to other
    /// parts.</summary>
    private static IReadOnlyList<CoreNeed> Apart(CoreAsk ask, List<CoreGrant> grants)
    {
        if (ask.PartOf is null) return ask.Needs;
        var given = grants.Where(one => one.Ask.PartOf == ask.PartOf && one.Ask.Key.Slot == ask.Key.Slot);
        var need = ask.Needs.Single();
        return [need with { Avoids = [.. need.Avoids, .. given.Select(one => one.Seats[0].Worker)] }];
    }

    /// <summary>Whether the cores were kept for this item, and their workers still take work.</summary>
    private static bool StillHolds(KeptCores? previous, CoreAsk ask, FreeCores free) =>
        previous?.For == ask.Key && free.Idle().TryTake(previous.Seats);

    private static bool MayUseKept(CoreAsk ask, KeptCores? kept, Instant now) =>
        kept is null || kept.For == ask.Key || CoreAsk.EndsWithin(ask.Needs, kept.At - now);

    private static KeptCores? Keep(
        CoreAsk ask, FreeCores free, BusyCores busy, KeptCores? previous, Instant now)
    {
        var earliest = Instant.Later(now, ask.OthersAt ?? now);
        var kept = FirstFit(ask, free.Copy(), busy.InOrder, earliest);
        if (kept is null) return null;
        // The time never moves later. Otherwise work that runs too long would let ever more work pass.
        if (kept.At > earliest && kept.At >= previous?.At && previous.Seats.Count == kept.Seats.Count
            && StillHolds(previous, ask, free))
            kept = previous with { At = Instant.Later(previous.At, earliest) };

        Invariant.Holds(kept.At >= earliest);
        Invariant.Holds(kept.Seats.Count == ask.Workflows);
        Invariant.Holds(kept.For == ask.Key);
        var then = free.Copy();
        foreach (var use in busy.InOrder.TakeWhile(use => use.End <= kept.At))
            then.Give(use.Worker, use.Cores);
        free.Keep(kept.Seats, then);
        return kept;
    }

    /// <summary>Lets running work end until the item fits.</summary>
    private static KeptCores? FirstFit(CoreAsk ask, FreeCores free, IReadOnlyList<CoreUse> uses, Instant at)
    {
        var smallest = ask.Needs.Min(need => need.Cores);
        var isWorthATry = true;
        for (var next = 0; ; at = uses[next].End)
        {
            for (; next < uses.Count && uses[next].End <= at; next++)
                isWorthATry |= free.Give(uses[next].Worker, uses[next].Cores) >= smallest;
            if (isWorthATry && free.TryTake(ask.Needs) is { } seats) return new KeptCores(ask.Key, seats, at);
            if (next == uses.Count) return null;
            Invariant.Holds(uses[next].End > at);
            isWorthATry = false;
        }
    }

    private static List<CoreGrant> Offer(List<CoreAsk> together, FreeCores left, KeptCores? kept, Instant now)
    {
        List<CoreGrant> offers = [];
        foreach (var ask in together)
        {
            var mayUseKept = MayUseKept(ask, kept, now);
            var seats = kept?.For == ask.Key && left.AreFree(kept.Seats)
                ? kept.Seats
                : left.SeatsFor(ask.Needs, mayUseKept);
            if (seats is null) continue;
            Invariant.Holds(left.AreFree(seats));
            offers.Add(new CoreGrant(ask, seats));
            // A slot whose other datacenters have no cores yet cannot start, so it blocks no later slot.
            if (ask.OthersAt <= now) Invariant.Holds(left.TryTake(seats, mayUseKept));
        }

        return offers;
    }
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Cores;

/// <summary>The rules of the manual's page on waiting, by plain counting.</summary>
internal sealed class CoreTruth(int[] sizes, List<Work> queue, List<Work> running, Rules rules)
{
    public const string NoCoreTwice = "no-core-twice";
    public const string NoIdleCores = "no-idle-cores";
    public const string NoStarvation = "no-starvation";

    // The first job, and the soonest time at which it could ever expect its cores.
    private (Work Job, Instant At)? _turn;

    /// <summary>The oldest waiting job that the workers are large enough for.</summary>
    public Work? First => queue.Find(work => Fits(work, []));

    public int FreeOn(int worker, IEnumerable<Work> beside) =>
        sizes[worker] - beside.Sum(work => work.Workers.Count(one => one == worker) * work.Need.Cores);

    public void OnStart(Work work, Instant now)
    {
        var turn = TurnAt(now);
        queue.Remove(work);
        running.Add(work);
        var isApart = work.Workers.Distinct().Count() == work.Need.Workers;
        rules.Require(
            NoCoreTwice, isApart && work.Workers.All(worker => FreeOn(worker, running) >= 0),
            () => $"{work} gets the workers {string.Join(", ", work.Workers)}, which lack the cores");
        if (turn is not var (first, at) || first == work) return;
        // Work that is late counts as over, so it cannot excuse those that pass.
        rules.Require(
            NoStarvation, Fits(first, running.Where(one => one.PlannedEnd > Instant.Later(at, Soon(now)))),
            () => $"{work} starts at {now}, and takes cores that {first} was to get at {at}");
    }

    public void OnPlanned(Instant now)
    {
        if (TurnAt(now) is not var (first, at)) return;
        var idle = queue.Find(work => Fits(work, running) && (work == first || now + work.Need.Length < at));
        rules.Require(
            NoIdleCores, idle is null, () => $"{idle} waits at {now}; it fits, and would not delay {first}");
    }

    private static Instant Soon(Instant now) => now + Duration.FromMilliseconds(1);

    private (Work Job, Instant At)? TurnAt(Instant now)
    {
        if (First is not { } first) return _turn = null;
        var at = FirstFit(first, now);
        return _turn = (first, _turn?.Job == first ? Instant.Sooner(_turn.Value.At, at) : at);
    }

    private Instant FirstFit(Work work, Instant now) => running
        .Select(one => Instant.Later(one.PlannedEnd, Soon(now))).Append(now).Order()
        .First(at => Fits(work, running.Where(one => Instant.Later(one.PlannedEnd, Soon(now)) > at)));

    private bool Fits(Work work, IEnumerable<Work> beside) =>
        Enumerable.Range(0, sizes.Length).Count(worker => FreeOn(worker, beside) >= work.Need.Cores)
        >= work.Need.Workers;
}

using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Cores;

/// <summary>The rules of the manual's page on waiting, by plain counting.</summary>
/// <param name="started">In the order of their starts.</param>
internal sealed class CoreTruth(int[] sizes, List<Work> queue, List<Work> started, Rules rules)
{
    public const string NoCoreTwice = "no-core-twice";
    public const string NoIdleCores = "no-idle-cores";
    public const string NoStarvation = "no-starvation";
    public const string KeepsTurn = "keeps-turn";

    // Started jobs whose later workflows no earlier job and no surprise can have delayed.
    private readonly List<Work> _undisturbed = [];

    // The first job, and the soonest time at which it could ever expect its cores.
    private (Work Job, Instant At)? _turn;

    // The last job that was first beside later workflows.
    private Work? _beside;

    // When the first job starts, unless something unforeseen happens.
    private (Work Job, Instant At)? _promise;

    /// <summary>The oldest waiting job that the workers are large enough for.</summary>
    public Work? First => queue.Find(work => Fits(work.First, []));

    private bool HasLaterWork => started.Exists(work => work.Next is not null);

    public IEnumerable<Part> RunningAt(Instant now) =>
        started.SelectMany(work => work.Parts).Where(part => part.End > now);

    public void OnSurprise(Work job, bool isLate)
    {
        _undisturbed.RemoveAll(work => work != job || !isLate);
        _promise = null;
    }

    public void OnStart(Work work, Stage stage, IReadOnlyList<int> workers, Instant now)
    {
        var turn = TurnAt(now);
        var ahead = queue.Contains(work) ? ListAhead(work) : [];
        if (queue.Remove(work))
        {
            if (!HasLaterWork && IsAllAsPlanned(now)) _undisturbed.Add(work);
            started.Add(work);
        }

        var isReady = work.GetReadyAt(stage) <= now;
        stage.Begin(work, now, workers);
        rules.Require(
            NoCoreTwice,
            isReady && workers.Distinct().Count() == stage.Workers
            && workers.All(worker => FreeOn(worker, RunningAt(now)) >= 0),
            () => $"{work} gets the workers {string.Join(", ", workers)}, which lack the cores");
        JudgePassing(work, ahead, now);
        if (turn is not var (first, at) || first == work) return;
        // Work that is late counts as over, so it cannot excuse those that pass.
        rules.Require(
            NoStarvation,
            Fits(first.First, RunningAt(now).Where(one => one.PlannedEnd > Instant.Later(at, Soon(now)))),
            () => $"{work} starts at {now}, and takes cores that {first} was to get at {at}");
    }

    public void OnPlanned(Instant now)
    {
        List<Part> running = [.. RunningAt(now)];
        foreach (var work in _undisturbed.Where(one => one.Next is { } next && one.GetReadyAt(next) <= now))
        {
            var earlier = running.Where(part => started.IndexOf(part.Job) < started.IndexOf(work));
            rules.Require(
                KeepsTurn, !Fits(work.Next!, earlier), () => $"{work} waits at {now} for later jobs");
        }

        if (_promise is var (job, promised) && job == First)
            rules.Require(NoStarvation, now < promised, () => $"{job} was to start at {promised}");
        if (TurnAt(now) is not var (first, at)) return;
        if (_promise?.Job != first && IsAllAsPlanned(now)) _promise = (first, FirstFit(first, now));
        var idle = queue.Find(work => Fits(work.First, running) && (work == first || DelaysNobody(work)));
        rules.Require(
            NoIdleCores, idle is null, () => $"{idle} waits at {now}; it fits, and would delay nobody");

        // It ends before any earlier job could start.
        bool DelaysNobody(Work work) => work.Stages.Count == 1 && now + work.First.Length < at
            && ListAhead(work).All(earlier =>
                earlier.Stages.Count == 1 && now + work.First.Length < FirstFit(earlier, now));
    }

    /// <summary>With one worker and no later workflows, plain counting tells when each waiting job starts. No
    /// job that passes may change that.</summary>
    private void JudgePassing(Work work, List<Work> ahead, Instant now)
    {
        if (sizes.Length > 1 || !IsAllAsPlanned(now) || HasLaterWork) return;
        if (ahead.Append(work).Any(one => one.Stages.Count > 1)) return;

        var without = ListStarts(ahead, RunningAt(now).Where(part => part.Job != work), now);
        var with = ListStarts(ahead, RunningAt(now), now);
        var delayed = ahead.Where((_, place) => with[place] > without[place]).FirstOrDefault();
        rules.Require(NoStarvation, delayed is null, () => $"{work} starts at {now}, and delays {delayed}");
    }

    private List<Instant> ListStarts(List<Work> waiting, IEnumerable<Part> running, Instant now)
    {
        List<(Instant From, Instant Until, int Cores)> uses =
            [.. running.Select(part => (now, part.PlannedEnd, part.Cores))];
        return waiting.ConvertAll(work =>
        {
            var (cores, length) = (work.First.Cores, work.First.Length);
            var start = uses.Select(use => use.Until).Append(now).Order().First(from => uses
                .Select(use => use.From).Where(at => at > from && at < from + length).Append(from)
                .All(at => cores + UsedAt(at) <= sizes[0]));
            uses.Add((start, start + length, cores));
            return start;
        });

        int UsedAt(Instant at) => uses.Where(use => use.From <= at && at < use.Until).Sum(use => use.Cores);
    }

    private List<Work> ListAhead(Work work) =>
        [.. queue.TakeWhile(earlier => earlier != work).Where(earlier => Fits(earlier.First, []))];

    private bool IsAllAsPlanned(Instant now) => RunningAt(now).All(part => part.End == part.PlannedEnd);

    private static Instant Soon(Instant now) => now + Duration.FromMilliseconds(1);

    /// <summary>Null if later workflows had their turn first, on workers that only the plan knows.</summary>
    private (Work Job, Instant At)? TurnAt(Instant now)
    {
        if (HasLaterWork) _beside = First;
        if (First is not { } first || first == _beside) return _turn = null;
        var at = FirstFit(first, now);
        return _turn = (first, _turn?.Job == first ? Instant.Sooner(_turn.Value.At, at) : at);
    }

    private Instant FirstFit(Work work, Instant now) => RunningAt(now)
        .Select(one => Instant.Later(one.PlannedEnd, Soon(now))).Append(now).Order()
        .First(at =>
            Fits(work.First, RunningAt(now).Where(one => Instant.Later(one.PlannedEnd, Soon(now)) > at)));

    private int FreeOn(int worker, IEnumerable<Part> beside) =>
        sizes[worker] - beside.Where(part => part.Worker == worker).Sum(part => part.Cores);

    private bool Fits(Stage stage, IEnumerable<Part> beside) =>
        Enumerable.Range(0, sizes.Length)
            .Count(worker => FreeOn(worker, beside) >= stage.Cores) >= stage.Workers;
}

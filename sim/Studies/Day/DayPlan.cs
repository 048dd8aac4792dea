using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <param name="RttMs">From the gates.</param>
internal sealed record DayPlace(string Name, int RttMs, IReadOnlyList<int> WorkerCores);

internal enum TroubleKind : byte { SlowRoute, Refusal, SlowDisk, SlowStart, NoProgram }

/// <summary>Something that is wrong with one datacenter.</summary>
/// <param name="Target">Null for all targets.</param>
internal sealed record Trouble(
    TroubleKind Kind, string Datacenter, DayTarget? Target, Instant From, Instant Until)
{
    public bool DelaysJobs => Kind is TroubleKind.SlowDisk or TroubleKind.SlowStart;
}

internal sealed record BrokenToken(DayWork Work, Instant From, Instant Until);

/// <summary>What happens on a working day. Every run of a seed gets the same jobs and troubles.</summary>
internal sealed class DayPlan
{
    public const int HoursMax = 8;

    private const int TargetCount = 5;
    private const int WorksOfTarget = 3;

    private static readonly Duration Minute = Duration.FromMinutes(1);
    private static readonly Duration Length = Minute * 60 * HoursMax;
    private static readonly Instant Morning = Instant.Zero + Minute;

    /// <param name="hours">A shorter day has the beginning of a whole one.</param>
    public DayPlan(ulong seed, int hours = HoursMax)
    {
        (Seed, Evening) = (seed, Morning + (Minute * 60 * hours));
        var rng = Rng.Stream(seed, "day");
        var end = Morning + Length;
        Targets = [.. Enumerable.Range(0, TargetCount).Select(n => new DayTarget(n, Morning, end, rng))];
        List<WorkKind> kinds =
        [
            .. Enumerable.Range(0, TargetCount * WorksOfTarget)
                .Select(_ => rng.Chance(1, 4) ? WorkKind.Script : WorkKind.Flow),
            WorkKind.Stress, WorkKind.Stress, WorkKind.Crowd, WorkKind.Command,
        ];
        var works = kinds.Select((kind, n) => new DayWork(n, kind, Targets[n % TargetCount], rng)).ToList();
        var runs = works.SelectMany(work => DrawTimes(work, rng).Select(at => (Work: work, At: at))).ToList();
        Jobs =
        [
            .. runs.Where(run => run.At < Evening).OrderBy(run => run.At)
                .Select((run, n) => DrawJob(n, run.Work, run.At)),
        ];
        Troubles = [.. Enumerable.Range(0, (int)rng.Between(4, 8)).Select(_ => DrawTrouble(rng))];
        Restarts = DrawRestarts(rng);
        Troubles = [.. Troubles, .. DrawLastingTroubles(rng)];
        BrokenTokens = [.. Enumerable.Range(0, 2).Select(_ => DrawBrokenToken(rng.Pick(works), rng))];
    }

    /// <summary>The nearest one comes first.</summary>
    public static IReadOnlyList<DayPlace> Places { get; } =
        [new("east", 5, [4, 4]), new("west", 30, [4, 4]), new("north", 60, [4, 2]), new("south", 90, [6])];

    public static Topology Cluster { get; } = new(
        "day",
        [.. Enumerable.Range(1, 3).Select(n => NodeId.Of($"gate-{n}"))],
        [.. Places.Select(place => new DatacenterTopology(place.Name, [NodeId.Of($"{place.Name}/manager")]))],
        LedgerGroups: 8);

    public ulong Seed { get; }

    /// <summary>No job comes later.</summary>
    public Instant Evening { get; }

    public IReadOnlyList<DayTarget> Targets { get; }

    /// <summary>By their numbers.</summary>
    public IReadOnlyList<DayJob> Jobs { get; }

    public IReadOnlyList<Trouble> Troubles { get; }

    /// <summary>The target refuses these works, wherever they run.</summary>
    public IReadOnlyList<BrokenToken> BrokenTokens { get; }

    /// <summary>When an operator restarts a gate or a manager.</summary>
    public IReadOnlyList<(Instant At, NodeId Node)> Restarts { get; }

    public bool Has(TroubleKind kind, string datacenter, DayTarget? target, Instant now)
    {
        foreach (var one in Troubles)
            if (one.Kind == kind && one.From <= now && now < one.Until && one.Datacenter == datacenter
                && (one.Target ?? target) == target) return true;
        return false;
    }

    // CI tests most deployments. People start further jobs at any time.
    private static List<Instant> DrawTimes(DayWork work, Rng rng) =>
    [
        .. work.Target.Deployments.Where(_ =>
            work.Kind is WorkKind.Flow or WorkKind.Script && rng.Chance(3, 4))
            .Select(one => one.At + rng.Between(Duration.Zero, Minute * 2)),
        .. Enumerable.Range(0, work.Kind == WorkKind.Stress ? 3 : (int)rng.Between(2, 20))
            .Select(_ => Morning + rng.Between(Duration.Zero, Length)),
    ];

    private static List<(Instant, NodeId)> DrawRestarts(Rng rng)
    {
        List<NodeId> servers = [.. Cluster.Gates, .. Cluster.Datacenters.SelectMany(one => one.Managers)];
        var rolling = Morning + rng.Between(Duration.Zero, Length);
        return
        [
            .. servers.Select((node, n) => (rolling + (Minute / 4 * n), node)),
            .. Enumerable.Range(0, 8)
                .Select(_ => (Morning + rng.Between(Duration.Zero, Length), rng.Pick(servers))),
        ];
    }

    private Trouble DrawTrouble(Rng rng)
    {
        var kind = rng.Pick<TroubleKind>(
        [
            TroubleKind.SlowRoute, TroubleKind.Refusal, TroubleKind.SlowDisk, TroubleKind.SlowStart,
            TroubleKind.SlowRoute, TroubleKind.Refusal,
        ]);
        var isOfOne = kind == TroubleKind.Refusal || (kind == TroubleKind.SlowRoute && rng.Chance(3, 4));
        var from = Morning + rng.Between(Duration.Zero, Length * 3 / 4);
        var until = rng.Chance(1, 4) ? Instant.Never : from + rng.Between(Minute * 30, Minute * 120);
        return new(kind, rng.Pick(Places).Name, isOfOne ? rng.Pick(Targets) : null, from, until);
    }

    /// <summary>One datacenter is far from two targets. On some days a target refuses a datacenter from the
    /// morning on, and on some a datacenter lacks k6.</summary>
    private IEnumerable<Trouble> DrawLastingTroubles(Rng rng)
    {
        var far = rng.Pick(Places).Name;
        foreach (var target in Targets.Take(2)) yield return AllDay(TroubleKind.SlowRoute, far, target);
        if (rng.Chance(1, 3))
            yield return AllDay(TroubleKind.Refusal, rng.Pick(Places).Name, rng.Pick(Targets));
        if (rng.Chance(1, 3)) yield return AllDay(TroubleKind.NoProgram, rng.Pick(Places).Name, null);

        static Trouble AllDay(TroubleKind kind, string datacenter, DayTarget? target) =>
            new(kind, datacenter, target, Instant.Zero, Instant.Never);
    }

    private static BrokenToken DrawBrokenToken(DayWork work, Rng rng)
    {
        var from = Morning + rng.Between(Duration.Zero, Length * 3 / 4);
        return new BrokenToken(work, from, from + rng.Between(Minute * 30, Minute * 180));
    }

    private DayJob DrawJob(int number, DayWork work, Instant at)
    {
        var rng = Rng.Stream(Seed, "day-job", n: (ulong)number);
        var runsAway = work.Kind == WorkKind.Script ? rng.Chance(1, 12)
            : work.Kind == WorkKind.Command && rng.Chance(1, 2);
        return new DayJob(number, work, at)
        {
            RepeatedAt = rng.Chance(1, 12) ? at + rng.Between(Minute / 4, Minute * 3) : null,
            RunsAway = runsAway,
            LosesWorker = !runsAway && rng.Chance(1, 50),
        };
    }
}

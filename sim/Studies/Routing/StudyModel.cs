using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>Options of the study.</summary>
/// <param name="Seed">For the jobs and the network.</param>
/// <param name="Jobs">Jobs in each run.</param>
/// <param name="Scale">Multiplies the cores of all datacenters and the number of arriving jobs.</param>
/// <param name="LoadPercent">Share of all cores that the jobs should use while nothing happens.</param>
public sealed record StudyOptions(
    ulong Seed, int Jobs = 1000, int Scale = 1, int LoadPercent = 60)
{
    /// <summary>Settings of the gates.</summary>
    public GateConfig Gate { get; init; } = GateConfig.Default;

    /// <summary>Fewer jobs give no useful result.</summary>
    public const int JobsMin = 100;

    /// <summary>All jobs of a run are kept in memory.</summary>
    public const int JobsMax = 1_000_000;

    public const int ScaleMax = 16;

    public const int LoadPercentMin = 10;

    /// <summary>With more load, queues would grow without limit.</summary>
    public const int LoadPercentMax = 90;
}

/// <summary>A datacenter of the study.</summary>
/// <param name="AccessMs">Round trip from the gate of its region. From elsewhere, the distance of the regions
/// is added.</param>
/// <param name="Managers">Backups take much time to simulate, and matter only where something goes
/// wrong.</param>
public sealed record StudyPlace(string Name, int Region, int Cores, int AccessMs, int Managers = 1);

/// <summary>A job of the study: one workflow in one datacenter.</summary>
/// <param name="Number">From 1, in the order of arrival.</param>
/// <param name="Gate">The gate that accepts it.</param>
public sealed record StudyJob(long Number, int Gate, Instant At, int Cores, Duration Duration);

/// <summary>The world of the routing study: three regions, each with a gate and two datacenters, and jobs
/// from a seed.</summary>
/// <remarks>Every policy gets the same jobs at the same times.</remarks>
public sealed record StudyModel(StudyOptions Options, RoutingScenario Scenario)
{
    /// <summary>How many workers share the cores of each datacenter.</summary>
    public const int Workers = 4;

    /// <summary>Arrivals in the middle of a surge, in percent of normal.</summary>
    public const int SurgePercent = 150;

    // The same for a flood, and how many times fewer jobs a quiet run has.
    private const int FloodPercent = 250;
    private const int QuietFactor = 20;

    // Mean core-seconds of a job, from the two mixes below.
    private const int CoreSecondsOfJob = 118;

    /// <summary>Before the first job, gates only get heartbeats and learn the distances.</summary>
    public static readonly Instant FirstArrival = Instant.Zero + Duration.FromSeconds(60);

    // A burst takes a thirtieth of this.
    private static readonly Duration BurstInterval = Duration.FromSeconds(30);

    private static readonly Duration BadFor = Duration.FromSeconds(40);
    private static readonly Duration BadEvery = Duration.FromMinutes(2);

    /// <summary>The usual overhead of a datacenter, for starting a workload and merging its result, plus or
    /// minus a fifth.</summary>
    public static readonly Duration OwnOverhead = Duration.FromMilliseconds(100);

    // Shares of the kinds of jobs and of their origins, in percent.
    private static readonly (int Percent, int Cores)[] CoresMix =
        [(20, 1), (30, 2), (30, 4), (15, 8), (5, 16)];
    private static readonly (int Percent, int Seconds)[] SecondsMix =
        [(20, 5), (30, 15), (30, 30), (15, 60), (5, 120)];
    private static readonly (int Percent, int Gate)[] GatesMix = [(40, 0), (35, 1), (25, 2)];

    // Between regions, in milliseconds.
    private static readonly int[][] RegionRttMs = [[0, 85, 160], [85, 0, 190], [160, 190, 0]];

    public static IReadOnlyList<StudyPlace> Places { get; } =
    [
        new("us-1", 0, 256, 2, Managers: 3), new("us-2", 0, 128, 12),
        new("eu-1", 1, 192, 3), new("eu-2", 1, 96, 18),
        new("ap-1", 2, 128, 4), new("ap-2", 2, 64, 30),
    ];

    /// <summary>Index of the datacenter that is affected by the scenario: the largest one.</summary>
    public const int Affected = 0;

    public static Topology Cluster { get; } = new(
        "study",
        [NodeId.Of("gate-us"), NodeId.Of("gate-eu"), NodeId.Of("gate-ap")],
        [
            .. Places.Select(place => new DatacenterTopology(
                place.Name,
                [.. Enumerable.Range(1, place.Managers).Select(n => NodeId.Of($"{place.Name}/m-{n}"))])),
        ],
        // Each gate leads at least one of these, so it routes its own jobs.
        LedgerGroups: 8);

    public ulong Seed => Options.Seed;

    public int Jobs => Options.Jobs / (Scenario == RoutingScenario.Quiet ? QuietFactor : 1);

    // Arrivals in the middle third, in percent of normal.
    private int MiddlePercent => Scenario switch
    {
        RoutingScenario.Surge => SurgePercent,
        RoutingScenario.Flood => FloodPercent,
        _ => 100,
    };

    private long JobsPer100Seconds =>
        (long)Options.LoadPercent * Options.Scale * Places.Sum(place => place.Cores) / CoreSecondsOfJob;

    /// <summary>A third of the time in which jobs arrive.</summary>
    private Duration Third => new((long)(
        (Int128)Duration.FromSeconds(100).Nanoseconds * 100 * Options.Jobs
        / (JobsPer100Seconds * (200 + MiddlePercent))));

    public Instant ChangeAt => FirstArrival + Third;

    public Instant HealAt => FirstArrival + (Third * 2);

    public Instant LastArrival => FirstArrival + (Third * 3);

    /// <summary>Whether a problem that comes and goes is there now.</summary>
    public bool IsBadSpell(Instant now) => now >= FirstArrival + BadFor && now < LastArrival
        && (now - FirstArrival - BadFor).Nanoseconds % BadEvery.Nanoseconds < BadFor.Nanoseconds;

    public static int PlaceOf(string datacenter) =>
        Places.Index().First(place => place.Item.Name == datacenter).Index;

    /// <summary>Cores of a datacenter.</summary>
    public int CoresOf(int place) => Places[place].Cores * Options.Scale;

    /// <summary>Round trip from a gate to a datacenter, without jitter.</summary>
    public static int RttMs(int gate, int place) =>
        RegionRttMs[gate][Places[place].Region] + Places[place].AccessMs;

    /// <summary>Round trip between two gates, without jitter.</summary>
    public static int GateRttMs(int gate, int other) => RegionRttMs[gate][other];

    /// <summary>All jobs by arrival time. The times are uniformly random, like those of a Poisson
    /// process.</summary>
    public IReadOnlyList<StudyJob> Arrivals()
    {
        var drawn = Enumerable.Range(0, Jobs).Select(n =>
        {
            var rng = Rng.Stream(Seed, "study-job", n: (ulong)n);
            return (At: ArrivalOf(rng), Gate: Draw(rng, GatesMix), Cores: Draw(rng, CoresMix),
                Nanoseconds: Draw(rng, SecondsMix) * rng.Between(800_000_000, 1_200_000_000));
        });
        return
        [
            .. drawn.OrderBy(job => job.At).Select((job, n) => new StudyJob(
                n + 1, job.Gate, job.At, job.Cores, new Duration(job.Nanoseconds))),
        ];
    }

    private Instant ArrivalOf(Rng rng)
    {
        var third = Third.Nanoseconds;
        var middle = third * MiddlePercent / 100;
        var drawn = rng.Below((2 * third) + middle);
        var at = drawn < third ? drawn
            : drawn < third + middle ? third + ((drawn - third) * 100 / MiddlePercent)
            : drawn - middle + third;
        if (Scenario == RoutingScenario.Bursts) at -= at % BurstInterval.Nanoseconds * 29 / 30;
        return FirstArrival + new Duration(at);
    }

    private static int Draw(Rng rng, (int Percent, int Value)[] mix)
    {
        var drawn = rng.Below(100);
        var i = 0;
        for (; drawn >= mix[i].Percent; i++) drawn -= mix[i].Percent;
        return mix[i].Value;
    }
}

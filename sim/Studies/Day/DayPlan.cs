using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <param name="RttMs">From the gates.</param>
internal sealed record DayPlace(string Name, int RttMs, IReadOnlyList<int> WorkerCores);

internal enum TroubleKind : byte { SlowRoute, Refusal, SlowDisk }

/// <param name="Datacenter">Null for all.</param>
/// <param name="Host">Null for a disk.</param>
internal sealed record Trouble(
    TroubleKind Kind, string? Datacenter, string? Host, Instant From, Instant Until)
{
    public bool Hits(string datacenter, Instant now) =>
        From <= now && now < Until && (Datacenter ?? datacenter) == datacenter;
}

/// <summary>What happens on a working day of eight hours. Every run of a seed gets the same jobs and
/// troubles.</summary>
internal sealed class DayPlan
{
    private const int SingleJobs = 130;

    // After a release, all teams test at once.
    private const int Releases = 6;
    private const int JobsOfRelease = 7;

    private static readonly Duration Minute = Duration.FromMinutes(1);
    private static readonly Instant Morning = Instant.Zero + Minute;

    private static readonly Team[] Teams =
    [
        Team.Shop, Team.Shop, Team.Shop, Team.Shop, Team.Reports, Team.Reports, Team.Search, Team.Search,
        Team.Search, Team.Search, Team.Billing, Team.Billing, Team.Billing, Team.Billing, Team.Platform,
    ];

    /// <param name="isCalm">Leaves all troubles out. The rolling restart stays.</param>
    /// <param name="hours">A shorter day has the beginning of a whole one.</param>
    public DayPlan(ulong seed, bool isCalm, int hours = HoursMax)
    {
        (Seed, Evening) = (seed, Morning + (Minute * 60 * hours));
        var rng = Rng.Stream(seed, "day");
        var day = Minute * 60 * HoursMax;
        List<Instant> times =
        [
            .. Enumerable.Range(0, SingleJobs).Select(_ => Morning + rng.Between(Duration.Zero, day)),
            .. Enumerable.Range(0, Releases).Select(_ => Morning + rng.Between(Duration.Zero, day)).ToList()
                .SelectMany(at => Enumerable.Range(0, JobsOfRelease)
                    .Select(_ => at + rng.Between(Duration.Zero, Minute * 3))),
        ];
        Jobs = [.. times.Order().Where(at => at < Evening).Select((at, n) => DrawJob(n + 1, at, isCalm))];
        List<Trouble> troubles =
        [
            Draw(TroubleKind.SlowRoute, Places[0].Name, DayJob.Api, hour: 0),
            Draw(TroubleKind.Refusal, Places[0].Name, DayJob.SearchHost, hour: 2),
            Draw(TroubleKind.SlowDisk, Places[0].Name, null, hour: 4),
            Draw(TroubleKind.SlowRoute, null, DayJob.Api, hour: 6),
        ];
        RestartAt = troubles[(int)rng.Below(3)].From + (Minute * 20);
        Troubles = isCalm ? [] : troubles;

        Trouble Draw(TroubleKind kind, string? datacenter, string? host, int hour)
        {
            var from = Morning + (Minute * 60 * hour) + rng.Between(Minute * 10, Minute * 30);
            return new(kind, datacenter, host, from, from + rng.Between(Minute * 45, Minute * 90));
        }
    }

    public const int HoursMax = 8;

    /// <summary>The nearest one comes first. It gets most jobs, and the troubles.</summary>
    public static IReadOnlyList<DayPlace> Places { get; } =
    [
        new("east", 5, [4, 4]), new(DayJob.Home, 30, [4, 4]), new("north", 60, [4, 4]),
        new("south", 90, [12, 12]),
    ];

    public static Topology Cluster { get; } = new(
        "day",
        [.. Enumerable.Range(1, 3).Select(n => NodeId.Of($"gate-{n}"))],
        [.. Places.Select(place => new DatacenterTopology(place.Name, [NodeId.Of($"{place.Name}/manager")]))],
        LedgerGroups: 8);

    public ulong Seed { get; }

    /// <summary>No job comes later.</summary>
    public Instant Evening { get; }

    public IReadOnlyList<DayJob> Jobs { get; }

    public IReadOnlyList<Trouble> Troubles { get; }

    /// <summary>When the operator begins to restart all gates and managers, one after the other.</summary>
    public Instant RestartAt { get; }

    public bool Has(TroubleKind kind, string datacenter, string? host, Instant now) =>
        Troubles.Any(one => one.Kind == kind && one.Host == host && one.Hits(datacenter, now));

    /// <summary>Whether one of the job's hosts treats this datacenter worse than the others.</summary>
    public bool IsBadFor(DayJob job, string datacenter, Instant now) => Troubles.Any(one =>
        one is { Datacenter: not null, Host: { } host } && job.Hosts.Contains(host)
        && one.Hits(datacenter, now));

    private DayJob DrawJob(int number, Instant at, bool isCalm)
    {
        var rng = Rng.Stream(Seed, "day-job", n: (ulong)number);
        var job = new DayJob(number, rng.Pick(Teams), at, Duration.FromSeconds(rng.Between(120, 480)))
        {
            RepeatedAt = rng.Chance(1, 8) ? at + rng.Between(Minute / 4, Minute * 3) : null,
        };
        var leaks = job.Team == Team.Search && rng.Chance(1, 8);
        return isCalm ? job : job with { Leaks = leaks, LosesWorker = !leaks && rng.Chance(1, 30) };
    }
}

using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Processes;

/// <summary>How a workload uses its resources.</summary>
public enum RunawayShape : byte
{
    /// <summary>Well within its budget.</summary>
    None,

    /// <summary>Memory grows and never shrinks.</summary>
    Leak,

    /// <summary>Memory is far over the budget for a short time, less than the grace period.</summary>
    Spike,

    /// <summary>Memory goes up and down below the budget.</summary>
    Sawtooth,

    /// <summary>The number of processes and open files doubles again and again, and short processes come and
    /// go.</summary>
    ForkStorm,

    /// <summary>A leak in a process that was forked twice, has its own session and ignores SIGTERM.</summary>
    Orphan,

    /// <summary>A grandchild uses as much CPU as it can get.</summary>
    Hog,

    /// <summary>A leak in a process that ignores SIGTERM.</summary>
    Deaf,

    /// <summary>A series of children, each of which allocates more than the budget and ends.</summary>
    ShortLived,

    /// <summary>Memory rises close to the budget and stays there.</summary>
    Plateau,

    /// <summary>Memory stays close to the budget for a while, and then falls.</summary>
    Wave,

    /// <summary>A child uses as much CPU as it can get for a while, and ends.</summary>
    Burst,
}

/// <summary>What a workload's processes do. Depends only on the seed and the attempt.</summary>
/// <param name="Begins">When the shape begins, in running time.</param>
/// <param name="Step">Length of a spike, period of a sawtooth, or doubling time.</param>
/// <param name="Peak">Highest use, in percent of the budget.</param>
/// <param name="CalmMemory">Normal memory use, in percent of the budget.</param>
/// <param name="CalmCpu">Normal CPU use, in percent of a core.</param>
public sealed record ResourceShape(
    RunawayShape Shape, Duration Begins, Duration Step, int Peak, int CalmMemory, int CalmCpu)
{
    /// <summary>How often a storm doubles. More would not fit on the machine.</summary>
    public const int StormDoublings = 5;

    /// <summary>Limit for processes that come and go, or that allocate memory.</summary>
    public const int ShortLivedMax = 60;

    private const int CalmDescriptors = 6;
    private const int NearPercent = 95;

    // Hogs come up more often, because killing them takes longest and more of them end before.
    private static readonly RunawayShape[] Drawn =
    [
        .. Enum.GetValues<RunawayShape>().Where(shape => shape != RunawayShape.None),
        RunawayShape.Hog, RunawayShape.Hog,
    ];

    private static readonly Duration Moment = Duration.FromMilliseconds(5);
    private static readonly Duration GoneAfter = Duration.FromMilliseconds(20);
    private static readonly Duration ComesEvery = Duration.FromMilliseconds(150);

    /// <param name="grace">Grace period of the guards. Spikes are shorter.</param>
    /// <param name="cores">Cores of the workflow, which are its normal CPU limit.</param>
    public static ResourceShape Of(Rng rng, bool isRunaway, int cores, Duration grace)
    {
        var shape = isRunaway ? rng.Pick(Drawn) : RunawayShape.None;
        return new ResourceShape(
            shape,
            rng.Between(Duration.Zero, Duration.FromMilliseconds(500)),
            shape switch
            {
                RunawayShape.Spike => rng.Between(grace / 4, grace * 3 / 4),
                RunawayShape.Wave or RunawayShape.Burst => rng.Between(grace * 3 / 2, grace * 2),
                _ => rng.Between(Duration.FromMilliseconds(300), Duration.FromMilliseconds(1500)),
            },
            (int)rng.Between(130, 400),
            (int)rng.Between(5, 40),
            (int)rng.Between(2, 80) * cores);
    }

    /// <summary>The program of its first process.</summary>
    public ProcessProgram ProgramFor(ResourceLimits limits)
    {
        var (low, high) = (Percent(limits.MemoryBytes, CalmMemory), Percent(limits.MemoryBytes, Peak * 2));
        var leak = new MemoryCurve(MemoryShape.Leak, low, high * 2, Begins, Step * 4);
        var calm = new ProcessProgram(CalmCpu, MemoryCurve.Flat(low), CalmDescriptors);
        return Shape switch
        {
            RunawayShape.None =>
                calm with { Births = [new Birth(Begins, Small), .. Passing(Begins)] },
            RunawayShape.Leak => With(calm with { Memory = leak }, Small),
            RunawayShape.Deaf => With(calm with { Memory = leak, IgnoresTerm = true }, Small),
            RunawayShape.Spike => With(
                calm with { Memory = new MemoryCurve(MemoryShape.Spike, low, high, Begins, Step) }, Small),
            RunawayShape.Sawtooth => With(calm with { Memory = Teeth(limits) }, Small),
            RunawayShape.ForkStorm => With(calm, Storm(limits)),
            RunawayShape.Plateau => With(
                calm with { Memory = leak with { High = Percent(limits.MemoryBytes, NearPercent) } }, Small),
            RunawayShape.Wave => With(calm with { Memory = Wave(limits, low) }, Small),
            RunawayShape.Burst =>
                With(calm, Small with { CpuPercent = limits.CpuPercent * Peak / 100, Length = Step }),
            RunawayShape.Orphan => With(calm, ForkedTwice(leak)),
            RunawayShape.Hog => With(calm, Small with
            {
                Births = [new Birth(Moment, Small with { CpuPercent = limits.CpuPercent * Peak / 100 })],
            }),
            RunawayShape.ShortLived => calm with { Births = OneAfterAnother(high) },
            _ => throw new System.Diagnostics.UnreachableException($"unhandled {Shape}"),
        };
    }

    private static ProcessProgram Small => new(1, MemoryCurve.Flat(1 << 20), CalmDescriptors);

    private ProcessProgram With(ProcessProgram program, ProcessProgram child) =>
        program with { Births = [new Birth(Begins, child)] };

    private MemoryCurve Wave(ResourceLimits limits, long low) =>
        new(MemoryShape.Spike, low, Percent(limits.MemoryBytes, NearPercent), Begins, Step);

    private MemoryCurve Teeth(ResourceLimits limits) => new(
        MemoryShape.Sawtooth, Percent(limits.MemoryBytes, 55), Percent(limits.MemoryBytes, NearPercent),
        Begins, Step);

    // The first process continues with children that nobody waits for.
    private ProcessProgram Storm(ResourceLimits limits)
    {
        // No kernel gives as many as the default budget of a command allows.
        var most = Percent(Math.Min(limits.FileDescriptors, 1 << 20), Peak);
        var each = Math.Max(CalmDescriptors, (int)most >> StormDoublings);
        var every = Step / StormDoublings;
        var program = new ProcessProgram(2, MemoryCurve.Flat(1 << 20), each);
        for (var left = 1; left <= StormDoublings; left++)
        {
            var child = program;
            program = program with
            {
                Births = [new Birth(every, child), .. child.Births.Select(birth =>
                    birth with { At = birth.At + every })],
            };
        }

        return program with { Waits = false, Births = [.. program.Births, .. Passing(Step)] };
    }

    private static IEnumerable<Birth> Passing(Duration from) => Enumerable.Range(1, ShortLivedMax)
        .Select(i => new Birth(from + (ComesEvery * i), Small with { Length = GoneAfter }));

    private static ProcessProgram ForkedTwice(MemoryCurve leak)
    {
        var last = Small with { Memory = leak, IgnoresTerm = true, LeadsSession = true };
        return Small with { Births = [new Birth(Moment, last)], Length = Moment * 2 };
    }

    // Each child lives for most of the time until the next one.
    private IReadOnlyList<Birth> OneAfterAnother(long bytes)
    {
        var child = Small with { Memory = MemoryCurve.Flat(bytes), CpuPercent = 50, Length = Step * 9 / 10 };
        return [.. Enumerable.Range(0, ShortLivedMax).Select(i => new Birth(Begins + (Step * i), child))];
    }

    private static long Percent(long of, int percent) => (long)((Int128)of * percent / 100);
}

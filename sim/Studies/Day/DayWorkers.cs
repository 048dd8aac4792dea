using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>The machines of the workers: they run workloads, measure them, and die under some.</summary>
internal sealed class DayWorkers(DayWorld world)
{
    public const long MemoryBytes = 32L * 1024 * 1024 * 1024;

    private const int NotFound = 127;
    private const int Killed = 137;
    private const int Terminated = 143;

    // Real workloads report more often, which would take a third of the run's time.
    private const int ReportSeconds = 5;

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration DownFor = Duration.FromMinutes(2);
    private static readonly Duration UsualStart = Duration.FromMilliseconds(30);
    private static readonly Duration SlowStart = Duration.FromSeconds(4);

    private readonly List<DayLoad> _running = [];
    private readonly HashSet<AttemptKey> _stopped = [];

    /// <summary>Measures the worker's machine once a second, for the whole day.</summary>
    public void Watch(LightHost worker, int cores) => world.At(world.Now + Second, () =>
    {
        Watch(worker, cores);
        foreach (var load in ListOn(worker).Where(load => load.MemoryBytes > load.MemoryLimit))
            End(load, Killed, new TreeEnd(0, KilledAtLimit: 1));
        var loads = ListOn(worker);
        var (bytes, cpu) =
            (loads.Sum(load => load.MemoryBytes), loads.Sum(load => load.GetCpuPercent(cores)));
        foreach (var load in loads)
        {
            load.IsStarved = bytes > MemoryBytes || cpu > 100 * cores;
            if (load.Age.Milliseconds / 1000 % ReportSeconds != 0) continue;
            var stats = load.Measure();
            worker.Step(
                new NodeInput.WorkloadReported(load.Attempt, stats) { Origins = load.ListOrigins(stats) });
        }

        var readings = loads.ConvertAll(load =>
            load.Read(load.GetCpuPercent(cores) * 100 * cores / Math.Max(cpu, 100 * cores)));
        worker.Step(new NodeInput.ResourcesSampled(
            readings, new NodeReading(world.Now, 0, Math.Min(bytes, MemoryBytes), MemoryBytes))
        {
            MissingTools = Has(worker, TroubleKind.NoProgram) ? ["k6"] : [],
        });
    });

    public void Start(LightHost worker, NodeEffect.StartWorkload start)
    {
        var took = Has(worker, TroubleKind.SlowStart) ? SlowStart : UsualStart;
        if (start.Workflow.Tool is not null && Has(worker, TroubleKind.NoProgram))
        {
            var failed = new NodeInput.WorkloadExited(
                start.Attempt, NotFound, AttemptStats.None, default, "k6 is not installed");
            worker.After(took, () => worker.Step(failed));
            return;
        }

        worker.After(took, () =>
        {
            var load = new DayLoad(world, worker, start) { StartedAfter = took };
            _running.Add(load);
            world.Log.OnBegun(load);
            if (_stopped.Contains(load.Attempt)) End(load, Terminated);
            world.At(load.NextTurn == Instant.Never ? world.Now : load.NextTurn, () => Turn(load));
            if (load is { Job.LosesWorker: true, Attempt.Attempt: 1, Workflow.IsOnce: false })
                world.At(world.Now + (load.Job.Work.Length / 3), () => Crash(load));
        });
    }

    public void Stop(AttemptKey attempt) => world.At(world.Now, () =>
    {
        _stopped.Add(attempt);
        if (Find(attempt) is { } load) End(load, Terminated);
    });

    public DayLoad? Find(AttemptKey attempt) => _running.Find(load => load.Attempt == attempt);

    private bool Has(LightHost worker, TroubleKind kind) =>
        world.Plan.Has(kind, DayPlan.Places[world.SiteOf(worker)].Name, target: null, world.Now);

    private List<DayLoad> ListOn(LightHost worker) => _running.FindAll(load => load.Worker == worker);

    private void Turn(DayLoad load)
    {
        if (!_running.Contains(load)) return;
        if (load.Turn()) End(load, exitCode: 0);
        else world.At(load.NextTurn, () => Turn(load));
    }

    private void End(DayLoad load, int exitCode, TreeEnd? end = null)
    {
        _running.Remove(load);
        load.Stop();
        var stats = load.Measure() with { IsLast = true };
        var fault = exitCode == 0 && load.Workflow.IsOnce && stats.Errors > 0 ? "a step has failed" : null;
        var code = fault is null ? exitCode : 1;
        load.Worker.Step(new NodeInput.WorkloadExited(load.Attempt, code, stats, default, fault)
        {
            End = end,
            StartedAfter = load.StartedAfter,
            Origins = load.ListOrigins(stats),
        });
    }

    private void Crash(DayLoad cause)
    {
        if (!_running.Contains(cause)) return;
        _running.RemoveAll(load => load.Worker == cause.Worker);
        cause.Worker.Crash();
        world.At(world.Now + DownFor, () => world.Start(cause.Worker));
    }
}

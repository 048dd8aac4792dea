using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>The machines of the workers: they run workloads, measure them, and die under some.</summary>
internal sealed class DayWorkers(DayWorld world)
{
    public const long MemoryBytes = 32L * 1024 * 1024 * 1024;

    private const int Killed = 137;

    // Real workloads report more often, which would take a third of the run's time.
    private const int ReportSeconds = 5;

    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration DownFor = Duration.FromMinutes(2);

    private readonly List<DayLoad> _running = [];

    public int GetCoresUsed(LightHost worker) => ListOn(worker).Sum(load => load.Job.Cores);

    /// <summary>Measures the worker's machine once a second, for the whole day.</summary>
    public void Watch(LightHost worker) => world.At(world.Now + Second, () =>
    {
        Watch(worker);
        foreach (var load in ListOn(worker).Where(load => load.MemoryBytes > load.MemoryLimit))
            End(load, Killed, new TreeEnd(0, KilledAtLimit: 1));
        var loads = ListOn(worker);
        var used = loads.Sum(load => load.MemoryBytes);
        if (used > MemoryBytes) world.Log.Spoil(loads.Select(load => load.Job));
        foreach (var load in loads.Where(load => load.Age.Milliseconds / 1000 % ReportSeconds == 0))
            worker.Step(new NodeInput.WorkloadReported(load.Attempt, load.Measure()));

        var machine = new NodeReading(world.Now, 0, Math.Min(used, MemoryBytes), MemoryBytes);
        worker.Step(new NodeInput.ResourcesSampled([.. loads.Select(load => load.Read())], machine));
    });

    public void Start(LightHost worker, DayJob job, NodeEffect.StartWorkload start)
    {
        var load = new DayLoad(world, worker, job, start);
        _running.Add(load);
        world.Log.Begin(load);
        world.At(load.NextTurn, () => Turn(load));
        if (job.LosesWorker && start.Attempt.Attempt == 1)
            world.At(world.Now + (job.Length / 3), () => Crash(load));
    }

    public void Stop(AttemptKey attempt) => world.At(world.Now, () =>
    {
        if (Find(attempt) is { } load) End(load, exitCode: 143);
    });

    public DayLoad? Find(AttemptKey attempt) => _running.Find(load => load.Attempt == attempt);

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
        world.Log.End(load, isWhole: exitCode == 0);
        load.Stop();
        var stats = load.Measure() with { IsLast = true };
        load.Worker.Step(new NodeInput.WorkloadExited(load.Attempt, exitCode, stats, default, null)
        {
            End = end,
        });
    }

    private void Crash(DayLoad cause)
    {
        if (!_running.Contains(cause)) return;
        foreach (var load in ListOn(cause.Worker))
        {
            _running.Remove(load);
            world.Log.End(load, isWhole: false);
        }

        cause.Worker.Crash();
        world.At(world.Now + DownFor, () => world.Start(cause.Worker));
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Small.Dispatch;

/// <summary>The workloads on all workers. Some fail, some hang, and some end only when killed.</summary>
internal sealed class ModelProcesses(DispatchWorld world)
{
    private static readonly AttemptStats Stats = new(10, 1, 0, 1000, LatencyHistogram.From([(1500, 9)]), []);

    private readonly SortedDictionary<AttemptKey, Process> _running = [];

    public void Start(LightHost worker, NodeEffect.StartWorkload start)
    {
        world.Truth.OnStart(start.Attempt, worker.Id);
        _running.Add(start.Attempt, new Process(worker, IsStubborn: world.Rng.Chance(1, 10)));
        if (world.Rng.Chance(1, 20)) return;
        var exitCode = world.Rng.Chance(1, 10) ? 3 : 0;
        Exit(worker, start.Attempt, start.Workflow.Duration, exitCode);
        worker.After(Duration.FromSeconds(1), () =>
        {
            if (_running.ContainsKey(start.Attempt))
                worker.Step(new NodeInput.WorkloadReported(start.Attempt, Stats));
        });
    }

    public void Stop(LightHost worker, NodeEffect.StopWorkload stop)
    {
        if (stop.Signal == WorkloadSignal.Terminate && _running[stop.Attempt].IsStubborn) return;
        Exit(worker, stop.Attempt, Duration.FromMilliseconds(20), 143);
    }

    /// <summary>A crash ends everything below the worker.</summary>
    public void OnCrash(LightHost worker)
    {
        foreach (var (attempt, _) in _running.Where(one => one.Value.Worker == worker).ToList())
        {
            _running.Remove(attempt);
            world.Truth.OnExit(attempt);
        }
    }

    private void Exit(LightHost worker, AttemptKey attempt, Duration after, int exitCode) =>
        worker.After(after, () =>
        {
            if (!_running.Remove(attempt)) return;
            world.Truth.OnExit(attempt, exitCode);
            worker.Step(new NodeInput.WorkloadExited(attempt, exitCode, Stats, default, null));
        });

    private sealed record Process(LightHost Worker, bool IsStubborn);
}

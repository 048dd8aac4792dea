using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Load.Generator.Loop;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Sim.Engine;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.World;

/// <summary>One load process, as its worker sees it: an order goes in, and reports come out. Both pass
/// through the codec of the pipe.</summary>
/// <param name="workflow">As its worker gets it.</param>
/// <param name="index">Of the workflow in its job.</param>
internal sealed class GeneratorRun(LoadWorld world, WorkflowSpec workflow, int index, int datacenter)
{
    private readonly Agenda _agenda = world.Internet.Agenda;
    private readonly VirtualHost _host = new(world.Plan, world.Internet, world.Processor)
    {
        IsOnce = workflow.IsOnce,
    };

    private readonly RampHold _hold = new();
    private readonly RequestLines _lines = new();
    private HttpLoad? _load;
    private LoadReports? _reports;
    private Instant _began;
    private Dictionary<Type, int> _firstFootprint = [];
    private bool _isStopped;
    private bool _wasHeld;

    public WorkflowSpec Workflow => workflow;

    /// <summary>Null while it runs.</summary>
    public AttemptOutcome? Outcome { get; private set; }

    /// <summary>Null while it runs.</summary>
    public GeneratorLife? Life { get; private set; }

    public void Begin(Action onEnded)
    {
        _began = _agenda.Now;
        _agenda.Traced?.Tell(
            $"generator {_host.Generator} begins '{workflow.Name}' in datacenter {datacenter}");
        var entropy = Rng.Draw(world.Plan.Seed, "entropy", n: (ulong)_host.Generator);
        var json = WorkloadJson.Default.HttpLoadConfig;
        var config = JsonSerializer.Deserialize(
            JsonSerializer.SerializeToUtf8Bytes(
                HttpLoadConfig.Of(workflow, index, datacenter, 1, 1, entropy), json),
            json)!;
        var once = BeforeAfterIteration.Of(config);
        if (!HttpLoad.TryCreate(config, _host, out _load, out var fault, once is null ? null : once.Take))
            throw new InvalidDataException($"the generator refuses workflow '{workflow.Name}': {fault}");
        _reports = new LoadReports(_load, once, report =>
            world.Progress.Add(new LoadProgress(_host.Generator, _agenda.Now, Piped(report).Stats)));
        foreach (var loop in _load.Loops) loop.LogTo(_lines.Take, wantsOnlyFailures: false);
        _firstFootprint = Footprint.Of(_load);
        _load.Begin(lease: null, _hold);
        world.Threads.Start(_load.Threads, _host.Generator, () =>
        {
            End();
            onEnded();
        });
        if (_load.Loops.Count > 1) Crowd(Rng.Stream(world.Plan.Seed, "cpu", n: (ulong)_host.Generator));
        Watch(Rng.Stream(world.Plan.Seed, "reports", n: (ulong)_host.Generator));
    }

    public void Stop()
    {
        if (Outcome is not null) return;
        _agenda.Traced?.Tell($"generator {_host.Generator} is stopped");
        _isStopped = true;
        _load!.Stop();
    }

    public void Hold(bool isOn)
    {
        if (Outcome is null) (_hold.IsOn, _wasHeld) = (isOn, _wasHeld || isOn);
    }

    private static (WorkloadReport Report, AttemptStats Stats) Piped(WorkloadReport report) =>
        WorkloadReport.TryParse(report.ToLine(), out var read, out var load, out var error)
            ? (read, load!.Stats)
            : throw new InvalidDataException($"the worker cannot read a report: {error}");

    // Other jobs take the processors and free them, so loops move between threads at any moment.
    private void Crowd(Rng rng)
    {
        world.Threads.At(_agenda.Now + rng.Between(Duration.Zero, ThreadPlan.Interval * 4), () =>
        {
            if (Outcome is not null) return;
            var idle = rng.Below(2);
            _agenda.Traced?.Tell($"generator {_host.Generator} finds {idle} idle cores");
            for (var samples = rng.Below(10); samples > 0; samples--)
                _load!.Threads.OnSample(new CpuSample(Own: 1.5, idle, Others: 1, Busiest: 1));
            Crowd(rng);
        });
    }

    // A report takes longer than a hundred requests do, so there are fewer than in the product.
    private void Watch(Rng rng)
    {
        var span = workflow.Iterations is null ? workflow.Duration : Duration.FromSeconds(1);
        for (var left = rng.Below(3); left > 0; left--)
        {
            world.Threads.At(_began + rng.Between(Duration.Zero, span), () =>
            {
                if (Outcome is null) _reports!.Report();
            });
        }

        // Then its worker would take it for hung.
        world.Threads.At(_began + workflow.Duration + workflow.Overtime, () =>
        {
            if (Outcome is null) throw new EndlessLoadException($"workflow '{workflow.Name}' does not end");
        });
    }

    private void End()
    {
        var (report, stats) = Piped(_reports!.Last(_isStopped, isOutOfLease: false));
        _agenda.Traced?.Tell($"generator {_host.Generator} ends: {stats.Requests} requests, {stats.Errors} "
            + $"errors, {stats.Dropped} dropped; {string.Join(", ", stats.ErrorKinds.Select(Text))}");
        if (_lines.Compare(_load!.Snapshot().Stats) is { } broken) throw new CheckFailedException(
            "counts", broken);

        var (state, reason) = _isStopped ? (AttemptState.Cancelled, "cancelled")
            : report.Fault is { } fault ? (AttemptState.Failed, fault)
            : (AttemptState.Completed, "exit code 0");
        Outcome = new AttemptOutcome(state, reason, report.ExitCode, stats, report.Values);
        Life = new GeneratorLife(
            workflow.Name, datacenter, workflow.Part.Index, _began, _agenda.Now, _isStopped)
        {
            WasHeld = _wasHeld,
            Loops = _load.Loops.Count,
            Growth = Footprint.Growth(_firstFootprint, Footprint.Of(_load)),
        };
        _load.Dispose();

        static string Text(ErrorCount error) => $"{error.Count} '{error.Kind}'";
    }
}

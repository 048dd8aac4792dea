using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Http;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Load;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Loop;
using Hyperscale.Det.Shell.Load.Generator.Queries;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Load.Generator.Steps;
using Hyperscale.Det.Shell.Load.Generator.Tables;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Load.Generator;

/// <summary>Generates the load of one http workload: a <see cref="LoadMachine"/> on each of its loops.
/// </summary>
/// <remarks>At the end of the duration no request starts any more and those under way are awaited, so that
/// each request sent is counted exactly once. Stopping cuts off those under way, as does the end of the
/// lease.</remarks>
internal sealed class HttpLoad : IDisposable
{
    private readonly ILoadHost _host;
    private readonly SharedLoad _load;
    private readonly Origins _origins;
    private readonly ShownRequests _shown;
    private readonly LoadLoop[] _loops;

    /// <exception cref="InvalidDataException">A file did not come, or is not what the job says.</exception>
    private HttpLoad(
        HttpLoadConfig config, ScenarioSpec scenario, HttpProxy? proxy, ILoadHost host,
        Action<SeenRequest>? onEach, StandIn? standIn)
    {
        var files = new WorkloadFiles(host, config.FilesDirectory);
        _host = host;
        _load = new SharedLoad(
            config.ToLoad(scenario) with { IsOnce = onEach is not null },
            table => host.ReadFile(config.FilesDirectory, DataTable.NamePacked(table)) is { } packed
                ? new PackedRows(packed)
                : DataTable.Read(table, files.Read(table.Data.File)).Rows,
            () => new AtomicCount());
        var tls = standIn?.Tls ?? (scenario.Tls is null
            ? TlsSettings.Default
            : new TlsSettings(scenario.Tls, files.PathOf).Load());
        _origins = new Origins(
            host, tls, () => Threads?.Wake(), standIn?.LookUp,
            AllowedFor(config), proxy, firstTurn: _load.Config.Place.NumberOf(_load.Config.Place.Part));
        _shown = new ShownRequests(scenario, onEach);

        var loops = Math.Clamp(_load.Config.CountLoops(), host.LoopsMin, LoadLoop.CountMax);
        var steps = _load.Program.Scenario.Steps;
        var parts = new ResponseParts().ReadyFor(steps);
        _loops =
        [
            .. Enumerable.Range(0, loops).Select(index => new LoadLoop(
                _origins, _load, index, loops, StepRequests.Of(_load.Config, files.Read), _shown,
                parts.CopyWith(ResponseQueries.ReadyFor(steps)))),
        ];
        var plan = new ThreadPlan(
            _load.Config.Cores, Math.Min(loops, host.Processors), _load.Config.HasRate,
            config.Workflow.Budget is not null);
        Threads = new LoadThreads(host, _loops, plan);
    }

    /// <summary>Why the load is a failure, by its last <see cref="Snapshot"/>; null if it is none.</summary>
    public string? Fault { get; private set; }

    public IReadOnlyList<LoadLoop> Loops => _loops;

    public LoadThreads Threads { get; }

    /// <param name="onEach">Makes it one run of one user, and gets each of its requests.</param>
    public static bool TryCreate(
        HttpLoadConfig config,
        ILoadHost host,
        [NotNullWhen(true)] out HttpLoad? load,
        [NotNullWhen(false)] out string? fault,
        Action<SeenRequest>? onEach = null,
        StandIn? standIn = null)
    {
        load = null;
        var scenario = standIn?.Scenario ?? config.ToScenario();
        var proxy = ProxyReader.Of(scenario, out fault);
        if (config.Workflow is { Scenario: null, Http: { } plain }) fault = PlainRequest.FaultOf(plain);
        if (fault is not null) return false;

        try
        {
            load = new HttpLoad(config, scenario, proxy, host, onEach, standIn);
            return true;
        }
        catch (Exception e) when (e is InvalidDataException or CryptographicException)
        {
            fault = e.Message;
            return false;
        }
    }

    /// <summary>Starts the clock. From now on its <see cref="Threads"/> need their turns.</summary>
    public void Begin(WorkloadLease? lease = null, RampHold? hold = null)
    {
        var (now, wall) = (_host.Nanoseconds, _host.Wall);
        foreach (var loop in _loops) loop.Begin(now, wall, lease, hold);
    }

    /// <summary>Cuts off what is under way and ends the load; from any thread.</summary>
    public void Stop()
    {
        foreach (var loop in _loops) loop.Stop();
        Threads.Wake();
    }

    /// <summary>Runs the whole load on threads of its own.</summary>
    public async Task RunAsync(CancellationToken stopping, WorkloadLease? lease = null, RampHold? hold = null)
    {
        var cpu = new CpuSampler(_host, Threads.Groups);
        Begin(lease, hold);
        using var onStop = stopping.Register(Stop);
        await Threads.RunAsync(() => cpu.Take() with { IsTargetLocal = _origins.AreLocal });
    }

    /// <summary>What was measured so far.</summary>
    /// <param name="isLast">Whether the load has ended.</param>
    public MeasuredLoad Snapshot(bool isLast = false)
    {
        var numbers = Threads.Numbers();
        Fault = SharedLoad.FaultOf(numbers);
        var sum = _load.Sum(numbers);
        return new MeasuredLoad(
            sum with { Failures = _shown.Samples(), Assets = _shown.Mask(sum.Assets), IsLast = isLast });
    }

    public void Dispose()
    {
        _origins.Dispose();
        foreach (var loop in _loops) loop.Dispose();
        Threads.Dispose();
    }

    // The worker has read the same entries.
    private static AllowedTargets? AllowedFor(HttpLoadConfig config) => config.AllowedTargets is { } entries
        ? AllowedTargets.TryParse(entries, out var wrong) ?? throw new InvalidDataException(wrong)
        : null;
}

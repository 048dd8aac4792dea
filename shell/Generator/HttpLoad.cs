using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.JobFile;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Loads;
using Hyperscale.Det.Loads.Meters;
using Hyperscale.Det.Results;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Http;
using Hyperscale.Det.Shell.Generator.Loop;
using Hyperscale.Det.Shell.Generator.Meters;
using Hyperscale.Det.Shell.Generator.Plans;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.Generator.Steps;
using Hyperscale.Det.Shell.WorkloadPipe;
using Hyperscale.Det.Targets;

namespace Hyperscale.Det.Shell.Generator;

/// <summary>Generates the load of one http workload.</summary>
/// <remarks>At the end of the duration no request starts any more and those under way are awaited, so that
/// each request sent is counted exactly once. Stopping cuts off those under way, as does the end of the
/// lease.</remarks>
internal sealed class HttpLoad : IDisposable
{
    // What one loop sends without a queue of its own.
    private const long RateMillisOfOneLoop = 20_000_000;
    private const int UsersOfOneLoop = 16;

    private readonly HttpOrder _order;
    private readonly ILoadHost _host;
    private readonly VuRamp _ramp;
    private readonly bool _isOnce;
    private readonly Origins _origins;
    private readonly LoadRecorder _recorder;
    private readonly LoadLoop[] _loops;
    private readonly RunBudget? _budget;
    private long _end;

    /// <param name="makeUsers">Says how loop i of n makes its users.</param>
    private HttpLoad(
        HttpOrder order,
        ILoadHost host,
        Action<SeenRequest>? onEach,
        TlsSettings tls,
        HttpProxy? proxy,
        IReadOnlyList<StepSpec> steps,
        Func<int, int, Func<LoadLoop, int, LoadUser>> makeUsers,
        StandIn? standIn,
        SecretMask? secrets = null)
    {
        (_order, _host, _isOnce) = (order, host, onEach is not null);
        _ramp = new VuRamp(order.RampNanoseconds ?? 0, order.Vus ?? 0, order.Curve);
        _budget = order.Iterations is { } iterations && !_isOnce ? new RunBudget(iterations) : null;
        _origins = new Origins(
            host, tls, () => Array.ForEach(_loops ?? [], loop => loop.Queue.Wake()), standIn?.LookUp,
            AllowedFor(order), proxy, firstTurn: order.Place.NumberOf(order.Place.Part));
        var wanted = (order.RateMillis is { } rate
            ? rate / RateMillisOfOneLoop
            : order.Vus!.Value / UsersOfOneLoop) / order.Place.Parts;
        _loops = new LoadLoop[host.LoopsFor(wanted)];
        var isWatched = order.KeepsFailures || _isOnce;
        _recorder = new LoadRecorder(
            host, _loops.Length, steps, isWatched ? () => new RequestWatch(steps, onEach, secrets) : null,
            step => steps[step].IsSetup ? StepRole.Setup : StepRole.Load);
        for (var i = 0; i < _loops.Length; i++)
            _loops[i] = new LoadLoop(
                _origins, _recorder[i], _recorder.Ignored, makeUsers(i, _loops.Length));
    }

    /// <summary>Why a load that has ended is a failure; null if it is none.</summary>
    public string? Fault => Steps?.Fault;

    public IReadOnlyList<LoadLoop> Loops => _loops;

    /// <summary>Null for a load of one request.</summary>
    private StepLoad? Steps { get; init; }

    // Datacenters draw their users' rows in turn.
    private long AccountsHere => new LoopShare(_order.Place.Datacenter, _order.Place.Datacenters)
        .Of(Steps?.Accounts?.Count ?? 0);

    /// <param name="onEach">Makes it one run of one user, and gets each of its requests.</param>
    public static bool TryCreate(
        HttpOrder order,
        ILoadHost host,
        [NotNullWhen(true)] out HttpLoad? load,
        [NotNullWhen(false)] out string? fault,
        Action<SeenRequest>? onEach = null,
        StandIn? standIn = null)
    {
        (load, fault) = (null, null);
        if (order.Vus is null == order.RateMillis is null) fault = "exactly one of vus and rate must be set";
        else if (order.Scenario is not null) load = OfSteps(order, host, onEach, standIn, out fault);
        else if (HttpTarget.TryCreate(order, out var target, out fault))
            load = new HttpLoad(order, host, onEach, standIn?.Tls ?? TlsSettings.Default, null, [], (_, _) =>
                (loop, number) => new FixedUser(loop, number, target), standIn);
        return load is not null;
    }

    /// <summary>Starts the clock. From now on each of the <see cref="Loops"/> needs its turns.</summary>
    public void Begin(WorkloadLease? lease = null, RampHold? hold = null)
    {
        var start = _host.Nanoseconds;
        _end = start + _order.DurationNanoseconds;
        _recorder.Begin(start + _order.WarmUpNanoseconds);
        _ramp.Begin(start);
        if (NoteOnAccounts() is { } note) _recorder[0].State(note);
        for (var i = 0; i < _loops.Length; i++)
            _loops[i].Begin(PlanOf(_loops[i], i, start), lease, now =>
            {
                if (hold?.IsOn == true) _ramp.Hold(now);
                else _ramp.Resume(now);
            });
    }

    /// <summary>Cuts off what is under way and ends the load; from any thread.</summary>
    public void Stop() => Array.ForEach(_loops, loop => loop.Stop());

    /// <summary>Runs the whole load, with a thread for each loop.</summary>
    public async Task RunAsync(CancellationToken stopping, WorkloadLease? lease = null, RampHold? hold = null)
    {
        Begin(lease, hold);
        using var onStop = stopping.Register(Stop);
        await Task.WhenAll(_loops.Select(RunAsync));
    }

    /// <param name="isLast">Whether the load has ended.</param>
    public MeasuredLoad Snapshot(bool isLast = false)
    {
        if (Array.TrueForAll(_loops, loop => loop is { EndedAt: not null, WasCutOff: false }))
            _budget?.OnEnded(isTimeUp: _loops.Max(loop => loop.EndedAt) >= _end);
        var load = _recorder.Snapshot();
        // The runs are counted after the time, so none that began before it is missing.
        var stats = load.Stats with { Runs = Steps?.Runs, IsLast = isLast };
        return load with { Stats = _budget?.AddTo(stats) ?? stats };
    }

    public void Dispose()
    {
        _origins.Dispose();
        foreach (var loop in _loops) loop.Dispose();
    }

    // On a thread of its own: what waits for the processor there would delay answers.
    private static Task RunAsync(LoadLoop loop)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var thread = new Thread(() =>
        {
            try
            {
                while (loop.Prepare() is { } until) loop.Wait(until);
                done.SetResult();
            }
            // A request that fails is counted; anything else is a fault of ours, and ends the run.
            catch (Exception e)
            {
                done.SetException(e);
            }
        })
        { IsBackground = true, Name = "load" };
        thread.Start();
        return done.Task;
    }

    // The worker has read the same entries.
    private static AllowedTargets? AllowedFor(HttpOrder order) => order.AllowedTargets is { } entries
        ? AllowedTargets.TryParse(entries, out var wrong) ?? throw new InvalidDataException(wrong)
        : null;

    private static HttpLoad? OfSteps(
        HttpOrder order, ILoadHost host, Action<SeenRequest>? onEach, StandIn? standIn, out string? fault)
    {
        fault = null;
        var scenario = standIn?.Scenario
            ?? ScenarioText.Read(Encoding.UTF8.GetBytes(order.Scenario!), out fault);
        if (scenario is null) return null;
        var proxy = ProxyReader.Of(scenario, out fault);
        if (fault is not null) return null;
        scenario = GivenValue.Fill(scenario, order.Given);
        try
        {
            var files = new WorkloadFiles(host, order.FilesDirectory);
            var program = new ScenarioProgram(scenario, order.Lanes, order.Salt);
            var load = new StepLoad(program, order.Place, files, order.FirstRun)
            {
                IsCounted = order.Iterations is not null,
            };
            var tls = standIn?.Tls ?? (scenario.Tls is null
                ? TlsSettings.Default
                : new TlsSettings(scenario.Tls, files.PathOf).Load());
            fault = null;
            return new HttpLoad(order, host, onEach, tls, proxy, scenario.Steps, (index, loops) =>
            {
                var share = load.ShareOf(index, loops);
                return (loop, number) => new StepUser(loop, number, share);
            },
            standIn, new SecretMask(JobSecrets.In(scenario)))
            { Steps = load };
        }
        // A file did not come, or is not what the job says.
        catch (Exception e) when (e is InvalidDataException or CryptographicException)
        {
            fault = e.Message;
            return null;
        }
    }

    private ILoadPlan PlanOf(LoadLoop loop, int index, long start)
    {
        if (_isOnce) return new OncePlan(loop);
        var share = _order.Place.ShareOf(index, _loops.Length);
        var end = start + _order.DurationNanoseconds;
        loop.CountsFrom = start + _order.WarmUpNanoseconds;
        if (_order.RateMillis is not { } rate)
            return new UserPlan(loop, _ramp, share, end, _budget);
        var most = _order.MaxVus ?? RatePlan.UsersMax;
        return new RatePlan(
            loop, new ArrivalTimes(rate, start, _order.Curve), share,
            (int)Math.Max(1, share.Of(most)), RequestErrors.AllBusy(most), end, _budget)
        {
            Accounts = (int)share.Of(Math.Min(AccountsHere, _order.MaxVus ?? RatePlan.AccountsMax)),
        };
    }

    private string? NoteOnAccounts()
    {
        if (_order.RateMillis is null || Steps is not { Program.SetupCount: > 0 }) return null;
        var most = _order.MaxVus ?? RatePlan.AccountsMax;
        if (Steps.Accounts is { } accounts)
            return AccountsHere <= most
                ? null
                : $"only {most} accounts of {accounts.File} take turns in a datacenter; maxVus sets how many";
        return Steps.HasOwnSetups
            ? "only as many users log in as the rate needs at once; to have more accounts take turns, take "
                + "them from a data file"
            : null;
    }
}

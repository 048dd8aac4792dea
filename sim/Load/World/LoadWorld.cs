using System.Text.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;
using Hyperscale.Det.Sim.Load.Servers;
using Hyperscale.Det.Sim.Load.Sites;

namespace Hyperscale.Det.Sim.Load.World;

/// <summary>Runs the real load generator on virtual sockets and a virtual clock, in one thread.</summary>
internal sealed class LoadWorld
{
    // What was on its way when the last generator ended has reached its server by then.
    private static readonly Duration Aftermath = Duration.FromSeconds(2);

    private readonly Backend _backend;
    private readonly JobRun _job;

    private LoadWorld(LoadPlan plan, TextWriter? trace, ISite site)
    {
        var (agenda, log) = (new Agenda(trace), new WireLog());
        var faults = new FaultTimes(plan.Faults, agenda);
        Plan = plan;
        Internet = new Internet(agenda, plan.Network, faults, Rng.Stream(plan.Seed, "network"), log);
        Processor = new Processor(agenda, plan.Machines, Rng.Stream(plan.Seed, "stalls"), log.Stalls);
        Threads = new LoopThreads(Internet, Processor);
        _backend = new Backend(Internet, plan.Servers, site, Rng.Stream(plan.Seed, "servers"));
        _job = new JobRun(this, JobRun.Read(plan.Job));
        foreach (var fault in plan.Faults)
        {
            agenda.At(fault.From, () =>
            {
                agenda.Traced?.Tell($"fault: {fault.Kind} for {fault.Length} at address {fault.Address}");
                if (fault.Kind == LoadFaultKind.StallInTurn) Processor.StallSoon(fault.Length);
            });
        }

        var farm = new ServerFarm(_backend);
        Internet.Accept = socket => farm.Accept(
            socket,
            _job.Generators[socket.Wire.Generator].Workflow
                is { Scenario.Version: HttpVersion.Http2, UsesWebSockets: false });
    }

    public LoadPlan Plan { get; }

    public Internet Internet { get; }

    public Processor Processor { get; }

    public LoopThreads Threads { get; }

    public List<LoadProgress> Progress { get; } = [];

    /// <param name="trace">Is told what happens, line by line.</param>
    /// <param name="around">Wraps or replaces the plan's site.</param>
    /// <exception cref="EndlessLoadException">A generator spins, or does not end.</exception>
    /// <exception cref="InvalidDataException">The product refuses the job, or a report of its
    /// own.</exception>
    public static LoadOutcome Run(LoadPlan plan, TextWriter? trace = null, Func<ISite, ISite>? around = null)
    {
        ISite site = new Site(plan.Site);
        return new LoadWorld(plan, trace, around?.Invoke(site) ?? site).Run();
    }

    private LoadOutcome Run()
    {
        var agenda = Internet.Agenda;
        _job.Begin();
        Threads.RunUntil(() => _job.IsOver);
        var (status, elapsed) = (_job.Status(), agenda.Now - WorldClock.Start);
        agenda.RunUntil(agenda.Now + Aftermath);
        List<GeneratorLife> lives = [.. _job.Generators.Select(generator => generator.Life!)];
        RequestStarts.Find(Internet.Log, lives);
        var log = ServerLog.Of(Internet.Log);
        var report = JobReport.Of(status);
        return new LoadOutcome(Plan.Job, lives, log, report)
        {
            Status = status,
            IsLossless = !_backend.HasFailed && !lives.Exists(life => life.IsStopped)
                && ServerLog.HasAll(Internet.Log),
            Wire = Internet.Log,
            Progress = Progress,
            Hash = HashOf(log, ReportJson.Of(status, report)),
            Events = agenda.Events + Threads.Turns,
            Elapsed = elapsed,
        };
    }

    private ulong HashOf(List<LoggedRequest> log, ReportJson report)
    {
        var hash = default(Fingerprint);
        hash.Add(Internet.Agenda.Hash);
        foreach (var (_, _, request) in log)
        {
            hash.Add(request.Target);
            hash.Add(request.Body);
            foreach (var (_, value) in request.Headers) hash.Add(Rng.HashText(value));
        }

        var numbers = new FieldWriter();
        foreach (var generator in _job.Generators) AttemptStats.Write(numbers, generator.Outcome!.Stats);
        hash.Add(numbers.ToArray());
        hash.Add(JsonSerializer.SerializeToUtf8Bytes(report));
        return hash.Value;
    }
}

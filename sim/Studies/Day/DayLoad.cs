using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Load;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Cluster.Targets;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Day;

/// <summary>A workload of the day. The real load machine sends and counts its requests, also for a script.
/// A crowd sends none, because that would take most of the run's time.</summary>
internal sealed class DayLoad
{
    private const long MiB = 1024 * 1024;
    private const long UsualBytes = 300 * MiB;
    private const long LeakedBytesPerSecond = 300 * MiB;

    private readonly DayWorld _world;
    private readonly Requests? _requests;
    private long _cpuNanoseconds;

    public DayLoad(DayWorld world, LightHost worker, NodeEffect.StartWorkload start)
    {
        (_world, Worker, Attempt, Workflow) = (world, worker, start.Attempt, start.Workflow);
        (Job, StartedAt, MemoryLimit) =
            (world.Plan.Jobs[DayWork.FindBuild(Workflow)], world.Now, start.MemoryLimit);
        Datacenter = DayPlan.Places[world.SiteOf(worker)].Name;
        if (!Job.Work.SendsRequests && !Workflow.IsOnce) return;
        _requests =
            new Requests(this, Workflow.Tool is null ? Workflow : Job.Work.ToFlow(Job.Number).Workflows[0]);
    }

    public LightHost Worker { get; }

    public DayJob Job { get; }

    public AttemptKey Attempt { get; }

    public WorkflowSpec Workflow { get; }

    public Instant StartedAt { get; }

    /// <summary>How long its worker has needed to start it.</summary>
    public Duration StartedAfter { get; init; }

    /// <summary>The kernel kills it there; null without a guard.</summary>
    public long? MemoryLimit { get; }

    public string Datacenter { get; }

    /// <summary>The CPU that its guard leaves it, in percent of a core; null without a throttle.</summary>
    public int? Quota { get; set; }

    /// <summary>Whether its machine lacks CPU or memory, so that it measures its own pauses.</summary>
    public bool IsStarved { get; set; }

    public Duration Age => _world.Now - StartedAt;

    public long MemoryBytes => Job is { RunsAway: true, Work.Kind: WorkKind.Script }
        ? UsualBytes + (LeakedBytesPerSecond * Age.Milliseconds / 1000)
        : UsualBytes;

    public Instant NextTurn => _requests?.NextTurn ?? StartedAt + Workflow.Duration;

    /// <summary>What it would use of its worker's cores, in percent of one.</summary>
    public int GetCpuPercent(int workerCores) => Math.Min(Quota ?? int.MaxValue, Job switch
    {
        { RunsAway: true, Work.Kind: WorkKind.Command } => 100 * workerCores,
        { Work.SendsRequests: false } => 95 * Workflow.Cores,
        _ => 20 * Workflow.Cores,
    });

    /// <returns>Whether the load has ended by itself.</returns>
    public bool Turn() => _requests?.Turn() ?? true;

    public void Stop() => _requests?.Stop();

    public AttemptStats Measure() => _requests?.Measure() ?? AttemptStats.None with { Ran = Age };

    /// <summary>The hosts that a script tells.</summary>
    public IReadOnlyList<StepOrigin> ListOrigins(AttemptStats stats) => Workflow.Tool is null
        ? []
        : [.. stats.Steps.Select(step => new StepOrigin(step.Name, $"http://{Job.Work.Target.Host}"))];

    /// <summary>Reads it after one more second with this use.</summary>
    public WorkloadReading Read(int cpuPercent)
    {
        _cpuNanoseconds += Duration.Shorter(Age, Duration.FromSeconds(1)).Nanoseconds * cpuPercent / 100;
        var files = 50 + (Job.Work.Kind == WorkKind.Crowd && !Workflow.IsOnce ? 3 * DayWork.CrowdUsers : 0);
        return new(
            Attempt, new TreeReading(
                _world.Now, [], new GroupReading(_cpuNanoseconds, MemoryBytes, files, 1)));
    }

    private sealed class Requests : DrivenLoad
    {
        private readonly DayLoad _load;
        private readonly Rng _rng;

        public Requests(DayLoad load, WorkflowSpec workflow)
            : base(load.Attempt, workflow, load._world.Seed, _ => [])
        {
            (_load, _rng) =
                (load, Rng.Stream(load._world.Seed, "day-answers", workflow.Name, (ulong)load.Job.Number));
            Begin();
        }

        protected override Instant Now => _load._world.Now;

        protected override WallTime Wall => _load._world.Wall;

        protected override TargetResponses Serve(IRequester user)
        {
            var isLogin = user.Step < Load.Program.SetupCount || _load.Workflow.IsOnce;
            var answer = _load._world.Targets.Answer(_load.Job.Work, _load.Datacenter, isLogin, Now, _rng);
            if (_load.IsStarved) answer = answer with { Latency = answer.Latency + DayTargets.Slowness };
            var timeout = Load.Program.Scenario.Steps[user.Step].Request.Timeout;
            if (answer.Latency >= timeout) answer = answer with { IsServed = false };
            _load._world.Log.OnAnswered(_load, answer);
            (long, long)[] one = [(answer.Latency.Nanoseconds / 1000, 1)];
            return answer.Latency >= timeout
                ? new([], [], TimedOut: 1, timeout, 0)
                : new(answer.IsServed ? one : [], answer.IsServed ? [] : one, 0, Duration.Zero, 0);
        }
    }
}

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
/// Only the job with 12,000 users sends none, because that would take most of the run's time.</summary>
internal sealed class DayLoad
{
    private const long MiB = 1024 * 1024;
    private const long UsualBytes = 300 * MiB;
    private const long LeakedBytesPerSecond = 300 * MiB;

    private readonly DayWorld _world;
    private readonly Requests? _requests;

    public DayLoad(DayWorld world, LightHost worker, DayJob job, NodeEffect.StartWorkload start)
    {
        (_world, Worker, Job, Attempt, Workflow) = (world, worker, job, start.Attempt, start.Workflow);
        (StartedAt, MemoryLimit) = (world.Now, start.MemoryLimit);
        if (job.Team == Team.Platform) return;
        _requests = new Requests(this, Workflow.Tool is null ? Workflow : job.ToFlow().Workflows[0]);
    }

    public LightHost Worker { get; }

    public DayJob Job { get; }

    public AttemptKey Attempt { get; }

    public WorkflowSpec Workflow { get; }

    public Instant StartedAt { get; }

    /// <summary>The kernel kills it there; null without a guard.</summary>
    public long? MemoryLimit { get; }

    public string Datacenter => DayPlan.Places[_world.SiteOf(Worker)].Name;

    public Duration Age => _world.Now - StartedAt;

    public long MemoryBytes => UsualBytes + (Job.Leaks ? LeakedBytesPerSecond * Age.Milliseconds / 1000 : 0);

    public Instant NextTurn => _requests?.NextTurn ?? StartedAt + Workflow.Duration;

    /// <returns>Whether the load has ended by itself.</returns>
    public bool Turn() => _requests?.Turn() ?? true;

    public void Stop() => _requests?.Stop();

    public AttemptStats Measure() => _requests?.Measure() ?? AttemptStats.None with { Ran = Age };

    /// <summary>The job with 12,000 users needs nearly all its cores, and a socket for each user.</summary>
    public WorkloadReading Read()
    {
        var (percent, files) = Job.Team == Team.Platform ? (95, Workflow.Vus!.Value + 50) : (20, 50);
        var cpu = Age.Nanoseconds * Job.Cores * percent / 100;
        return new(Attempt, new TreeReading(_world.Now, [], new GroupReading(cpu, MemoryBytes, files, 1)));
    }

    private sealed class Requests : DrivenLoad
    {
        private readonly DayLoad _load;
        private readonly Rng _rng;

        public Requests(DayLoad load, WorkflowSpec workflow)
            : base(load.Attempt, workflow, load._world.Seed, _ => [])
        {
            (_load, _rng) = (load, Rng.Stream(load._world.Seed, "day-latency", load.Job.Name));
            Begin();
        }

        protected override Instant Now => _load._world.Now;

        protected override WallTime Wall => _load._world.Wall;

        protected override TargetResponses Serve(LoadUser user)
        {
            var url = Load.Program.Scenario.Steps[user.Step].Request.Url.Written;
            var (isServed, latency) = DayTargets.Answer(_load._world.Plan, _load.Datacenter, url, Now, _rng);
            (long, long)[] one = [(latency.Nanoseconds / 1000, 1)];
            return new(isServed ? one : [], isServed ? [] : one, 0, Duration.Zero, 0);
        }
    }
}

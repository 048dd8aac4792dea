using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Targets;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>Latencies only show who is slow by comparison. A target that is slow for everyone makes no
/// datacenter slow. A datacenter is slow for jobs on a target only if the target answers it slower than
/// others.</summary>
/// <remarks>Only clear cases are checked. A datacenter is innocent if its fastest and slowest answers never
/// took longer than those of the others, and it met no more than the usual failures.
/// It is guilty if, for a long time until now, all its answers were ten
/// times slower than another one's, and slower than one of its jobs wanted. Only jobs with an <c>slo</c>
/// report latencies.</remarks>
public sealed class LatencyBlame() : Checker("latency-blame", CheckerViews.Effects)
{
    private const int GuiltyTimes = 10;

    // Percentiles of fewer latencies are too random.
    private const int TellingSamples = 100;

    // Time for managers to report and gates to receive it.
    private static readonly Duration Hearing = Duration.FromSeconds(30);

    private readonly SortedMap<JobId, SloSpec> _slos = [];

    // One simulated target answers for all hosts of a workflow. To the nodes, each host is a target.
    private readonly List<(JobId Job, SystemUnderTest Target, string Host)> _hosts = [];

    private Duration Window => World.Plan.Options.Gate.Slo.EvaluationWindow;

    private Instant WindowStart => World.Now + (Duration.Zero - Window - Hearing);

    private bool IsTelling => World.Plan.Options.Gate.Slo.MinSampleCount >= TellingSamples;

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is not NodeEffect.Emit { Event: TelemetryEvent.JobAccepted accepted }) return;
        if (host.Node is not GateNode gate || gate.RoutingOf(accepted.Job) is not { } decision) return;
        var blamed = decision.View.Datacenters.Where(candidate => candidate.Targets == TargetStanding.Slow);
        // Health by latency needs two slow targets, whatever the job is.
        foreach (var candidate in decision.View.Datacenters.Where(one => one.Signals.Latency != SloRule.None))
            Require(!IsTelling || SlowTargetsOf(candidate.Name.Text) >= 2 || MayBeMisled(accepted.Job),
                $"latencies cost {candidate.Name.Text} its health; fewer than 2 targets were slow for it");
        if (gate.Ledger.TryGet(accepted.Job, out var job))
            Judge(job.Id, job.Spec, [.. blamed.Select(candidate => candidate.Name.Text)]);
    }

    /// <summary>Checks which datacenters a gate took for slow when it routed a job.</summary>
    /// <param name="blamed">The datacenters that it found slow.</param>
    public void Judge(JobId job, JobSpec spec, IReadOnlyList<string> blamed)
    {
        if (spec.Slo is not { } slo) return;

        _slos[job] = slo;
        foreach (var workflow in spec.Workflows) NoteHosts(job, workflow);
        if (MayBeMisled(job)) return;

        foreach (var target in spec.Workflows.Select(World.Targets.Of).OfType<SystemUnderTest>().Distinct())
        {
            foreach (var datacenter in World.Plan.Topology.Datacenters)
                Judge(job, target, datacenter.Name, blamed.Contains(datacenter.Name));
        }
    }

    private void Judge(JobId job, SystemUnderTest target, string datacenter, bool isBlamed)
    {
        // A datacenter that is slow on several targets may count as slow for all.
        var isInnocent = IsTelling && IsInnocent(target, datacenter) && SlowTargetsOf(datacenter) < 2;
        Require(!isInnocent || !isBlamed,
            $"{job} finds {datacenter} slow; {target.Plan.Host} never answered it slower than the others");
        Require(!IsGuilty(target, datacenter) || MayNotHaveHeard(job) || isBlamed,
            $"{job} does not find {datacenter} slow; for {Window + Hearing} {target.Plan.Host} answered it "
            + $"{GuiltyTimes} times slower than another one");
    }

    // Lost and late reports hide who is slow. Only false ones make an innocent datacenter look slow.
    private bool MayBeMisled(JobId job) => Excuses(job, HasOlderBuild(WindowStart)
        || (World.Plan.Faults.OfType<PlannedFault.PoisonedDigest>().Any() && Excuse(Probe.ExcusedByFault)));

    private bool MayNotHaveHeard(JobId job) => Excuses(job, IsHit(Harm.Any, WindowStart, Scope.Cluster));

    private void NoteHosts(JobId job, WorkflowSpec workflow)
    {
        if (World.Targets.Of(workflow) is not { } target) return;
        foreach (var name in WorkflowRequests.ListNames([workflow]))
            if (name == RequestName.TargetOf(name)) _hosts.Add((job, target, name));
    }

    private int SlowTargetsOf(string datacenter) => World.Targets.All
        .Where(target => !IsInnocent(target, datacenter))
        .Sum(target => Math.Max(1, CountHosts(target, datacenter)));

    private int CountHosts(SystemUnderTest target, string datacenter) => _hosts
        .Where(one => one.Target == target && target.SeenFrom(datacenter).Any(seen => seen.Job == one.Job))
        .DistinctBy(one => one.Host).Count();

    private bool IsInnocent(SystemUnderTest target, string datacenter)
    {
        if (target.HasFailedFor(datacenter)) return false;
        var own = target.SeenFrom(datacenter);
        if (own.Count == 0) return true;
        var (quickest, slowest) = (own.Max(seen => seen.Quickest), own.Max(seen => seen.Slowest));
        return Others(datacenter).SelectMany(target.SeenFrom)
            .All(seen => seen.Quickest >= quickest && seen.Slowest >= slowest);
    }

    private bool IsGuilty(SystemUnderTest target, string datacenter)
    {
        var own = RecentOf(target, datacenter);
        if (!World.Plan.Options.Gate.Slo.IsEnabled || !IsEnough(own)) return false;
        var wanted = own.Where(seen => seen.At < World.Now - Hearing).Min(seen => WantedBy(seen.Job));
        // High percentiles are compared with the slow answers of the others.
        var hasMedian = own.Any(seen => _slos[seen.Job].P50Ms is not null);
        return Others(datacenter).Select(other => RecentOf(target, other)).Any(others =>
            IsEnough(others) && own.Min(seen => seen.Quickest) >= GuiltyTimes
                * Math.Max(wanted, others.Max(seen => hasMedian ? seen.Quickest : seen.Slowest)));
    }

    /// <summary>The highest of a job's targets, in microseconds.</summary>
    private long WantedBy(JobId job) =>
        new[] { _slos[job].P50Ms, _slos[job].P95Ms, _slos[job].P99Ms }.Max(limit => 1000L * (limit ?? 0));

    private List<SeenLatency> RecentOf(SystemUnderTest target, string datacenter) =>
    [
        .. target.SeenFrom(datacenter).Where(seen =>
            World.Now - seen.At <= Window + Hearing && _slos.ContainsKey(seen.Job)),
    ];

    /// <summary>Whether there were enough samples at both ends of the window.</summary>
    private bool IsEnough(List<SeenLatency> seen)
    {
        var (half, end) = (World.Now - (Hearing + (Window / 2)), World.Now - Hearing);
        var min = World.Plan.Options.Gate.Slo.MinSampleCount * 2;
        return seen.Where(one => one.At < half).Sum(one => one.Requests) > min
            && seen.Where(one => one.At >= half && one.At < end).Sum(one => one.Requests) > min;
    }

    private IEnumerable<string> Others(string datacenter) => World.Plan.Topology.Datacenters
        .Select(other => other.Name).Where(other => other != datacenter);
}

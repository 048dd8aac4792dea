using System.Diagnostics;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Sim.Studies.Routing;

/// <summary>Submits the jobs of the study and follows them. With another policy than the gates' own, a user
/// asks for a dry run first, and names one of its datacenters as preferred.</summary>
internal sealed class StudyUsers(StudyWorld world, RoutingPolicy policy, Action onEnded)
{
    private static readonly Duration Timeout = Duration.FromSeconds(10);

    private readonly IReadOnlyList<StudyJob> _jobs = world.Model.Arrivals();
    private readonly Dictionary<string, StudyJob> _submitted = [];
    private readonly Dictionary<JobId, (StudyJob Job, int Place)> _accepted = [];

    /// <summary>Jobs that have not ended.</summary>
    public int Open { get; private set; }

    public Instant LastEnd { get; private set; }

    public void Start()
    {
        Open = _jobs.Count;
        foreach (var job in _jobs) world.At(job.At, () => Begin(job));
    }

    public void OnReply(long number, ClientResponse response)
    {
        var job = _jobs[(int)number - 1];
        switch (response)
        {
            case ClientResponse.Accepted:
                break;
            case ClientResponse.Routed routed:
                world.At(world.Now, () => Submit(job, Pick(job, routed.Report)));
                break;
            case ClientResponse.Unavailable unavailable:
                world.At(world.Now + unavailable.RetryAfter, () => Begin(job));
                break;
            default:
                throw new UnreachableException($"job {number} got the answer {response}");
        }
    }

    /// <summary>A worker of this datacenter starts the job's workload.</summary>
    public StudyJob OnRuns(JobId id, int place)
    {
        var job = _accepted[id].Job;
        _accepted[id] = (job, place);
        return job;
    }

    public void OnTold(TelemetryEvent told)
    {
        switch (told)
        {
            case TelemetryEvent.JobAccepted accepted:
                _accepted.Add(accepted.Job, (_submitted[accepted.Name], Place: -1));
                break;
            case TelemetryEvent.JobRouted { Datacenters: [var datacenter] } routed:
                world.Log.Routed(_submitted[routed.Name], StudyModel.PlaceOf(datacenter), routed);
                break;
            case TelemetryEvent.JobEnded ended:
                var (job, place) = _accepted[ended.Job];
                if (ended.State == JobState.Completed) world.Log.Completed(job, place, world.Now);
                else world.Log.Lost();
                (Open, LastEnd) = (Open - 1, world.Now);
                onEnded();
                break;
            default:
                break;
        }
    }

    private void Begin(StudyJob job)
    {
        if (policy == RoutingPolicy.Ours) Submit(job, []);
        else Ask(job, new ClientRequest.PreviewRoute(new DatacenterChoice(1, [], []), job.Cores));
    }

    private IReadOnlyList<string> Pick(StudyJob job, RoutingReport report)
    {
        var eligible = report.Ranking.OrderBy(score => score.Datacenter, StringComparer.Ordinal).ToList();
        if (eligible.Count == 0) return [];
        var picked = policy switch
        {
            RoutingPolicy.NearestRtt => eligible.MinBy(score => score.PredictedRttMs),
            RoutingPolicy.LeastLoaded => eligible.MinBy(score => score.Utilization),
            RoutingPolicy.Random => Rng.Stream(world.Model.Seed, "study-random", n: (ulong)job.Number)
                .Pick(eligible),
            RoutingPolicy.Ours => throw new UnreachableException("the gate decides"),
        };
        return [picked.Datacenter];
    }

    private void Submit(StudyJob job, IReadOnlyList<string> preferred)
    {
        var load = new WorkflowSpec(
            "load", WorkflowKind.Exec, job.Cores, job.Duration, Timeout, null, null, [], null,
            new ExecSpec(["load"]), null);
        var spec = new JobSpec(
            $"job-{job.Number}", new DatacenterChoice(1, preferred, []), null, null, null, null, [], [load]);
        _submitted[spec.Name] = job;
        Ask(job, new ClientRequest.SubmitJob(spec));
    }

    private void Ask(StudyJob job, ClientRequest request) =>
        world.HostOf(StudyModel.Cluster.Gates[job.Gate])
            .Step(new NodeInput.ClientRequested(job.Number, request));
}

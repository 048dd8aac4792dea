using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Clients;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>After the loss of hosts, a gate with intact data keeps its jobs, and the status names the command
/// that is needed. Under new managers the load goes on, never twice at once, and its result is true.
/// </summary>
/// <remarks>The simulator cannot run two nodes with one id. So the hosts of a rebuilt datacenter die, and
/// this rule counts their load as running until the operator dismisses them. No node can tell the difference.
/// </remarks>
public sealed class HostsReturn() : Checker("hosts-return", CheckerViews.Samples)
{
    /// <summary>From the loss, with the restart, until the status names it.</summary>
    private static readonly Duration NamedWithin = Duration.FromSeconds(18);

    /// <summary>From the return of the managers: a lease ends, and the slot is placed again.</summary>
    private static readonly Duration LoadWithin = Duration.FromSeconds(30);

    private readonly List<SimProcess> _loads = [];
    private readonly SortedMap<(NodeId Gate, JobId Job), WallTime> _kept = [];

    private HostStory? Story => World.Plan.Story;

    private bool IsQuiet => World.Plan.Options.Families.Count == 0;

    private bool HasNewManagers =>
        Story is >= HostStory.AllManagersMadeAnew and <= HostStory.MostManagersLost;

    private Instant StruckAt => World.Plan.Faults.OfType<PlannedFault.DiskLoss>()
        .Select(loss => Instant.Zero + loss.At).DefaultIfEmpty(Instant.Never).Min();

    private Instant MendedAt => Story switch
    {
        HostStory.MostManagersLost or HostStory.MostManagersMadeAnew => StruckAt + HostPlans.Delay,
        >= HostStory.MostGatesMadeAnew => Instant.Never,
        _ when HostPlans.IsRebuilt(World.Plan) => StruckAt + HostPlans.Delay,
        _ => StruckAt,
    };

    public override bool ExcusesLiveness() => Story == HostStory.AllGatesMadeAnew;

    public override void OnSample()
    {
        if (Story is null) return;
        foreach (var host in World.Hosts.Where(host => host.DiskLosses == 0))
        {
            if (host.Node is not GateNode gate || host.Replicas.Length == 0) continue;
            foreach (var job in gate.Ledger.All.Where(_ => World.Now < StruckAt))
                _kept[(host.Id, job.Id)] = job.Submitted;
            foreach (var ((_, id), submitted) in _kept.Where(kept => kept.Key.Gate == host.Id))
            {
                // A gate that has just started may not have applied its log yet.
                var isThere = gate.Ledger.TryGet(id, out var job)
                    ? job.Submitted == submitted
                    : host.Replicas.Any(at => at.Group == id.Group && at.Commit < id.Op && at.Op >= id.Op);
                Require(isThere, $"{host.Id} has lost no disk, and no longer has {id}");
            }
        }
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (Story is null || !IsQuiet) return;
        if (Story == HostStory.NoWorkers) JudgeFleet(response, askedAt);
        if (response is ClientResponse.Cluster told) JudgeStatus(told, askedAt);
        if (response is not ClientResponse.Jobs { Missing: [] } list || askedAt < StruckAt + NamedWithin)
            return;
        if (Story != HostStory.AllGatesMadeAnew && request is ClientRequest.ListJobs { Filter: null })
            Require(list.List.Count >= World.Clients.Accepted.Count, $"a list has {list.List.Count} jobs");
    }

    public override void OnStopped(MassCancelRun run)
    {
        if (Story is null || !run.Report.IsStopped) return;
        var running = _loads.Find(load => load.IsRunning || RunsUnseen(load));
        Require(running is null, $"the stop is confirmed, and {running?.Attempt} runs");
    }

    public override void OnProcessStarted(SimProcess process)
    {
        if (Story is null) return;
        var twin = _loads.Find(load => load.IsRunning && IsSameLoad(load, process));
        // A worker without a lease gives its load some time to stop.
        Require(twin is null or { IsStopped: true }, $"{process.Attempt} starts beside {twin?.Attempt}");
        var unseen = _loads.Find(load => RunsUnseen(load) && IsSameLoad(load, process));
        Require(
            unseen is null, $"{process.Attempt} starts, and {unseen?.Attempt} may run on an earlier host");
        _loads.Add(process);
    }

    public override void OnEnd()
    {
        if (World.Faults.Clone is { } clone && IsQuiet)
        {
            Require(clone.ThrownOutBy is null, $"{clone.ThrownOutBy} has thrown a node out for its clone");
            Require(clone.HasStopped, $"the clone has not stopped");
        }

        if (!HasNewManagers) return;
        foreach (var status in World.Clients.Accepted.Values.Select(job => job.Ended).OfType<JobStatus>())
        {
            var own = _loads.FindAll(load => load.Attempt.Slot.Job == status.Id);
            var results = status.Slots.SelectMany(slot => slot.Outcome?.Workflows ?? []).ToList();
            var (told, made) = (results.Sum(one => one.Stats.Requests), own.Sum(load => load.Load.Requests));
            var isUnsure = status.Slots.Any(slot => slot.Outcome is null) || results.Exists(one =>
                one.Outcome.Unknown > Duration.Zero || one.Earlier.Any(was => was.Unknown > Duration.Zero));
            Require(told == made || (told < made && (isUnsure || !IsQuiet)),
                $"{status.Id} tells {told} requests, and the target got {made}");
            if (IsQuiet) JudgeLoad(status, own);
        }
    }

    private static bool IsSameLoad(SimProcess one, SimProcess other) =>
        one.Attempt.Slot.Job == other.Attempt.Slot.Job && one.Attempt.Workflow == other.Attempt.Workflow
        && one.Host.Place.Datacenter == other.Host.Place.Datacenter
        && one.Workflow.LoadPart?.Index is var part
        && (part is null || (other.Workflow.LoadPart?.Index ?? part) == part);

    /// <summary>A load with <c>stopWithoutGate</c> stops by itself, and so does one that may move.</summary>
    private bool RunsUnseen(SimProcess load) => HostPlans.IsRebuilt(World.Plan) && World.Now < MendedAt
        && World.Plan.Options.Gate.Capacity.JobStopWithoutGate is null
        && load is { Host.Place.Datacenter: "dc-a", IsStopped: false }
        && load.Workflow.LoadPart?.MayMove != true
        && load.StartedAt < StruckAt && load.EndedAt >= StruckAt
        && World.Now < load.StartedAt + load.Workflow.Duration;

    private void JudgeStatus(ClientResponse.Cluster told, Instant askedAt)
    {
        var problems = string.Join("; ", ClusterAnswer.Of(told, World).Problems!);
        var namesCommand = problems.Contains("'hyperscale ", StringComparison.Ordinal);
        var needsCommand = !HostPlans.IsRebuilt(World.Plan) || _loads.Exists(RunsUnseen);
        if (askedAt > StruckAt + NamedWithin && World.Now < MendedAt && needsCommand)
        {
            Require(namesCommand, $"the status names no command: {problems}");
            World.Coverage.Sometimes(Probe.TwoHistoriesNamed);
        }

        if (World.Now < StruckAt || askedAt - NamedWithin > MendedAt)
            Require(!namesCommand, $"nothing is to be done, and the status says: {problems}");
    }

    /// <summary>A job with <c>maxWait</c> waits for new workers, and asks for their cores.</summary>
    private void JudgeFleet(ClientResponse response, Instant askedAt)
    {
        var struckAt = Instant.Zero + World.Plan.Faults.Min(fault => fault.At);
        var isWaiting = askedAt > struckAt + HostPlans.Dismissal + Duration.FromSeconds(3)
            && World.Now < struckAt + HostPlans.Delay;
        if (!isWaiting || response is not ClientResponse.Cluster told) return;
        var gone = told.Nodes.Where(node => node is { Role: NodeRole.Worker, Datacenter: "dc-a" });
        Require(gone.All(node => node.State == NodeState.Stopped), $"a dismissed worker is a problem");
        var gates = World.Hosts.Select(host => host.Node).OfType<GateNode>().ToList();
        var isAccepted = gates.SelectMany(gate => gate.Ledger.All)
            .Any(job => job is { Spec.Name: HostPlans.Patient, Slots: [{ IsOpen: true }] });
        Require(isAccepted, $"a job with maxWait is not accepted for a datacenter without workers");
        var wanted = gates.Sum(gate => gate.CountWantedCores()[0].Cores);
        Require(wanted >= 3, $"a job waits for 3 cores, and {wanted} are wanted");
    }

    /// <summary>Only a job that could send a value twice may fail.</summary>
    private void JudgeLoad(JobStatus status, List<SimProcess> own)
    {
        var hit = own.Find(load => load.Host.Place.Datacenter == "dc-a" && load.StartedAt < StruckAt
            && load.StartedAt + load.Workflow.Duration > StruckAt + Duration.FromSeconds(12));
        var mayRepeat = status.Spec.Workflows.Any(one => one.HasUniqueValues)
            && !status.Spec.Datacenters.MovesOnLoss
            && !World.Plan.Faults.OfType<PlannedFault.Restored>().Any();
        if (mayRepeat || own.Exists(load => load.Behaviour.Fate != WorkloadFate.Completes)) return;
        // Nobody knows how much of a load was sent that could have ended before the dismissal.
        var mayBeOver = HostPlans.IsRebuilt(World.Plan) && own.Exists(load => load.EndedAt >= StruckAt
            && load.StartedAt < StruckAt && load.StartedAt + load.Workflow.Duration < MendedAt);
        if (mayBeOver || World.Plan.Operations.OfType<PlannedOperation.CancelAll>().Any()) return;
        Require(status.State == JobState.Completed, $"{status.Id} is {status.State}: {status.Reason}");
        if (hit is null) return;
        var back = Instant.Later(MendedAt, StruckAt) + Duration.FromSeconds(6);
        Require(own.Exists(load => load.StartedAt > StruckAt && load.StartedAt < back + LoadWithin),
            $"the load of {status.Id} has not gone on within {LoadWithin}");
        World.Coverage.Sometimes(Probe.LoadWentOnUnderNewManagers);
    }
}

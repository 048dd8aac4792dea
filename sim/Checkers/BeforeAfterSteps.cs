using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Nodes.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Processes;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>A rule about the workloads of jobs with <c>before</c> or <c>after</c> steps.</summary>
public abstract class BeforeAfterChecker(string name) : Checker(name, CheckerViews.Sent)
{
    // By the id of the job, and by those of its children.
    private readonly SortedMap<JobId, BeforeAfterJob> _jobs = [];

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not Message.ReserveSlot reserve || host.Node is not GateNode gate) return;
        if (!gate.Ledger.TryGet(reserve.Slot.Job, out var asked)) return;
        if (gate.Ledger.RootOf(asked) is not { Once: { } once } root) return;
        _jobs.TryAdd(root.Id, new BeforeAfterJob(root.Id, once.Before is not null, []));
        _jobs.TryAdd(asked.Id, _jobs[root.Id]);
    }

    public override void OnProcessStarted(SimProcess process)
    {
        if (JobOf(process.Attempt.Slot.Job) is not { } job) return;
        OnStarted(process, job);
        job.Processes.Add(process);
    }

    /// <param name="job">Has the workloads that started earlier.</param>
    protected abstract void OnStarted(SimProcess process, BeforeAfterJob job);

    protected BeforeAfterJob? JobOf(JobId id) => _jobs.GetValueOrDefault(id);

    protected sealed record BeforeAfterJob(JobId Id, bool HasBefore, List<SimProcess> Processes)
    {
        public IEnumerable<SimProcess> Load => Processes.Where(process => !process.Workflow.IsOnce);

        public IEnumerable<SimProcess> Of(string steps) =>
            Processes.Where(process => process.Workflow.IsOnce && process.Workflow.Name == steps);
    }
}

/// <summary>A job's load runs only after its <c>before</c> steps have succeeded, and not once its
/// <c>after</c> steps have begun. A job that has begun does not end without a word on those.</summary>
public sealed class LoadBetweenSteps() : BeforeAfterChecker("load-between-steps")
{
    // They wait 5 minutes for the end of a silent datacenter's load, of which 30 s have passed.
    private static readonly Duration WaitsFor = Duration.FromMinutes(4);

    // Jobs whose after steps have asked for a core.
    private readonly SortedKeys<JobId> _asked = [];

    // Jobs that a user has cancelled while their after steps waited for a worker.
    private readonly SortedKeys<JobId> _givenUp = [];

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        base.OnSent(host, to, message);
        if (message is Message.ClientCall { Request: ClientRequest.CancelJob cancel }
            && HasAfterWaited(cancel.Job))
            _givenUp.Add(cancel.Job);
        if (message is not Message.ReserveSlot { Spec.Workflows: [{ IsAfter: true }] } reserve) return;
        if (JobOf(reserve.Slot.Job) is not { } job || !_asked.Add(job.Id)) return;
        var running = job.Load.FirstOrDefault(load => load.IsRunning);
        Require(running is null || MayOutlastLease(running),
            $"the after steps of {job.Id} begin, and {running?.Attempt} still runs");
    }

    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: { IsTerminal: true } status }) return;
        if (status.After is not { } after || JobOf(status.Id) is not { } job) return;
        Require(
            after.State != BeforeAfterState.Completed
                || job.Of("after").Any(process => process.ExitCode == 0),
            $"{job.Id} says that its after steps completed, and they did not");
        var hasBegun = job.Load.Any() || status.Before?.State == BeforeAfterState.Completed;
        var isExcused = _givenUp.Contains(job.Id) || IsBroken(job.Id)
            || status.Slots.Any(slot => slot.IsLate || slot.LoadUntil >= status.Ended + WaitsFor);
        Require(after.State != BeforeAfterState.Skipped || !hasBegun || isExcused,
            $"{job.Id} ended without its after steps ({after.Reason}), and its load was about to end");
    }

    // In a healthy cluster they never wait. Without any manager, they cannot even ask for a core.
    private bool HasAfterWaited(JobId id) => JobOf(id) is { } job && !job.Of("after").Any()
        && (_asked.Contains(id) || (job.Load.Any() && job.Load.All(load => !load.IsRunning)))
        && Excuses(id, IsHit(Harm.Nodes | Harm.Settings, FirstAsked(id), Scope.Cluster));

    // A worker that stands still stops no workload, and leases count by clocks.
    private bool MayOutlastLease(SimProcess load) => Excuses(
        load.Attempt.Slot.Job,
        IsHit(Harm.Clocks, World.Now, Scope.WayTo(load.Host))
            || IsHit(Harm.Stalls, load.StartedAt, Scope.Node(load.Host)));

    protected override void OnStarted(SimProcess process, BeforeAfterJob job)
    {
        if (process.Workflow is { IsOnce: true, Name: "before" }) return;
        Require(!job.HasBefore || job.Of("before").Any(before => before.ExitCode == 0),
            $"{process.Host.Id} starts {process.Attempt}, and no before steps of {job.Id} have succeeded");
        Require(process.Workflow.IsOnce || MayOutlastLease(process) || !_asked.Contains(job.Id),
            $"{process.Host.Id} starts {process.Attempt}, and the after steps of {job.Id} have begun");
    }
}

/// <summary>A job's <c>after</c> steps run in a datacenter that was told to start its load.</summary>
public sealed class AfterFollowsLoad() : BeforeAfterChecker("after-follows-load")
{
    private readonly SortedKeys<(JobId Job, string Datacenter)> _started = [];

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        base.OnSent(host, to, message);
        if (message is Message.StartSlot start && World.TryPlace(to, out var place))
            _started.Add((start.Slot.Job, World.Places[place].Datacenter));
    }

    protected override void OnStarted(SimProcess process, BeforeAfterJob job)
    {
        // A load that is cancelled while its process starts leaves nothing to clean up.
        if (!process.Workflow.IsAfter || !job.Load.Any(load => load.Load.Requests > 0)) return;
        var (datacenter, askedAt) = (process.Host.Place.Datacenter, FirstAsked(job.Id));
        var mayBeLost = HasOlderBuild(askedAt) || IsHit(Harm.Failures, askedAt, Scope.Cluster);
        if (Excuses(job.Id, mayBeLost)) return;
        Require(
            _started.Contains((job.Id, datacenter)),
            $"the after steps of {job.Id} run in {datacenter}, which has had none of its load");
    }
}

/// <summary>All steps of a job get the values of one successful run of its <c>before</c>. No client gets
/// them.</summary>
public sealed class SameValues() : BeforeAfterChecker("same-values")
{
    public override void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
        if (response is not ClientResponse.Status { Job: var job }) return;
        Require(job.Spec.Given.Count == 0 && !job.Spec.Workflows.Any(workflow => workflow.IsOnce),
            $"a client got the values of {job.Id}, or the job that extracts them");
    }

    protected override void OnStarted(SimProcess process, BeforeAfterJob job)
    {
        if (!job.HasBefore || !Takes(process)) return;
        var given = process.Workflow.Given;
        Require(job.Of("before").Any(before => before.Extracted.SequenceEqual(given) && before.ExitCode == 0),
            $"{process.Attempt} gets {given.Count} values, and no before steps of {job.Id} extracted them");
        var other = job.Processes.Find(one => Takes(one) && !one.Workflow.Given.SequenceEqual(given));
        Require(other is null, $"{process.Attempt} and {other?.Attempt} get different values");
    }

    private static bool Takes(SimProcess process) =>
        process.Workflow is { Scenario: not null } and not { IsOnce: true, Name: "before" };
}

/// <summary>A job's <c>before</c> and <c>after</c> steps each run in one slot, and again only after a lost
/// attempt.</summary>
public sealed class StepsOnce() : BeforeAfterChecker("steps-once")
{
    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        base.OnSent(host, to, message);
        if (message is not Message.StartAttempt { Workflow.IsOnce: true } start) return;
        if ((host.Node as ManagerNode)?.Ledger.Find(start.Attempt)?.Earlier is not [.., var earlier]) return;
        // An attempt whose files did not come has sent nothing.
        var hasRun = World.Processes.Of(start.Attempt with { Attempt = earlier.Attempt }).Count > 0;
        Require(earlier.State == AttemptState.Lost || !hasRun,
            $"{host.Id} starts {start.Attempt}; the attempt before was {earlier.State}, not lost");
    }

    protected override void OnStarted(SimProcess process, BeforeAfterJob job)
    {
        if (!process.Workflow.IsOnce) return;
        var (name, attempt) = (process.Workflow.Name, process.Attempt);
        var other = job.Of(name).FirstOrDefault(one => one.Attempt.Slot != attempt.Slot);
        Require(other is null, $"the {name} steps of {job.Id} run as {other?.Attempt} and as {attempt}");
    }
}

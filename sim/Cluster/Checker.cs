using System.Runtime.CompilerServices;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Sim.Cluster.Clients;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Processes;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>A rule that the cluster must always keep. It watches a run and fails it if the rule is
/// broken.</summary>
/// <param name="name">The rule's name in reports and mutants.</param>
/// <param name="views">The events that it watches.</param>
public abstract class Checker(string name, CheckerViews views)
{
    /// <summary>A clock that no fault changes.</summary>
    private protected static readonly NodeClock TrueClock = new();

    private readonly SortedMap<JobId, (long All, long Excused)> _checks = [];
    private bool? _isSteady;

    public string Name { get; } = name;

    public CheckerViews Views { get; } = views;

    /// <summary>How often it had something to judge.</summary>
    public long Judged { get; protected set; }

    public ExcusedShare Excused =>
        new(_checks.Count, _checks.Values.Sum(checks => (double)checks.Excused / checks.All));

    /// <summary>The watched world; set before the run.</summary>
    public World World { get; internal set; } = null!;

    /// <summary>Whether the run may end as far as this checker is concerned.</summary>
    public virtual bool IsAtRest => true;

    /// <summary>Whether this seed skips the rule, or a part of it, to save time.</summary>
    public virtual bool IsThinnedOut => false;

    /// <summary>False for a watcher that only counts situations, and never fails a run.</summary>
    public virtual bool IsRule => true;

    /// <summary>Whether only targets and workloads misbehave. Nodes, disks and the network work.</summary>
    protected bool IsSteady => _isSteady ??= World.Plan.Options.Families
        .Concat(World.Plan.Faults.Select(fault => fault.Family)).All(FaultFamilies.OfWorkloads.Contains);

    /// <summary>Whether logs are so short that a distant backup falls behind them without a fault.</summary>
    protected bool HasShortLogs => World.Plan.Options.Gate.ReplicaLimits is var limits
        && (limits.KeptEntries < ReplicaLimits.Default.KeptEntries
            || limits.KeptBytes < ReplicaLimits.Default.KeptBytes);

    /// <summary>Whether messages are so small that a short log takes many seconds to fetch.</summary>
    protected bool HasSmallBatches => World.Plan.Options.Gate.ReplicaLimits is var limits
        && (limits.BatchEntriesMax < ReplicaLimits.Default.BatchEntriesMax
            || limits.BatchBytesMax < ReplicaLimits.Default.BatchBytesMax);

    /// <summary>Whether slow checks of copies run in this seed. Profiles vary with the seed's remainders by
    /// 2, 3 and 5, so it is one in seven of the thinned seeds.</summary>
    protected bool ChecksCopies => !Plan.IsThinned(World.Plan.Seed) || World.Plan.Seed % 7 == 1;

    /// <inheritdoc cref="SingleFault.Of"/>
    protected PlannedFault? OnlyFault => SingleFault.Of(World.Plan);

    /// <summary>Whether the wall clock of a gate has jumped so far. Keys expire by these clocks.</summary>
    protected bool HasGateClockJumped => World.Plan.Faults.OfType<PlannedFault.WallJump>()
        .Any(jump => Instant.Zero + jump.At <= World.Now && IsGate(jump.Node));

    /// <summary>The shortest real time in which gates can count so much.</summary>
    protected Duration ByFastestGate(Duration time) =>
        World.Plan.Faults.OfType<PlannedFault.ClockRate>().Any(rate => IsGate(rate.Node))
            ? time * 9 / 10
            : time;

    /// <summary>The values of secrets do not make another job.</summary>
    private protected static PayloadFingerprint PayloadOf(JobSpec job) =>
        PayloadFingerprint.Of(ComparedJob.Of(job), JobFields.Write);

    /// <summary>Counts a check for <see cref="Excused"/>, and returns <paramref name="hasExcuse"/>. Call it
    /// also if the rule holds: a bug would have had the same excuse.</summary>
    protected bool Excuses(JobId job, bool hasExcuse)
    {
        var (all, excused) = _checks.GetValueOrDefault(job);
        _checks[job] = (all + 1, excused + (hasExcuse ? 1 : 0));
        return hasExcuse;
    }

    /// <summary>The same for a check of nodes. All such checks of a run count as one job.</summary>
    protected bool ExcusesNodes(bool hasExcuse) => Excuses(default, hasExcuse);

    /// <summary>Counts why a rule was not demanded. Returns true.</summary>
    protected bool Excuse(Probe why)
    {
        World.Coverage.Sometimes(why);
        return true;
    }

    /// <summary>Whether such a fault has hit these nodes since then. That counts as an excuse.</summary>
    private protected bool IsHit(Harm harm, Instant from, Scope scope, Instant? until = null) =>
        World.Faults.Hits.FindFirst(harm, from, until ?? World.Now, scope) is { } hit
        && Excuse((hit.Harm & Harm.Clocks) == Harm.None ? Probe.ExcusedByFault : Probe.ExcusedByClock);

    /// <summary>Whether a fault of another family has hit since then. That counts as an excuse.</summary>
    private protected bool IsHitBesides(FaultFamily family, Instant from, Scope scope) =>
        World.Faults.Hits.Between(Harm.Any, from, World.Now, scope)
            .Any(hit => hit.Fault?.Family != family)
        && Excuse(Probe.ExcusedByFault);

    /// <summary>Whether such a fault has hit the worker or its managers. An orderly stop of the worker is no
    /// excuse.</summary>
    private protected bool IsHitBesidesStop(Harm harm, Instant from, SimHost worker, Instant until) =>
        World.Faults.Hits.Between(harm, from, until, Scope.Around(worker))
            .Any(hit => hit.Fault is not PlannedFault.Stop stop || !WorldNames.IsWorker(stop.Node))
        && Excuse(Probe.ExcusedByFault);

    /// <summary>From when a rule may count time: from then, or from when the nodes had got over the last such
    /// fault. While one still hits them, that is now.</summary>
    private protected Instant FindCalmStart(Harm harm, Instant from, Scope scope)
    {
        var healed = World.Faults.Hits.Between(harm, from, World.Now, scope).Max(hit => (Instant?)hit.Until);
        return healed is null ? from : Instant.Sooner(healed.Value, World.Now);
    }

    /// <summary>Whether these nodes have worse than one simple fault. That counts as an excuse.</summary>
    /// <param name="lone">The simple fault, if there is only that one.</param>
    private protected bool IsStormy(Harm harm, Scope scope, out PlannedFault? lone)
    {
        lone = World.Faults.Hits.FindLone(harm, scope);
        return ExcusesNodes((lone is null && IsHit(harm, World.Now, scope)) || HasOlderBuild(World.Now));
    }

    /// <summary>Whether a node of an earlier release has run since then. That counts as an excuse.</summary>
    private protected bool HasOlderBuild(Instant from) =>
        World.Plan.Build is not null
            && World.Hosts.Any(host => host.IsOtherBuild || host.OtherBuildEndedAt >= from)
        && Excuse(Probe.ExcusedByOlderBuild);

    /// <summary>When a client first asked for a job of this name; the start of the run if none did.</summary>
    private protected Instant FirstAsked(string job) => World.Checks.FirstAsked(job);

    /// <summary>The same for a job that a client knows.</summary>
    private protected Instant FirstAsked(JobId job) =>
        World.Clients.Accepted.TryGetValue(job, out var known) ? FirstAsked(known.Spec.Name) : Instant.Zero;

    /// <summary>A process starts with this data on its disk.</summary>
    public virtual void OnStarted(SimHost host, RecoveredLog recovered)
    {
    }

    /// <summary>A process died.</summary>
    public virtual void OnEnded(SimHost host, CrashExtent extent)
    {
    }

    /// <summary>A node handled an input. Its effects are not carried out yet.</summary>
    public virtual void OnStep(SimHost host, NodeInput input, NodeVerdict verdict, Outbox<NodeEffect> effects)
    {
    }

    /// <summary>A node got a message.</summary>
    public virtual void OnReceived(SimHost host, NodeId from, Message message)
    {
    }

    /// <summary>A message leaves its node.</summary>
    public virtual void OnSent(SimHost host, NodeId to, Message message)
    {
    }

    /// <summary>An effect that is not a message is carried out.</summary>
    public virtual void OnEffect(SimHost host, NodeEffect effect)
    {
    }

    /// <summary>All records up to <paramref name="lsn"/> are on disk.</summary>
    public virtual void OnDurable(SimHost host, long lsn)
    {
    }

    public virtual void OnProcessStarted(SimProcess process)
    {
    }

    public virtual void OnProcessEnded(SimProcess process)
    {
    }

    /// <summary>A client sent a request to its node.</summary>
    public virtual void OnAsked(SimHost host, long requestId, ClientRequest request)
    {
    }

    /// <summary>A client's request was answered.</summary>
    public virtual void OnAnswer(
        SimHost host, ClientRequest request, ClientResponse response, Instant askedAt)
    {
    }

    /// <summary>A stop of many jobs has returned.</summary>
    public virtual void OnStopped(MassCancelRun run)
    {
    }

    /// <summary><c>stop-load</c> has returned on a host.</summary>
    /// <param name="rest">What may still run; empty if it says that nothing does.</param>
    public virtual void OnLoadStopped(SimHost host, Instant askedAt, string rest) { }

    /// <summary>An operator who wants to wipe this node's disk has asked the cluster.</summary>
    /// <param name="whyNot">Null if the cluster allows it.</param>
    public virtual void OnWipeAsked(SimHost host, string? whyNot) { }

    /// <summary>Called every <see cref="CheckBoard.SampleEvery"/> events.</summary>
    public virtual void OnSample()
    {
    }

    /// <summary>The run is over.</summary>
    public virtual void OnEnd()
    {
    }

    /// <summary>Whether a ledger has stopped for good, so that the run ends without healing.</summary>
    public virtual bool ExcusesLiveness() => false;

    /// <summary>The run is over because a ledger has stopped. Safety still counts, liveness does
    /// not.</summary>
    public virtual void OnDetectedStop()
    {
    }

    protected void Require(bool holds, [InterpolatedStringHandlerArgument(nameof(holds))] FailureText message)
    {
        Judged++;
        if (!holds) throw Broken(message.ToString());
    }

    protected CheckFailedException Broken(string message) => new(Name, $"at {World.Now}: {message}");

    /// <summary>Whether a gate knows that the job has ended or is being cancelled.</summary>
    protected bool IsOver(JobId job) => World.Hosts.Any(host =>
        host.Node is GateNode gate && (gate.Ledger.TryGet(job, out var found)
            ? found.IsEnded || found.IsCancelling
            : gate.Ledger.ArchiveOf(job.Group)?.ChangedOp > job.Op));

    /// <summary>Whether a planted error in the job has stopped a node.</summary>
    protected bool IsBroken(JobId job) =>
        World.Hosts.Any(host => host.Errors.Crashes.Any(crash => crash.Job == job || crash.Root == job));

    /// <summary>Whether the plan gives the job a token's command, and lets no worker run those.</summary>
    protected bool HasForbiddenCommand(string job) => !World.Plan.Options.Worker.Commands.IsAllowed
        && World.Plan.Operations.OfType<PlannedOperation.Submit>().Any(submit => submit.Job.Name == job
            && (submit.Job.Owner is not null || submit.Job.IsAnonymous)
            && submit.Job.Workflows.Any(workflow => workflow.Kind != WorkflowKind.Http));

    protected bool IsGate(string node) => World.HostOf(node).Place.Role == NodeRole.Gate;
}

/// <summary>The events that a checker watches, besides starts, ends, requests and the end of the
/// run.</summary>
[Flags]
public enum CheckerViews : byte
{
    None = 0,
    Steps = 1,
    Received = 2,
    Sent = 4,
    Effects = 8,
    Samples = 16,
}

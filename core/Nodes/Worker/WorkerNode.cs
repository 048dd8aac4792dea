using System.Diagnostics;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Worker;

/// <summary>Runs the attempts that the datacenter's managers start, while they renew its lease.</summary>
/// <remarks>A worker starts each attempt at most once, runs nothing without a lease, and keeps every outcome
/// until a manager has it.</remarks>
[Fingerprinted]
public sealed partial class WorkerNode : INode, IServingNode
{
    private readonly WorkerConfig _config;
    private readonly DatacenterTopology _datacenter;
    private readonly WorkerLease _lease;
    private readonly RunningAttempts _running;
    private readonly FinishedAttempts _finished;
    private readonly WorkerBudget _budget;
    private readonly NodeFiles _files;
    private readonly NodeDrain _drain = new();
    private readonly OwnCrashes _crashes = new();
    private bool _isStopping;
    private CertificateReport? _certificate;
    private IReadOnlyList<string> _missingTools = [];

    // The last reported reason for being over budget.
    private string? _toldOver;

    [NotInFingerprint("only CheckInvariants reads it")]
    private Instant _steppedAt;

    public WorkerNode(NodeId id, string datacenter, Topology topology, WorkerConfig config)
    {
        var home = topology.Datacenter(datacenter);
        Invariant.Holds(home is not null);
        // A step handles everything that is due, so it must set timers for later.
        Invariant.Holds(config.ResendInterval > Duration.Zero && config.HeartbeatInterval > Duration.Zero);
        Id = id;
        _config = config;
        _budget = new WorkerBudget(config.Cores, config.Resources);
        _datacenter = home;
        _lease = new WorkerLease(_datacenter.Managers[0], config);
        _finished = new FinishedAttempts(id, config, _lease);
        _running = new RunningAttempts(id, config, _lease, _finished);
        _files = new NodeFiles(
            id, config.Files, _datacenter.Managers, () => _running.NeededFiles, _running.OnFileSettled);
    }

    public NodeId Id { get; }

    /// <summary>Attempts whose workload runs or is being stopped.</summary>
    public IReadOnlyCollection<AttemptKey> Running => _running.Attempts;

    /// <summary>Attempts whose outcome is kept until a manager has it.</summary>
    public IReadOnlyCollection<AttemptKey> Finished => _finished.Attempts;

    /// <summary>Cores of workloads that run or are being stopped.</summary>
    public int CoresUsed => _running.CoresUsed;

    /// <summary>Until when workloads may run. In the past if there is no lease.</summary>
    public Instant LeaseUntil => _lease.Until;

    /// <summary>Why the worker takes no work; null when it does.</summary>
    public string? OverBudget => _budget.OverBudget;

    public bool IsDraining => _drain.IsDraining;

    /// <inheritdoc/>
    public Instant NextDeadline => Instant.Sooner(
        Instant.Sooner(_running.NextDeadline, _finished.NextDeadline),
        Instant.Sooner(_lease.NextDeadline, Instant.Sooner(_files.NextDeadline, _drain.NextDeadline)));

    // Limit for running and finished attempts, because each heartbeat lists them all.
    private int KnownMax => Math.Min(_config.FinishedMax, ProtocolLimits.InventoryMax);

    /// <inheritdoc/>
    public string? WhyNotReady(Instant now) =>
        _lease.Until > now ? null : $"{Id} has no lease: no manager that leads {_datacenter.Name} answers it";

    /// <inheritdoc/>
    public NodeVerdict Step(NodeInput input, Instant now, Outbox<NodeEffect> outbox)
    {
        _steppedAt = now;
        var turn = new Turn(now, outbox);
        var verdict = JobScope.Run(Subjects.FindJob(input), () => input switch
        {
            NodeInput.Started started => OnStarted(started, turn),
            NodeInput.Received received => OnReceived(received.From, received.Message, turn),
            NodeInput.Tick => OnTick(turn),
            NodeInput.WorkloadReported reported => _running.OnReported(reported, turn),
            NodeInput.WorkloadExited exited => _running.OnExited(exited, turn),
            NodeInput.ResourcesSampled sampled => OnResourcesSampled(sampled, turn),
            NodeInput.FileUsed used => _files.OnUsed(used, turn),
            NodeInput.PeerLost lost => _finished.OnPeerLost(lost.Peer, turn),
            NodeInput.StopAsked asked => OnStopAsked(asked, turn),
            NodeInput.Shutdown => OnShutdown(turn),
            NodeInput.ClientRequested asked when LoadStop.IsAsked(asked.Request) =>
                OnLoadStop(asked.RequestId, turn),
            NodeInput.ClientRequested requested => OnClientRequested(requested.RequestId, turn),
            NodeInput.SendFailed => NodeVerdict.Accepted,
            NodeInput.Durable or NodeInput.SnapshotDurable or NodeInput.DiskSpaceChanged =>
                NodeVerdict.Misdirected,
            _ => throw new UnreachableException($"unhandled {input}"),
        });
        if (_lease.TryExpire(now)) _running.OnLeaseExpired(turn);
        if (_drain.Settle(RestOfWork, turn)) Heartbeat(turn);
        return verdict;
    }

    /// <inheritdoc/>
    public void CheckInvariants()
    {
        Invariant.Holds(_running.Count + _finished.Count <= KnownMax);
        _lease.CheckInvariants(_steppedAt);
        _running.CheckInvariants();
        _finished.CheckInvariants();
        _drain.CheckInvariants();
        _budget.CheckInvariants();
        _files.CheckInvariants();
    }

    private NodeVerdict OnStarted(NodeInput.Started started, Turn turn)
    {
        _lease.Start(Id, started);
        _crashes.Start(started, turn.Now);
        Heartbeat(turn);
        _files.Start(started, turn);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnReceived(NodeId from, Message message, Turn turn)
    {
        if (!_datacenter.Managers.Contains(from)) return turn.Ignore(from, message, NodeVerdict.Misdirected);
        var verdict = message switch
        {
            Message.HeartbeatAnswered answered => OnHeartbeatAnswered(from, answered, turn),
            Message.StartAttempt start => OnStartAttempt(from, start, turn),
            Message.StopAttempt stop => OnStopAttempt(stop, turn),
            Message.AttemptResultCommitted committed => OnResultCommitted(committed.Attempt),
            Message.OfFile told => _files.Receive(from, told, turn),
            Message.ClientCall { Request: ClientRequest.GetCluster { Drain: { } order } } => OnOrder(order),
            _ => NodeVerdict.Misdirected,
        };
        return verdict is NodeVerdict.Accepted or NodeVerdict.Duplicate || message is Message.OfFile
            ? verdict
            : turn.Ignore(from, message, verdict);
    }

    private NodeVerdict OnTick(Turn turn)
    {
        if (_lease.HeartbeatAt <= turn.Now) Heartbeat(turn);
        _running.StopOverdue(turn);
        _finished.Tick(turn);
        _running.SendDueProgress(turn);
        _files.Tick(turn);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnHeartbeatAnswered(NodeId from, Message.HeartbeatAnswered answered, Turn turn)
    {
        if (_lease.IsStale(answered)) return NodeVerdict.Stale;
        if (_lease.IsOfNewManagers(answered))
        {
            if (_running.Count > 0) return NodeVerdict.Unready;
            // New gates give out the same job ids again.
            _finished.ForgetCommitted();
            _lease.Hurry(turn.Now + _config.ResendInterval);
        }

        var askedAt = _lease.AskedAt(answered);
        var verdict = _lease.Renew(from, answered, turn);
        _running.TakeTerms(answered.Terms, askedAt, turn);
        return verdict;
    }

    private NodeVerdict OnStartAttempt(NodeId from, Message.StartAttempt start, Turn turn)
    {
        var attempt = start.Attempt;
        if (_running.Find(attempt) is not null)
        {
            turn.Send(from, new Message.AttemptAccepted(attempt));
            return NodeVerdict.Duplicate;
        }

        if (_finished.Has(attempt))
        {
            _finished.SendOutcome(attempt, turn);
            return NodeVerdict.Duplicate;
        }

        // A late copy: the manager already has the outcome.
        if (_finished.IsCommitted(attempt)) return NodeVerdict.Stale;
        if (TryHandBack(start, turn)) return NodeVerdict.Refused;
        if (RefusalOf(start, turn.Now) is { } reason)
        {
            turn.Send(from, new Message.AttemptRefused(attempt, reason));
            return NodeVerdict.Refused;
        }

        _lease.Fence = start.Fence;
        Invariant.Holds(start.Boot == _lease.Boot && _lease.Until > turn.Now);
        _running.Start(start, _files, from, turn);
        turn.Send(from, new Message.AttemptAccepted(attempt));
        return NodeVerdict.Accepted;
    }

    /// <summary>Gives back a start that crossed the news that this worker drains. A refusal would make the
    /// manager wait for a whole lease, and cost a retry.</summary>
    private bool TryHandBack(Message.StartAttempt start, Turn turn)
    {
        if (!_drain.IsDraining || start.Boot != _lease.Boot) return false;
        if (_running.Count + _finished.Count >= KnownMax) return false;
        var outcome = new AttemptOutcome(
            AttemptState.Lost, Workload.HandoverReason, null, AttemptStats.None, default)
        {
            IsUntouched = true,
            IsHandedOver = true,
        };
        _finished.Add(new Message.AttemptFinished(start.Attempt, outcome), turn);
        return true;
    }

    /// <summary>Why an attempt cannot be started; null when it can.</summary>
    private string? RefusalOf(Message.StartAttempt start, Instant now)
    {
        var (boot, fence) = (_lease.Boot, _lease.Fence);
        if (start.Boot != boot) return $"{Id} restarted: the start is for boot {start.Boot}, not {boot}";
        if (start.Fence < fence) return $"{Id} obeys a newer manager: fence {fence}, not {start.Fence}";
        if (_crashes.Has(start.Attempt.Slot.Job, now)) return NodeCrash.DescribeFailure(Id);
        if (_isStopping) return $"{Id} is shutting down";
        if (_drain.IsDraining) return $"{Id} drains";
        if (!_lease.IsHeld || _lease.Until <= now) return $"{Id} has no lease";
        if (_budget.OverBudget is { } over) return $"{Id} takes no work: {over}";
        if (_running.Count + _finished.Count >= KnownMax)
            return $"{Id} has {_running.Count} running attempts and {_finished.Count} unsaved ones; at most "
                + $"{KnownMax} are allowed";
        var free = _config.Cores + (start.Workflow.IsAfter ? 1 : _running.SpareCores) - CoresUsed;
        return start.Workflow.Cores > free
            ? $"{Id} has {free} of {_config.Cores} cores free; the workflow needs {start.Workflow.Cores}"
            : null;
    }

    private NodeVerdict OnStopAttempt(Message.StopAttempt stop, Turn turn)
    {
        var attempt = stop.Attempt;
        if (_finished.Has(attempt) || _finished.IsCommitted(attempt)) return NodeVerdict.Duplicate;
        if (stop.Fence < _lease.Fence) return NodeVerdict.Stale;
        _lease.Fence = stop.Fence;
        if (_running.Find(attempt) is { } workload)
        {
            return workload.Stop(StopCause.Cancelled, stop.Reason, turn)
                ? NodeVerdict.Accepted
                : NodeVerdict.Duplicate;
        }

        // An earlier boot may have run it. The manager ends it as lost when it hears of this boot.
        if (!_lease.WasAnswered) return NodeVerdict.Unknown;
        if (_running.Count + _finished.Count >= KnownMax) return NodeVerdict.Overloaded;
        // If the start arrives later, this outcome keeps the attempt from running.
        var outcome = new AttemptOutcome(
            AttemptState.Cancelled, stop.Reason, null, AttemptStats.None, default);
        _finished.Add(new Message.AttemptFinished(attempt, outcome), turn);
        return NodeVerdict.Accepted;
    }

    // The manager may give up an attempt that still runs. The next heartbeat shows it, and it is stopped.
    private NodeVerdict OnResultCommitted(AttemptKey attempt) =>
        _running.Find(attempt) is null ? _finished.OnCommitted(attempt) : NodeVerdict.Stale;

    private NodeVerdict OnOrder(DrainOrder order)
    {
        if (order.Node != Id) return NodeVerdict.Unknown;
        return _drain.Order(order.IsDraining) ? NodeVerdict.Accepted : NodeVerdict.Duplicate;
    }

    private NodeVerdict OnResourcesSampled(NodeInput.ResourcesSampled sampled, Turn turn)
    {
        _certificate = sampled.Certificate;
        _missingTools = sampled.MissingTools;
        if (!_config.Resources.IsEnabled) return NodeVerdict.Misdirected;
        _running.OnSampled(sampled, _budget.MemoryTotalBytes, turn);
        // If the machine could not be read, the worker's budget stays as it was.
        if (sampled.Node is not { } node) return NodeVerdict.Accepted;
        if (!_budget.Observe(node, WorkloadsUse())) return NodeVerdict.Stale;
        turn.Tell(new TelemetryEvent.ResourcesReported(
            CreateReport(), _running.Workloads.Sum(workload => workload.Guard?.Metrics.ProcessCount ?? 0),
            sampled.Enforcer));
        if ((_budget.OverBudget is null) == (_toldOver is null)) return NodeVerdict.Accepted;
        _toldOver = _budget.OverBudget;
        turn.Tell(new TelemetryEvent.WorkerOverBudget(_toldOver));
        // Tell managers at once, so that they place no more work here.
        if (_toldOver is not null) Heartbeat(turn);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnStopAsked(NodeInput.StopAsked asked, Turn turn)
    {
        _running.HandOverAll(turn.Now + asked.Within, turn);
        return _drain.AskToStop(turn.Now + asked.Within) ? NodeVerdict.Accepted : NodeVerdict.Duplicate;
    }

    private NodeVerdict OnShutdown(Turn turn)
    {
        _isStopping = true;
        _running.StopAll(StopCause.Shutdown, "", turn);
        return NodeVerdict.Accepted;
    }

    /// <summary>The worker drains too, or else waiting jobs would get its cores at once.</summary>
    private NodeVerdict OnLoadStop(long requestId, Turn turn)
    {
        _drain.Order(isDraining: true);
        _running.StopAll(StopCause.Cancelled, LoadStop.ReasonOn(Id), turn);
        turn.Outbox.Emit(LoadStop.Answer(requestId, Id, DrainRest.Of(_running.Count, "workflow").Reason));
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnClientRequested(long requestId, Turn turn)
    {
        var answer = new ClientResponse.Unavailable(
            $"{Id} is a worker; send requests to a gate", _config.HeartbeatInterval);
        turn.Outbox.Emit(new NodeEffect.Reply(requestId, answer, Barrier.None));
        return NodeVerdict.Misdirected;
    }

    // A result that no manager has yet would be lost with this process.
    private DrainRest RestOfWork() => DrainRest.Of(_running.Count + _finished.Count, "workflow");

    private void Heartbeat(Turn turn)
    {
        // First, so that no lease begins after the end of a running workload's term.
        _running.StopAbandoned(_datacenter.Name, turn);
        var sequence = _lease.NextHeartbeat(turn.Now);
        _running.HurryForTerms(turn.Now);
        var inventory = _running.Workloads.Select(workload => InventoryOf(workload, turn.Now))
            .Concat(_finished.Attempts.Select(attempt => new AttemptInventory(attempt, IsFinished: true)))
            .ToList();
        var message = new Message.WorkerHeartbeat(_lease.Boot, sequence, _config.Cores, inventory)
        {
            Resources = _budget.IsKnown ? CreateReport() : null,
            Draining = _drain.Told,
            Release = _config.Release,
            Crashes = _crashes.List(turn.Now),
            Certificate = _certificate,
            MissingTools = _missingTools,
            Fence = _lease.Fence,
            History = _lease.History,
            MissesAnswers = _lease.MissesAnswers,
        };
        foreach (var manager in _datacenter.Managers) turn.Send(manager, message);
    }

    private static AttemptInventory InventoryOf(Workload workload, Instant now) =>
        new(workload.Attempt, IsFinished: false)
        {
            Age = workload.Spec.HasUniqueValues ? now - (workload.StartedAt ?? now) : null,
        };

    /// <summary>What managers are told; null before the first measurement.</summary>
    private WorkerResourceReport CreateReport() =>
        new(_config.Cores, _budget.Usage, _budget.MemoryTotalBytes, _budget.OverBudget);

    private ResourceUsage WorkloadsUse() => _running.Workloads
        .Select(workload => workload.Guard is { } guard ? UsageOf(guard.Metrics) : default)
        .Aggregate(default(ResourceUsage), (sum, usage) => sum.Plus(usage));

    private static ResourceUsage UsageOf(in ResourceMetrics metrics) => new(
        metrics.CpuPercent, metrics.CpuUncertainty, metrics.MemoryBytes, metrics.MemoryUncertainty);
}

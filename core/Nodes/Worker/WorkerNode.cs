using System.Diagnostics;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Resources;

namespace Hyperscale.Det.Nodes.Worker;

/// <summary>Runs the attempts that the datacenter's managers start, while they renew its lease.</summary>
/// <remarks>A worker starts each attempt at most once, runs nothing without a lease, and keeps every outcome
/// until a manager has it. The lease counts from when the answered heartbeat was sent, on the worker's own
/// clock, so it ends before the manager gives the worker up.</remarks>
[Fingerprinted]
public sealed partial class WorkerNode : INode, IServingNode
{
    /// <summary>How many sent heartbeats are remembered. Answers to older ones do not renew the
    /// lease.</summary>
    private const int HeartbeatsMax = 1024;

    /// <summary>With more unanswered heartbeats, the manager is behind.</summary>
    private const int UnansweredMax = 2;

    private const int RememberedAttemptsMax = 65_536;

    private readonly WorkerConfig _config;

    // Limit for running and finished attempts, because each heartbeat lists them all.
    private readonly int _knownMax;
    private readonly DatacenterTopology _datacenter;
    private readonly WorkerMemory _memory = new(RememberedAttemptsMax);
    private readonly SortedMap<long, Instant> _heartbeats = [];
    private readonly NodeDrain _drain = new();

    // The manager that last answered a heartbeat. It gets the outcomes.
    private NodeId _manager;
    private BootId _boot;
    private long _sequence;

    // The highest fence seen. An earlier primary can no longer give commands.
    private long _fence;
    private Instant _heartbeatAt = Instant.Never;
    private Instant _leaseUntil = new(long.MinValue);
    private bool _hasLease;
    private bool _isStopping;

    // Only valid during a step.
    [NotInFingerprint("only used within a step")]
    private Instant _now;
    private Outbox<NodeEffect> _outbox = new();

    public WorkerNode(NodeId id, string datacenter, Topology topology, WorkerConfig config)
    {
        Invariant.Holds(topology.Datacenter(datacenter) is not null);
        // A step handles everything that is due, so it must set timers for later.
        Invariant.Holds(config.ResendInterval > Duration.Zero && config.HeartbeatInterval > Duration.Zero);
        Id = id;
        _config = config;
        _knownMax = Math.Min(config.FinishedMax, ProtocolLimits.InventoryMax);
        _budget = new WorkerBudget(config.Cores, config.Resources);
        _datacenter = topology.Datacenter(datacenter)!;
        _manager = _datacenter.Managers[0];
        _files = new NodeFiles(config.Files, _datacenter.Managers, () => NeededFiles, OnFileSettled);
    }

    public NodeId Id { get; }

    /// <summary>Attempts whose workload runs or is being stopped.</summary>
    public IReadOnlyCollection<AttemptKey> Running => _running.Keys;

    /// <summary>Attempts whose outcome is kept until a manager has it.</summary>
    public IReadOnlyCollection<AttemptKey> Finished => _finished.Keys;

    /// <summary>Until when workloads may run. In the past if there is no lease.</summary>
    public Instant LeaseUntil => _leaseUntil;

    /// <inheritdoc/>
    public Instant NextDeadline
    {
        get
        {
            var next = Instant.Sooner(_heartbeatAt, _hasLease ? _leaseUntil : Instant.Never);
            next = Instant.Sooner(next, _stopAt.NextDeadline);
            next = Instant.Sooner(next, _reportAt.NextDeadline);
            next = Instant.Sooner(next, _files.NextDeadline);
            next = Instant.Sooner(next, _drain.NextDeadline);
            return Instant.Sooner(next, _progressAt.NextDeadline);
        }
    }

    /// <inheritdoc/>
    public string? WhyNotReady(Instant now) =>
        _leaseUntil > now ? null : $"{Id} has no lease: no manager that leads {_datacenter.Name} answers it";

    /// <inheritdoc/>
    public NodeVerdict Step(NodeInput input, Instant now, Outbox<NodeEffect> outbox)
    {
        (_now, _outbox) = (now, outbox);
        var verdict = input switch
        {
            NodeInput.Started started => OnStarted(started),
            NodeInput.Received received => OnReceived(received.From, received.Message),
            NodeInput.Tick => OnTick(),
            NodeInput.WorkloadReported reported => OnWorkloadReported(reported),
            NodeInput.WorkloadExited exited => OnWorkloadExited(exited),
            NodeInput.ResourcesSampled sampled => OnResourcesSampled(sampled),
            NodeInput.FileUsed used => _files.OnUsed(used, Turn),
            NodeInput.PeerLost lost => OnPeerLost(lost.Peer),
            NodeInput.StopAsked asked => OnStopAsked(asked),
            NodeInput.Shutdown => OnShutdown(),
            NodeInput.ClientRequested asked when LoadStop.IsAsked(asked.Request) =>
                OnLoadStop(asked.RequestId),
            NodeInput.ClientRequested requested => OnClientRequested(requested.RequestId),
            NodeInput.SendFailed => NodeVerdict.Accepted,
            NodeInput.Durable or NodeInput.SnapshotDurable or NodeInput.DiskSpaceChanged =>
                NodeVerdict.Misdirected,
            _ => throw new UnreachableException($"unhandled {input}"),
        };
        if (_hasLease && _leaseUntil <= _now) OnLeaseExpired();
        if (_drain.Settle(RestOfWork, Turn)) Heartbeat();
        return verdict;
    }

    /// <inheritdoc/>
    public void CheckInvariants()
    {
        Invariant.Holds(CoresUsed <= _config.Cores + SpareCores);
        Invariant.Holds(CoresUsed == _running.Values.Sum(w => w.Spec.Cores));
        Invariant.Holds(_running.Count + _finished.Count <= _knownMax);
        Invariant.Holds(_heartbeats.Count <= HeartbeatsMax);
        // Without a lease, every workload is stopping.
        Invariant.Holds(_hasLease || _running.Values.All(w => w.Cause is not null));
        Invariant.Holds(!_hasLease || _leaseUntil > _now);
        foreach (var attempt in _running.Keys)
        {
            Invariant.Holds(!_finished.ContainsKey(attempt));
            Invariant.Holds(!_memory.Knows(attempt));
            Invariant.Holds(_stopAt.TryGet(attempt, out _));
        }

        foreach (var attempt in _finished.Keys)
        {
            Invariant.Holds(!_memory.Knows(attempt));
            Invariant.Holds(_reportAt.TryGet(attempt, out _));
        }

        _memory.CheckInvariants();
        _drain.CheckInvariants();
        CheckGuards();
        CheckFiles();
    }

    private NodeVerdict OnStarted(NodeInput.Started started)
    {
        _boot = started.Boot;
        // Each boot starts at its own, higher heartbeat number. So late answers to an earlier boot renew
        // nothing, and the manager can tell the boots apart.
        var salt = Rng.Draw(started.Seed, "heartbeat", Id.Name, started.Boot.Value) >> 48;
        _sequence = (Math.Clamp(started.Wall.UnixMilliseconds, 0, 1L << 45) << 16) | (long)salt;
        Heartbeat();
        _files.Start(started, Turn);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnReceived(NodeId from, Message message)
    {
        if (!_datacenter.Managers.Contains(from)) return Ignore(from, message, NodeVerdict.Misdirected);
        var verdict = message switch
        {
            Message.HeartbeatAnswered answered => OnHeartbeatAnswered(from, answered),
            Message.StartAttempt start => OnStartAttempt(from, start),
            Message.StopAttempt stop => OnStopAttempt(stop),
            Message.AttemptResultCommitted committed => OnAttemptResultCommitted(committed),
            Message.OfFile told => _files.Receive(from, told, Turn),
            Message.ClientCall { Request: ClientRequest.GetCluster { Drain: { } order } } => OnOrder(order),
            _ => NodeVerdict.Misdirected,
        };
        return verdict is NodeVerdict.Accepted or NodeVerdict.Duplicate || message is Message.OfFile
            ? verdict
            : Ignore(from, message, verdict);
    }

    private NodeVerdict OnTick()
    {
        if (_heartbeatAt <= _now)
        {
            StopAbandoned();
            Heartbeat();
        }

        while (_stopAt.TryPop(_now, out var attempt)) OnStopDue(attempt);
        while (TryTakeReport(_reportAt, out var attempt)) SendOutcome(attempt);
        while (TryTakeReport(_progressAt, out var attempt)) SendProgress(attempt);
        _files.Tick(Turn);
        return NodeVerdict.Accepted;
    }

    /// <summary>Takes a report that is due, unless the manager is behind with its answers. More reports would
    /// then queue up before the heartbeats, until all workers lose their leases.</summary>
    private bool TryTakeReport(DeadlineQueue<AttemptKey> due, out AttemptKey attempt)
    {
        while (due.TryPop(_now, out attempt))
        {
            if (_heartbeats.Count <= UnansweredMax) return true;
            due.Set(attempt, _now + _config.ResendInterval);
        }

        return false;
    }

    private NodeVerdict OnHeartbeatAnswered(NodeId from, Message.HeartbeatAnswered answered)
    {
        if (answered.Fence < _fence) return NodeVerdict.Stale;
        if (!_heartbeats.TryGetValue(answered.Sequence, out var sentAt)) return NodeVerdict.Stale;
        _fence = answered.Fence;
        while (_heartbeats.Count > 0 && _heartbeats.First().Key <= answered.Sequence)
            _heartbeats.Remove(_heartbeats.First().Key);
        _manager = from;
        _mayHandOver = answered.TakesHandovers;
        TakeTerms(answered.Terms);
        if (sentAt + answered.LeaseTerm <= _leaseUntil) return NodeVerdict.Duplicate;
        _leaseUntil = sentAt + answered.LeaseTerm;
        // The lease expired before the answer came. It ends at the end of this step.
        if (_leaseUntil <= _now) return NodeVerdict.Stale;
        _hasLease = true;
        _outbox.Emit(new NodeEffect.RenewLease(_leaseUntil));
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnPeerLost(NodeId peer)
    {
        if (peer != _manager) return NodeVerdict.Accepted;
        // Retry earlier than usual, but not at once: an unreachable peer would be lost again with every try.
        var soon = _now + (_config.ResendInterval / 4);
        foreach (var attempt in _finished.Keys)
            if (_reportAt.TryGet(attempt, out var at) && at > soon) _reportAt.Set(attempt, soon);
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnOrder(DrainOrder order)
    {
        if (order.Node != Id) return NodeVerdict.Unknown;
        return _drain.Order(order.IsDraining) ? NodeVerdict.Accepted : NodeVerdict.Duplicate;
    }

    private NodeVerdict OnStopAsked(NodeInput.StopAsked asked)
    {
        HandOverAll(_now + asked.Within);
        return _drain.AskToStop(_now + asked.Within) ? NodeVerdict.Accepted : NodeVerdict.Duplicate;
    }

    // A result that no manager has yet would be lost with this process.
    private DrainRest RestOfWork() => DrainRest.Of(_running.Count + _finished.Count, "workflow");

    private NodeVerdict OnShutdown()
    {
        _isStopping = true;
        foreach (var (attempt, workload) in _running) Stop(attempt, workload, StopCause.Shutdown, "");
        return NodeVerdict.Accepted;
    }

    private NodeVerdict OnClientRequested(long requestId)
    {
        var answer = new ClientResponse.Unavailable(
            $"{Id} is a worker; send requests to a gate", _config.HeartbeatInterval);
        _outbox.Emit(new NodeEffect.Reply(requestId, answer, Barrier.None));
        return NodeVerdict.Misdirected;
    }

    private void OnLeaseExpired()
    {
        _hasLease = false;
        var stopped = 0;
        foreach (var (attempt, workload) in _running)
        {
            if (Stop(attempt, workload, StopCause.LeaseExpired, "")) stopped++;
            else Hasten(attempt, workload);
        }

        Emit(new TelemetryEvent.LeaseExpired(Id, stopped));
    }

    private void Heartbeat()
    {
        _heartbeatAt = _now + _config.HeartbeatInterval;
        _heartbeats.Add(++_sequence, _now);
        if (_heartbeats.Count > HeartbeatsMax) _heartbeats.Remove(_heartbeats.First().Key);
        var inventory = _running.Select(running => InventoryOf(running.Key, running.Value))
            .Concat(_finished.Keys.Select(attempt => new AttemptInventory(attempt, IsFinished: true)))
            .ToList();
        var message = new Message.WorkerHeartbeat(_boot, _sequence, _config.Cores, inventory)
        {
            Resources = ReportNow(),
            Draining = _drain.Told,
            Release = _config.Release,
            Fence = _fence,
            Minor = ProtocolVersion.Current.Minor,
        };
        foreach (var manager in _datacenter.Managers) Send(manager, message);
    }

    private AttemptInventory InventoryOf(AttemptKey attempt, Workload workload) =>
        new(attempt, IsFinished: false)
        {
            Age = workload.Spec.HasUniqueValues ? _now - (workload.StartedAt ?? _now) : null,
        };

    private NodeVerdict Ignore(NodeId from, Message message, NodeVerdict verdict)
    {
        Emit(new TelemetryEvent.Ignored(from, message.GetType().Name, verdict.ToString()));
        return verdict;
    }

    // A worker stores nothing on disk, so its messages need not wait.
    private void Send(NodeId to, Message message) =>
        _outbox.Emit(new NodeEffect.Send(to, message, Barrier.None));

    private void Emit(TelemetryEvent telemetry) => _outbox.Emit(new NodeEffect.Emit(telemetry));
}

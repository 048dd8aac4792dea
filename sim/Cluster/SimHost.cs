using System.Diagnostics;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Disk;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Versions;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Runs a node like the shell's host: inputs in batches, the durability gate, one timer, and one
/// flush of the log per batch. A failed disk ends the node at once.</summary>
public sealed partial class SimHost : ISimLogOwner
{
    private static readonly Duration FileTime = Duration.FromMilliseconds(1);

    private readonly World _world;
    private readonly Outbox<NodeEffect> _outbox = new();
    private readonly Queue<NodeInput> _mailbox = new();
    private readonly HostOptions _options;
    private readonly ulong _seed;
    private INode? _node;
    private NodeProcess? _process;
    private SimLog? _log;
    private SimDirectory _directory = new();
    private Instant _filesIdleAt;
    private Instant _busyUntil = Instant.Zero;
    private bool _isInBatch;
    private bool _isRunScheduled;
    private bool _appended;
    private long _steps;

    public SimHost(World world, NodePlace place)
    {
        _world = world;
        Place = place;
        Build = place.Role == NodeRole.Client ? world.Plan.ClientBuild : world.Plan.Build;
        _options = world.Plan.Options.Host;
        _seed = Rng.Draw(world.Plan.Seed, "host", place.Id.Name);
    }

    public NodePlace Place { get; }

    /// <summary>The build that its next process runs; null for this one.</summary>
    public string? Build { get; private set; }

    /// <summary>The settings that its next process has; null for those of the plan.</summary>
    public ChangedSettings? Settings { get; private set; }

    /// <summary>Whether its process runs another build. Checkers cannot look into such a node.</summary>
    public bool IsOtherBuild => _node is OtherNode;

    public NodeId Id => Place.Id;

    /// <summary>The files of jobs on its disk.</summary>
    public SimJobFiles Files { get; } = new();

    public NodeClock Clock { get; } = new();

    public HostState State { get; private set; } = HostState.Down;

    /// <summary>Number of the current process of this node.</summary>
    public int Life { get; private set; }

    /// <summary>The current boot; none while the node is down.</summary>
    public BootId Boot { get; private set; }

    public bool IsMachineUp { get; private set; } = true;

    /// <summary>Whether the process is paused.</summary>
    public bool IsPaused => _pausedUntil > _world.Now;

    public bool IsRunning => State == HostState.Running;

    /// <summary>Whether its process only waits for its disk before it ends.</summary>
    public bool IsStopping => _process is { IsStopping: true };

    public INode? Node => _node;

    internal PlantedErrors Errors => field ??= new(_world, this, _outbox);

    /// <summary>The input of a step that has not ended; null if there is none.</summary>
    public NodeInput? UnfinishedInput { get; private set; }

    public DurabilityGate? Gate => _process?.Gate;

    public SimLog? Log => _log;

    public int MailboxCount => _mailbox.Count;

    public int MailboxCountMax { get; private set; }

    public int HeldCountMax { get; private set; }

    public Instant LocalNow => Clock.LocalAt(_world.Now);

    public CoverageBoard Coverage => _world.Coverage;

    /// <summary>Sends the node an input. It is lost if the node is down.</summary>
    public void Post(NodeInput input)
    {
        if (State != HostState.Running) return;
        _mailbox.Enqueue(input);
        MailboxCountMax = Math.Max(MailboxCountMax, _mailbox.Count);
        if (_isInBatch) return;
        if (_busyUntil > _world.Now) ScheduleRun();
        else RunBatch();
    }

    void ISimLogOwner.OnOpened(WalOpening opening)
    {
        if (opening.Verdict == WalVerdict.TornTail) Coverage.Sometimes(Probe.TornTailCut);
        if (opening.BeginsLife) Coverage.Sometimes(Probe.LifeBegun);
        _hasDiskEver = true;
        Begin(opening.Recovered, opening.Boot);
    }

    void ISimLogOwner.OnDurable(long lsn)
    {
        _world.Checks.OnDurable(this, lsn);
        CrashIfArmedFor(CrashPoint.AfterSync, fits: true);
        Post(new NodeInput.Durable(lsn));
    }

    void ISimLogOwner.OnSnapshotDurable(long lsn) => Post(new NodeInput.SnapshotDurable(lsn));

    internal void OnRunDue(int life)
    {
        if (life != Life) return;
        _isRunScheduled = false;
        if (_busyUntil > _world.Now) ScheduleRun();
        else if (_mailbox.Count > 0) RunBatch();
    }

    internal void OnFileUsed(int life, FileInput told)
    {
        if (life == Life) Post(new NodeInput.FileUsed(told));
    }

    private void RunBatch()
    {
        var life = Life;
        var taken = 0;
        _isInBatch = true;
        while (taken < _options.BatchMax && _mailbox.TryDequeue(out var input))
        {
            taken++;
            Take(input);
            if (life != Life) return;
        }

        if (_appended) _log!.Flush();
        _appended = false;
        ArmTimer();
        _isInBatch = false;
        _busyUntil = Instant.Later(_busyUntil, _world.Now + _options.BatchCost + SlowBy);
        if (_mailbox.Count > 0) ScheduleRun();
        if (_process!.MayEnd) _world.Scheduler.After(Duration.Zero, new StopDue(this, Life));
        CrashIfArmedFor(CrashPoint.WithEffectsHeld, Gate!.HeldCount > 0);
    }

    private void Take(NodeInput input)
    {
        var isEarly = input is NodeInput.Tick && !IsStopping;
        if (!_process!.Admit(input, LocalNow) && (!isEarly || Strike<PlannedFault.EarlyTimers>() is null))
            return;
        var life = Life;
        while (life == Life && _process.Gate.TryRelease(out var released)) CarryOut(released);
        if (life != Life) return;
        Step(input is NodeInput.Tick ? new NodeInput.Tick(Clock.WallAt(_world.Now)) : input);
    }

    private void Step(NodeInput input)
    {
        var life = Life;
        long? applied = _armed is { Point: CrashPoint.AfterApply } ? AppliedOps : null;
        NodeVerdict verdict;
        try
        {
            UnfinishedInput = input;
            if (IsOtherBuild) OtherNode.RefuseNewFields(input);
            if (_world.Trace?.OnInput(this, input, _outbox) == true) Debugger.Break();
            verdict = _process!.Step(input, LocalNow, _outbox);
        }
        catch (PlantedErrors.PlantedException error)
        {
            UnfinishedInput = null;
            Errors.Record(error);
            End(CrashExtent.Process, error.Fault.Restart);
            return;
        }
        catch (UnreadableMessageException) when (input is NodeInput.Received received && HasNewerClients)
        {
            UnfinishedInput = null;
            // A job uses what this build does not know. A real node closes the connection, too.
            _world.Network.Reset(Place.Index, _world.HostOf(received.From.Name).Place.Index);
            return;
        }

        UnfinishedInput = null;
        if (input is NodeInput.Started && _node is IReplicaNode keeper) Replicas = [.. keeper.Replicas];
        _world.Checks.OnStep(this, input, verdict, _outbox);
        if (++_steps % _options.InvariantsEvery == 0) _node!.CheckInvariants();
        if (applied is not null) CrashIfArmedFor(CrashPoint.AfterApply, AppliedOps > applied);
        for (var i = 0; i < _outbox.Count; i++)
        {
            if (i == _outbox.Count / 2) CrashIfArmedFor(CrashPoint.BetweenEffects, _outbox.Count > 1);
            if (life != Life) return;
            if (Gate!.Offer(_outbox[i])) CarryOut(_outbox[i]);
        }

        if (life != Life) return;
        HeldCountMax = Math.Max(HeldCountMax, Gate!.HeldCount);
        if (_armed is { Point: >= CrashPoint.RetryGranted })
            CrashIfArmedFor(_armed.Point, Decision.Fits(_armed.Point, _node!, input, verdict, _outbox));
    }

    private bool HasNewerClients => _world.Plan.ClientBuild != _world.Plan.Build;

    private void CarryOut(NodeEffect effect)
    {
        _world.Checks.OnEffect(this, effect);
        switch (effect)
        {
            case NodeEffect.Send send:
                SendTo(send.To, _lasting is null ? send.Message : Falsified(send.Message));
                CrashIfArmedFor(CrashPoint.AfterSend, fits: true);
                break;
            case NodeEffect.SendDatagram datagram:
                if (_world.TryPlace(datagram.To, out var place))
                    _world.Network.SendDatagram(Place.Index, place, datagram.Message);
                break;
            case NodeEffect.Append append:
                _log!.Append(append.Record);
                _appended = true;
                CrashIfArmedFor(CrashPoint.AfterAppend, fits: true);
                break;
            case NodeEffect.Snapshot snapshot:
                _log!.Snapshot(snapshot.Lsn, snapshot.State);
                _appended = true;
                break;
            case NodeEffect.Reply(var request, var response, _):
                _world.Clients.OnReply(this, request, response);
                break;
            case NodeEffect.StartWorkload start:
                _world.Processes.Start(this, start.Attempt, start.Workflow, start.MemoryLimit);
                break;
            case NodeEffect.StopWorkload stop:
                _world.Processes.Stop(this, stop.Attempt, stop.Signal);
                break;
            case NodeEffect.RenewLease or NodeEffect.Emit:
                _world.Processes.OnEffect(this, effect);
                break;
            case NodeEffect.ThrottleWorkload throttle:
                _world.Processes.Throttle(this, throttle.Attempt, throttle.Order);
                break;
            case NodeEffect.HoldRamp hold:
                _world.Processes.HoldRamp(this, hold.Attempt, hold.IsHeld);
                break;
            case NodeEffect.UseFile use:
                UseFile(use.Order);
                break;
            case NodeEffect.AllowStop:
                ShutDown();
                break;
            default:
                throw new UnreachableException($"unhandled {effect}");
        }
    }

    private void ShutDown()
    {
        Post(new NodeInput.Shutdown());
        _world.Scheduler.After(NodeProcess.FlushWithin, new StopDue(this, Life));
    }

    private void UseFile(FileEffect order)
    {
        var told = Files.Execute(order, IsDiskFull || Has(Defect.NoRoom));
        if (told is FileInput.PieceRead read && Strike<PlannedFault.ReadError>() is not null)
            told = SimJobFiles.Spoil(read, isReported: _seed % 2 == 0);

        // A real node carries out one order after the other.
        _filesIdleAt = Instant.Later(_filesIdleAt, _world.Now) + FileTime;
        if (told is not null) _world.Scheduler.At(_filesIdleAt, new FileUsed(this, Life, told));
    }

    private void SendTo(NodeId to, Message message)
    {
        if (_world.TryPlace(to, out var place)) _world.Network.Send(Place.Index, place, message);
        else if (message is Message.ClientCall) Post(new NodeInput.SendFailed(to, message));
        else Post(new NodeInput.PeerLost(to));
    }

    private void ScheduleRun()
    {
        if (_isRunScheduled) return;
        _isRunScheduled = true;
        _world.Scheduler.At(Instant.Later(_busyUntil, _world.Now), new HostRunDue(this, Life));
    }
}

public enum HostState : byte { Down, Booting, Opening, Running }

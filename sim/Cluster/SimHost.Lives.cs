using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Disk;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Starts, pauses and ends the processes of a node.</summary>
public sealed partial class SimHost
{
    // The shell's timer has whole milliseconds and is never early.
    private const long TimerLatenessNanoseconds = 1_000_000;

    private Instant _timerAt = Instant.Never;
    private int _timer;
    private Instant _pausedUntil = Instant.Zero;
    private PlannedFault.Crash? _armed;
    private PlannedFault.Stop? _stop;
    private bool _hasDiskEver;

    /// <summary>Added to the time of every batch.</summary>
    public Duration SlowBy
    {
        get;
        set
        {
            field = value;
            HamperedUntil = value > Duration.Zero ? Instant.Never : Instant.Later(_world.Now, _busyUntil);
        }
    }

    /// <summary>Until when the process is paused or slow.</summary>
    public Instant HamperedUntil
    {
        get => Instant.Later(field, _timersLateUntil);
        private set;
    }

    /// <summary>When its last process of another build ended; null if none did.</summary>
    internal Instant? OtherBuildEndedAt { get; private set; }

    /// <summary>Added to the time of every sync.</summary>
    public Duration DiskStall
    {
        get;
        set
        {
            field = value;
            if (_log is not null) _log.Stall = value;
        }
    }

    public void Start()
    {
        Invariant.Holds(State == HostState.Down);
        Life++;
        State = HostState.Booting;
        var wait = new Duration(_options.BootTime.Nanoseconds
            + (long)(Rng.Mix(_seed ^ (ulong)Life) % (ulong)Math.Max(1, _options.BootTime.Nanoseconds)));
        _world.Scheduler.After(wait, new BootDone(this, Life));
    }

    /// <summary>Pauses the process.</summary>
    public void Pause(Duration length)
    {
        if (State != HostState.Running) return;
        _pausedUntil = Instant.Later(_pausedUntil, _world.Now + length);
        _busyUntil = Instant.Later(_busyUntil, _pausedUntil);
        HamperedUntil = Instant.Later(HamperedUntil, _pausedUntil);
    }

    /// <summary>Crashes the process at the next moment that matches the fault.</summary>
    public void Arm(PlannedFault.Crash crash)
    {
        if (State == HostState.Down) return;
        var needsDisk = crash.Point is CrashPoint.DuringSync or CrashPoint.WithEffectsHeld;
        var isNow = crash.Point == CrashPoint.Anywhere || (needsDisk && !Place.HasDisk)
            || (crash is { Point: CrashPoint.DuringSync, Skips: 0 } && _log is { IsSyncing: true });
        if (isNow) Die(crash);
        else _armed = crash;
    }

    /// <summary>Asks the process to stop, as a service manager does. The next one may run another
    /// build.</summary>
    public void AskToStop(PlannedFault.Stop stop)
    {
        Build = stop.Build;
        Settings = stop.Settings ?? Settings;
        if (State != HostState.Running) return;
        _stop = stop;
        Post(new NodeInput.StopAsked(stop.Within));
    }

    internal void OnStopDue(int life)
    {
        if (life != Life) return;
        Coverage.Fired(_stop!.Family);
        End(CrashExtent.Process, _stop.Restart);
    }

    /// <summary>Ends all faults of this node.</summary>
    public void Recover()
    {
        _armed = null;
        _pausedUntil = Instant.Sooner(_pausedUntil, _world.Now);
        _busyUntil = Instant.Sooner(_busyUntil, _world.Now);
        if (_mailbox.Count > 0)
        {
            _isRunScheduled = false;
            ScheduleRun();
        }

        FillDisk(false);
        _log?.FailNext(false);
        _log?.FailsWrite = false;
        if (Active<PlannedFault.StopLoad>() is not null) EndLoadStop();
        (_lasting, _wrongId) = (null, null);
        SlowBy = Duration.Zero;
        DiskStall = Duration.Zero;
        SetClockRate(1000);
        // Its operator has put every datacenter back into its file.
        if (IsRunning && Topology != _world.Topology) End(CrashExtent.Process, Duration.Zero);
        if (State == HostState.Down && !StaysDown) Start();
    }

    /// <summary>Changes the speed of the monotonic clock.</summary>
    public void SetClockRate(int perThousand)
    {
        Clock.SetRate(_world.Now, perThousand);
        _timerAt = Instant.Never;
        _timer++;
        if (State == HostState.Running) ArmTimer();
    }

    public void FailNextSync(Duration restart)
    {
        if (_log is null) return;
        _restartAfterDiskError = restart;
        _log.FailNext(true);
    }

    private Duration _restartAfterDiskError = Duration.FromSeconds(1);

    void ISimLogOwner.OnSyncBegins(Duration length)
    {
        if (_armed is not { Point: CrashPoint.DuringSync or CrashPoint.AfterRename } crash) return;
        if ((crash.Point == CrashPoint.AfterRename && !_log!.IsSyncingRename) || SkipsMoment()) return;
        _armed = null;
        _world.Scheduler.After(length / 2, new CrashDue(this, Life, crash));
    }

    void ISimLogOwner.OnDiskFailed(FaultFamily family)
    {
        Coverage.Fired(family);
        End(CrashExtent.Process, _restartAfterDiskError);
    }

    internal void OnCrashDue(int life, PlannedFault.Crash crash)
    {
        if (life == Life && State != HostState.Down) Die(crash);
    }

    internal void OnBootDone(int life)
    {
        if (life != Life || State != HostState.Booting) return;
        if (!IsMachineUp)
        {
            IsMachineUp = true;
            _world.Network.OnMachineUp();
        }

        if (!Place.HasDisk)
        {
            Begin(RecoveredLog.Nothing, new BootId(Rng.Mix(_seed ^ ((ulong)Life << 32))));
            return;
        }

        State = HostState.Opening;
        var latencySeed = Rng.Mix(_seed ^ ((ulong)Life << 40));
        _log = new SimLog(
            _world.Scheduler, Place.Index, Life, _directory, _world.Plan.Options.Disk, latencySeed, this)
        {
            Stall = DiskStall,
            Hangs = () => Has(Defect.HungDisk),
        };
        Refusal = null;
        if (_wrongId is { } wrong) OpenAs(wrong);
        else if (_log.Open(DiskStart()) is { } fault) OnRefused(fault);
    }

    internal void OnTimer(int life, int timer)
    {
        if (life != Life) return;
        if (timer == _timer) _timerAt = Instant.Never;
        else if (Active<PlannedFault.EarlyTimers>() is null) return;
        Post(new NodeInput.Tick(default));
    }

    // Before the first start, an operator prepared the disk. If it is empty later, it was lost.
    private DiskStart DiskStart() => new(
        new WalIdentity(_world.Topology.ClusterId, Id),
        Rng.Draw(_seed, "disk", n: (ulong)Life),
        Clock.WallAt(_world.Now),
        _world.Topology.CopiesOf(Id),
        _hasDiskEver ? EmptyDisk.LostDisk : EmptyDisk.NewNode)
    {
        FreeBytes = _directory.FreeBytes,
    };

    private void Begin(RecoveredLog recovered, BootId boot)
    {
        State = HostState.Running;
        Boot = boot;
        Clock.Restart(_world.Now);
        Topology = _world.GetNodeFileTopology(Place);
        _node = _world.CreateNode(Place, Build);
        _process = new NodeProcess(_node, recovered.LastLsn);
        _busyUntil = _world.Now;
        _world.Checks.OnStarted(this, recovered);
        var seed = Rng.Mix(_seed ^ ((ulong)Life << 16));
        Post(new NodeInput.Started(recovered, seed, boot, Clock.WallAt(_world.Now))
        {
            Files = Files.Kept,
            Crashes = Errors.ReadReports(),
        });
        _world.Processes.OnHostStarted(this);
        if (Place.Role == NodeRole.Client) _world.Clients.OnHostStarted(this);
    }

    private void CrashIfArmedFor(CrashPoint point, bool fits)
    {
        if (!fits || _armed?.Point != point || SkipsMoment()) return;
        Die(_armed);
    }

    private bool SkipsMoment()
    {
        if (_armed!.Skips <= 0) return false;
        _armed = _armed with { Skips = _armed.Skips - 1 };
        return true;
    }

    private void Die(PlannedFault.Crash crash)
    {
        Coverage.Fired(crash.Family);
        if (_log is { IsSyncing: true } && State != HostState.Opening)
            Coverage.Sometimes(Probe.CrashDuringSync);
        if (crash.Point == CrashPoint.BetweenEffects) Coverage.Sometimes(Probe.CrashBetweenEffects);
        if (Gate is { HeldCount: > 0 }) Coverage.Sometimes(Probe.CrashWithEffectsHeldBack);
        End(crash.Extent, crash.Restart);
    }

    /// <summary>The process has ended. Everything that was not on disk is lost.</summary>
    private void End(CrashExtent extent, Duration restart)
    {
        var wasRunning = State == HostState.Running;
        if (IsOtherBuild) OtherBuildEndedAt = _world.Now;
        _armed = null;
        if (Place.HasDisk) Files.OnEnded();
        else Files.Clear();
        _log?.Kill();
        _log = null;
        _node = null;
        Replicas = [];
        _process = null;
        _mailbox.Clear();
        _isInBatch = false;
        _isRunScheduled = false;
        _appended = false;
        _timerAt = Instant.Never;
        _pausedUntil = Instant.Zero;
        State = HostState.Down;
        Life++;
        if (extent == CrashExtent.Machine) LoseUnsynced();
        if (wasRunning) _world.OnProcessEnded(this, extent);
        _world.Scheduler.After(restart, new RestartDue(this, Life));
    }

    internal void OnRestartDue(int life)
    {
        if (life == Life && State == HostState.Down && !StaysDown) Start();
    }

    private void LoseUnsynced()
    {
        IsMachineUp = false;
        if (!Place.HasDisk || !_directory.HasUnsynced) return;
        var rng = Rng.Stream(_world.Plan.Seed, "crash", Id.Name, (ulong)Life);
        _directory = _directory.Crash(rng, out _);
        _directory.Fill(IsDiskFull);
    }

    private void ArmTimer()
    {
        var due = Clock.WorldAt(_process!.NextDeadline);
        if (due == Instant.Never || due >= _timerAt) return;
        var lateness = (long)(Rng.Mix(_seed ^ ((ulong)_timer << 20)) % TimerLatenessNanoseconds);
        _timerAt = due;
        _timer++;
        var at = Instant.Later(due, _world.Now) + new Duration(lateness + 1);
        _world.Scheduler.At(_lasting is null ? at : Skewed(at), new TimerDue(this, Life, _timer));
    }
}

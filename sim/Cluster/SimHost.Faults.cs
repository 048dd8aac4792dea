using System.Diagnostics;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Carries out the faults of timers, reports and identity.</summary>
public sealed partial class SimHost
{
    private static readonly Duration Correction = Duration.FromSeconds(1);

    // Null while there are none, so that a healthy node pays one comparison.
    private List<PlannedFault.Lasting>? _lasting;
    private readonly FalseHeartbeats _lies = new();
    private Instant _timersLateUntil = Instant.Zero;
    private NodeId? _wrongId;

    /// <summary>Whether nobody starts its process.</summary>
    public bool StaysDown { get; internal set; }

    /// <summary>What its node file said when its last process started; null before the first.</summary>
    public Topology? Topology { get; private set; }

    /// <summary>Whether its machine is half broken in this way.</summary>
    public bool Has(Defect defect) => _world.Faults.Lasting.FindDefect(this) == defect;

    private long AppliedOps => Replicas.Sum(replica => replica.Commit);

    internal void BeginFault(PlannedFault.OfNode fault)
    {
        switch (fault)
        {
            case PlannedFault.Lasting lasting:
                (_lasting ??= []).Add(lasting);
                if (lasting is PlannedFault.StopLoad && IsRunning) _world.Clients.StopLoad(this);
                break;
            case PlannedFault.WriteError error:
                _restartAfterDiskError = error.Restart;
                _log?.FailsWrite = true;
                break;
            case PlannedFault.ClockStep step:
                if (IsRunning) Coverage.Fired(step.Family);
                Clock.Step(step.By);
                // The node had no chance to meet the deadlines that the clock jumped over.
                HamperedUntil = Instant.Later(HamperedUntil, _world.Now);
                SetClockRate(Clock.Rate);
                break;
            case PlannedFault.WrongIdentity wrong:
                if (!IsRunning || !Place.HasDisk) break;
                End(CrashExtent.Process, Duration.Zero);
                _wrongId = NodeId.Of(wrong.As);
                break;
            default:
                throw new UnreachableException($"unhandled {fault}");
        }
    }

    internal void EndFault(PlannedFault.Lasting fault)
    {
        _lasting!.Remove(fault);
        if (_lasting.Count == 0) _lasting = null;
        if (fault is PlannedFault.FalseCapacity) _lies.Reset();
        if (fault is PlannedFault.StopLoad) EndLoadStop();
    }

    // A worker drains from then on, until its operator restarts it.
    private void EndLoadStop()
    {
        if (IsRunning && Place.Role == NodeRole.Worker) End(CrashExtent.Process, Duration.Zero);
    }

    /// <summary>The active fault of this kind, counted as fired; null if there is none.</summary>
    internal T? Strike<T>()
        where T : PlannedFault.Lasting
    {
        if (Active<T>() is not { } fault) return null;
        Coverage.Fired(fault.Family);
        return fault;
    }

    private T? Active<T>()
        where T : PlannedFault.Lasting => _lasting?.OfType<T>().FirstOrDefault();

    private Instant Skewed(Instant at)
    {
        if (Strike<PlannedFault.LateTimers>() is { } late)
        {
            _timersLateUntil = Instant.Later(_timersLateUntil, at + late.By);
            return at + late.By;
        }

        // After the early tick, the timer is set again, and then it is too near to be early.
        var wait = at - _world.Now;
        return Active<PlannedFault.EarlyTimers>() is { } early && wait > early.By * 2
            ? _world.Now + (wait - early.By)
            : at;
    }

    private Message Falsified(Message message) => message is Message.ManagerHeartbeat { IsPrimary: true } beat
        ? _lies.Falsify(beat, Strike<PlannedFault.FalseCapacity>()?.Lie)
        : message;

    private void OpenAs(NodeId wrong)
    {
        _wrongId = null;
        var fault = _log!.Open(DiskStart() with { Identity = new(_world.Topology.ClusterId, wrong) });
        if (fault?.Verdict != WalVerdict.ForeignNode)
        {
            throw new CheckFailedException(
                "log-survives", $"at {_world.Now}: {wrong} takes the directory of {Id} for its own");
        }

        Coverage.Fired(FaultFamily.WrongIdentity);
        End(CrashExtent.Process, Correction);
    }
}

using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Disk;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>Data loss and full disks.</summary>
public sealed partial class SimHost
{
    private SimDirectory? _replaced;

    /// <summary>Whether it lost a disk without regard to the fault budget.</summary>
    public bool IsBeyondBudget { get; private set; }

    /// <summary>Why its last start refused the directory; null if it did not.</summary>
    public WalFault? Refusal { get; private set; }

    /// <summary>The incarnation of each group when an older disk came back; null if none did. Until a replica
    /// is above it, its data counts as lost.</summary>
    public IReadOnlyDictionary<int, long>? LivesBeforeOlderDisk { get; private set; }

    /// <summary>How often this node lost durable data.</summary>
    public int DiskLosses { get; private set; }

    /// <summary>Whether this node has all its data on disk. Only then may another node that shares its
    /// ledgers lose its disk.</summary>
    public bool IsWhole => State == HostState.Running && !IsDiskLost
        // An older build does not show whether its replicas have recovered.
        && (DiskLosses == 0 || _node is IReplicaNode)
        && _log is not null && Gate!.DurableLsn == Gate.AppendedLsn;

    /// <summary>Whether lost data was not restored yet.</summary>
    public bool IsDiskLost => Replicas.Any(replica => replica.IsDiskLost
        || replica.Incarnation <= LivesBeforeOlderDisk?.GetValueOrDefault(replica.Group));

    /// <summary>Whether other programs have filled its disk.</summary>
    public bool IsDiskFull { get; private set; }

    /// <summary>Other programs fill the node's disk, or free it.</summary>
    public void FillDisk(bool isFull)
    {
        IsDiskFull = isFull;
        _directory.Fill(isFull);
    }

    void ISimLogOwner.OnSpaceChanged(bool isFull)
    {
        Coverage.Sometimes(isFull ? Probe.LogWaitedForRoom : Probe.LogFoundRoom);
        Post(new NodeInput.DiskSpaceChanged(isFull));
    }

    void ISimLogOwner.OnNoRoomToStart() => EndWithoutRoom();

    /// <summary>A supervisor starts the process again and again.</summary>
    private void EndWithoutRoom() => End(CrashExtent.Process, Duration.FromSeconds(1));

    internal SimDirectory Directory => _directory;

    /// <summary>Gives the node the directory of an earlier cluster, before its first start.</summary>
    internal void Inherit(SimDirectory directory)
    {
        _directory = directory;
        _hasDiskEver = true;
    }

    internal VsrReplica[] Replicas { get; private set; } = [];

    /// <summary>The process ends and finds its disk empty or damaged at the next start.</summary>
    public void LoseDisk(PlannedFault.DiskLoss loss)
    {
        // A disk without any data belongs to a new node.
        if (!_hasDiskEver) return;
        if (loss.Kind == DiskLossKind.OlderDisk && (_replaced is null || !IsWhole)) return;
        var lives = Replicas.ToDictionary(replica => replica.Group, replica => replica.Incarnation);
        if (State != HostState.Down) End(CrashExtent.Process, loss.Restart);
        if (!Damage(loss.Kind)) return;
        Coverage.Fired(loss.Family);
        DiskLosses++;
        // An empty directory does not say whose it is.
        _wrongId = null;
        IsBeyondBudget |= loss.Family == FaultFamily.QuorumLoss;
        if (loss.Kind >= DiskLossKind.OlderDisk) LivesBeforeOlderDisk = lives;
        _hasDiskEver = loss.Kind != DiskLossKind.MadeAnew;
    }

    private bool Damage(DiskLossKind kind)
    {
        if (kind is DiskLossKind.Everything or >= DiskLossKind.OlderDisk)
        {
            (_directory, _replaced) =
                kind == DiskLossKind.OlderDisk ? (_replaced!, null) : (new SimDirectory(), _directory);
            Files.Clear();
            FillDisk(false);
            return true;
        }

        var rng = Rng.Stream(_world.Plan.Seed, "disk loss", Id.Name, (ulong)DiskLosses + 1);
        if (kind == DiskLossKind.OneFile) _directory.LoseFile(rng);
        else if (kind == DiskLossKind.OneByte) _directory.Damage(rng);
        else return _directory.Damage(kind, rng);
        Files.Damage(rng);
        return true;
    }

    private void OnRefused(WalFault fault)
    {
        if (fault.Verdict == WalVerdict.NoSpace)
        {
            EndWithoutRoom();
            return;
        }

        // Only a node that nobody can restore may refuse its damaged directory.
        if (!IsBeyondBudget || DiskStart().CanLearn) _world.Checks.OnRefusedDirectory(this, fault);
        Refusal = fault;
        _world.Trace?.OnNote(_world.Now, $"{Id} refuses to start: {fault.Message}");
        End(CrashExtent.Process, Duration.FromSeconds(5));
    }
}

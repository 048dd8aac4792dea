using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Studies.Hosts;

/// <summary>Runs a real node of a study, with its timer and its disk.</summary>
/// <param name="site">Index of a gate's region, or of the datacenter of another node.</param>
internal sealed class StudyHost(StudyCluster cluster, NodeId id, Func<INode> create, int site) : LightHost
{
    private const long WallOrigin = 1_700_000_000_000;

    private Instant _timerAt = Instant.Never;
    private ulong _starts;
    private bool _isSyncing;

    public NodeId Id => id;

    public int Site => site;

    public required bool IsGate { get; init; }

    public WallTime WallNow => new(WallOrigin + (cluster.Now.Nanoseconds / 1_000_000));

    protected override Instant Clock => cluster.Now;

    protected override WallTime Wall => WallNow;

    protected override bool HasSlowDisk => cluster.GetSyncTime(this) is not null;

    public void Start()
    {
        (_timerAt, _isSyncing) = (Instant.Never, false);
        Start(create(), Rng.Draw(cluster.Seed, "study-node", id.Name, _starts), new BootId(++_starts));
    }

    protected override void OnStepped(bool hasAppended)
    {
        if (!_isSyncing && DurableLsn < LastLsn) Sync();
        ArmTimer();
    }

    protected override void CarryOut(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Send send: cluster.Send(this, send.To, send.Message); break;
            case NodeEffect.SendDatagram datagram: cluster.Send(this, datagram.To, datagram.Message); break;
            case NodeEffect.Snapshot snapshot:
                After(cluster.GetSyncTime(this) ?? Duration.Zero, () => StoreWhenSynced(snapshot));
                break;
            case NodeEffect.RenewLease: break;
            default: cluster.CarryOut(this, effect); break;
        }
    }

    private void StoreWhenSynced(NodeEffect.Snapshot snapshot)
    {
        if (DurableLsn >= snapshot.Lsn) Store(snapshot);
        else After(Duration.FromMilliseconds(100), () => StoreWhenSynced(snapshot));
    }

    private void Sync()
    {
        (_isSyncing, var lsn) = (true, LastLsn);
        After(cluster.GetSyncTime(this) ?? Duration.Zero, () =>
        {
            _isSyncing = false;
            Step(new NodeInput.Durable(lsn));
        });
    }

    /// <summary>Does something later, unless the node has ended by then.</summary>
    private void After(Duration time, Action act)
    {
        var node = Node;
        cluster.At(cluster.Now + time, () =>
        {
            if (node is not null && Node == node) act();
        });
    }

    private void ArmTimer()
    {
        if (Node is null) return;
        var due = Instant.Later(Node.NextDeadline, cluster.Now);
        if (due >= _timerAt) return;
        _timerAt = due;
        After(due - cluster.Now, () =>
        {
            if (_timerAt != due) return;
            _timerAt = Instant.Never;
            if (!TickIfDue()) ArmTimer();
        });
    }
}

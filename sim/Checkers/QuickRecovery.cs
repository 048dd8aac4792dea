using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>One fault costs a ledger of three or more replicas a few seconds and a few views. A replica that
/// comes back soon has all entries.</summary>
/// <remarks>In the end, repeats and further views mend nearly everything. So only a time limit shows that the
/// first way works.</remarks>
public sealed class QuickRecovery() : Checker("quick-recovery", CheckerViews.Sent)
{
    // Time to suspect a silent primary, to change the view, and to get a lease.
    private static readonly Duration LeaderlessMax = Duration.FromSeconds(5);

    // Time to connect again, to recover a lost disk, and to fetch the log.
    private static readonly Duration BehindMax = Duration.FromSeconds(12);

    private static readonly Instant Formed = Instant.Zero + Duration.FromSeconds(8);
    private static readonly Duration LookEvery = Duration.FromMilliseconds(500);

    private readonly Dictionary<(string Home, int Group), (Instant LedAt, long FirstView)> _led = [];
    private readonly SortedMap<(int Place, int Group), (Instant At, long Op)> _owed = [];
    private readonly Dictionary<(int Place, int Group), int> _fetched = [];
    private Instant _lookedAt = Instant.Zero;

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is Message.Replication batch && HasSmallBatches) AllowForFetching(host, batch);
        if (World.Now < _lookedAt + LookEvery) return;

        _lookedAt = World.Now;
        foreach (var home in World.Hosts.Where(IsOneOfThree).GroupBy(one => one.Place.Datacenter))
        {
            if (World.Now < Formed || IsStormy(Harm.Failures, Scope.Around(home.First()), out var fault))
                Forget(home);
            else
                Judge(home, fault);
        }
    }

    /// <summary>A replica's time begins again whenever its transfer has more parts than any before.</summary>
    private void AllowForFetching(SimHost host, Message.Replication batch)
    {
        foreach (var (group, told) in batch.Messages)
        {
            if (told is not VsrMessage.GetState get) continue;
            var key = (host.Place.Index, group);
            if (get.Part <= _fetched.GetValueOrDefault(key)) continue;
            _fetched[key] = get.Part;
            _owed.Remove(key);
        }
    }

    private bool IsOneOfThree(SimHost host) =>
        host.Replicas.Length > 0 && World.Topology.CopiesOf(host.Id) >= 3;

    private void Forget(IGrouping<string, SimHost> home)
    {
        if (_led.Count + _owed.Count == 0) return;
        foreach (var member in home)
        {
            foreach (var replica in member.Replicas)
            {
                _led.Remove((home.Key, replica.Group));
                _owed.Remove((member.Place.Index, replica.Group));
            }
        }
    }

    private void Judge(IGrouping<string, SimHost> home, PlannedFault? fault)
    {
        var replicas = home.SelectMany(one => one.Replicas, (host, kept) => (Host: host, Replica: kept));
        foreach (var group in replicas.GroupBy(one => one.Replica.Group))
        {
            JudgeLeader((home.Key, group.Key), [.. group], fault);
            var commit = group.Max(one => one.Replica.Commit);
            foreach (var (member, replica) in group) JudgeMember(member, replica, commit, fault);
        }
    }

    private void JudgeLeader(
        (string Home, int Group) key, List<(SimHost Host, VsrReplica Replica)> members, PlannedFault? fault)
    {
        var view = members.Max(one => one.Replica.View);
        var (ledAt, firstView) = _led.GetValueOrDefault(key, (World.Now, view));
        if (fault is null) firstView = view;
        var isLed = members.Exists(one => one.Replica.View == view && one.Replica.HasCommittedInView
            && (one.Host.Node as GateNode)?.HasLease(key.Group, one.Host.LocalNow) != false);
        _led[key] = (isLed ? World.Now : ledAt, firstView);
        Require(isLed || World.Now - ledAt <= LeaderlessMax,
            $"group {key.Group} of {members[0].Host.Id} has had no leader since {ledAt}");
        // The fault may end a view, and so may its end.
        Require(view <= firstView + 2,
            $"one fault took group {key.Group} of {members[0].Host.Id} from view {firstView} to {view}");
    }

    private void JudgeMember(SimHost host, VsrReplica replica, long commit, PlannedFault? fault)
    {
        var key = (host.Place.Index, replica.Group);
        var isHampered =
            fault is not null && World.Now < Instant.Zero + (FaultDriver.EndOf(fault) ?? Duration.Zero);
        if (replica.Status == VsrStatus.Normal) _fetched.Remove(key);
        var isLevel = !_owed.TryGetValue(key, out var owed)
            || (replica.Status == VsrStatus.Normal && replica.Commit >= owed.Op);
        if (isLevel || isHampered) _owed[key] = (World.Now, commit);
        else
            Require(World.Now - owed.At <= BehindMax,
                $"{host.Id} is {replica.Status} in group {replica.Group} with op {replica.Commit}; "
                + $"op {owed.Op} was committed at {owed.At}");
    }

    public override void OnStarted(SimHost host, RecoveredLog recovered)
    {
        foreach (var key in _owed.Keys.Where(key => key.Place == host.Place.Index).ToList())
            _owed.Remove(key);
        foreach (var key in _fetched.Keys.Where(key => key.Place == host.Place.Index).ToList())
            _fetched.Remove(key);
    }
}

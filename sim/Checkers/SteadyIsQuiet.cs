using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Coverage;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Values;

namespace Hyperscale.Det.Sim.Checkers;

/// <summary>While nodes, disks and the network work, no view changes, no entry is sent twice, and nobody is
/// suspected.</summary>
/// <remarks>Repeats and view changes hide many bugs, because the cluster still gets its work done.</remarks>
public sealed class SteadyIsQuiet() : Checker("steady-is-quiet", CheckerViews.Sent | CheckerViews.Effects)
{
    private static readonly Instant Formed = Instant.Zero + Duration.FromSeconds(8);
    private static readonly Duration AnsweredWithin = Duration.FromMilliseconds(500);

    private readonly Dictionary<(int Place, string To, int Group, long View), long> _sent = [];
    private readonly Dictionary<(int Place, string To, int Group, long View), long> _told = [];
    private readonly Dictionary<NodeId, Instant> _startedAt = [];
    private readonly Dictionary<string, Instant> _managersDifferUntil = [];
    private Instant _gatesDifferUntil = Instant.Zero;

    public override void OnStarted(SimHost host, RecoveredLog recovered) => _startedAt[host.Id] = World.Now;

    // A manager that lives very briefly may reach only some gates. The others then hand their jobs over.
    // So do managers after a worker's last heartbeat, and a frozen worker ends long after it was told to.
    public override void OnEnded(SimHost host, CrashExtent extent)
    {
        var life = World.Now - _startedAt.GetValueOrDefault(host.Id);
        if (host.Place.Role == NodeRole.Manager && life < AnsweredWithin)
            _gatesDifferUntil = World.Now + FaultHits.AftermathMax;
        if (host.Place.Role == NodeRole.Worker)
            _managersDifferUntil[host.Place.Datacenter] = World.Now + FaultHits.AftermathMax;
    }

    public override void OnSent(SimHost host, NodeId to, Message message)
    {
        if (message is not (Message.Membership or Message.Replication) || !IsJudged(host)) return;

        var asksOthers = message is Message.Membership { Told: SwimMessage.PingRequest };
        Require(!asksOthers || MayBeAnsweredLate(host),
            $"{host.Id} asks {to} to probe a member, although nothing is lost");
        if (message is not Message.Replication batch) return;
        foreach (var (group, told) in batch.Messages)
        {
            var path =
                (host.Place.Index, to.Name, group, host.Replicas.First(one => one.Group == group).View);
            var isNeeded = told switch
            {
                VsrMessage.Prepare prepare =>
                    Rises(_sent, path, prepare.Previous.Op + 1, prepare.Entries[^1].Op),
                VsrMessage.Commit commit => Rises(_told, path, commit.Op, commit.Op),
                // A primary tells a backup's new life of its view only with the next entry.
                VsrMessage.StartView => World.Plan.Faults.Any(fault => fault is PlannedFault.DiskLoss),
                _ => told is VsrMessage.PrepareOk,
            };
            var catchesUp = told is VsrMessage.Prepare or VsrMessage.Commit or VsrMessage.NewerView
                or VsrMessage.GetState or VsrMessage.NewState;
            Require(isNeeded || (catchesUp && (HasShortLogs || MayBeAnsweredLate(host) || MayAnswerTwice())),
                $"nothing is lost, and {host.Id} sends {to} for group {group}: {RecordText.Of(told, 200)}");
        }
    }

    public override void OnEffect(SimHost host, NodeEffect effect)
    {
        if (effect is NodeEffect.Emit { Event: TelemetryEvent.MemberSuspected suspected })
            Require(!IsJudged(host), $"{host.Id} tells {suspected}, although nothing is lost");
    }

    private bool MayBeAnsweredLate(SimHost host) =>
        World.Faults.Hits.SlowestAnswerTo(host) >= AnsweredWithin && Excuse(Probe.ExcusedByFault);

    private bool MayAnswerTwice() =>
        World.Plan.Options.Families.Contains(FaultFamily.Duplication) && Excuse(Probe.ExcusedByFault);

    private bool IsJudged(SimHost host) => World.Now >= Formed && !IsExcused(host,
        IsHit(Harm.Nodes, World.Now, Scope.Around(host).WithOuterPaths()) || HasOlderBuild(World.Now)
        || World.Now < (host.Place.Role == NodeRole.Gate
            ? _gatesDifferUntil
            : _managersDifferUntil.GetValueOrDefault(host.Place.Datacenter)));

    // A world with a slow path, short logs or copies of messages may always repeat some of them.
    private bool IsExcused(SimHost host, bool isHit)
    {
        ExcusesNodes(isHit || HasShortLogs || MayBeAnsweredLate(host) || MayAnswerTwice());
        return isHit;
    }

    private static bool Rises(
        Dictionary<(int, string, int, long), long> newest, (int, string, int, long) path, long first,
        long last)
    {
        var isNew = first > newest.GetValueOrDefault(path);
        newest[path] = last;
        return isNew;
    }
}

/// <summary>When all work is done, no replica goes on sending.</summary>
public sealed class ReplicasRest() : HealedAgreement("replicas-rest", CheckerViews.None, Bound)
{
    private static readonly Duration Bound = Duration.FromMinutes(4);

    /// <inheritdoc/>
    protected override string? Disagreement() => (
        from host in World.Hosts
        where World.Clients.IsSettled
        from replica in host.Replicas
        where replica.NextDeadline != Instant.Never
        select $"{host.Id} has a timer for group {replica.Group}, which is {replica.Status}")
            .FirstOrDefault();
}

using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small.Replicas;

/// <summary>The replicas of one group. No heartbeat and no clock keeps a view alive, so views change and
/// disks are recovered all the time.</summary>
internal sealed class ReplicaWorld : SmallWorld
{
    public static readonly string[] Counted =
    [
        VsrTruth.OneHistory, VsrTruth.KeepsPromises, VsrTruth.ViewsKeepCommits, VsrTruth.RecoveryIsWhole,
        Heals, OneViewChange, VsrTruth.StateSent, TwoViews, Resigns,
    ];

    private const string Heals = "heals";
    private const string OneViewChange = "one-view-change";
    private const string Resigns = "resigns";
    private const string TwoViews = "a recovery meets two primaries";

    // Further ticks would only fill the network with copies.
    private const int UnderWayMax = 40;

    private readonly VsrCluster _group;

    // Replicas whose disks were lost, until a start would find their recovery on the new ones.
    private readonly HashSet<int> _lost = [];

    // The weights of faults. A group that has all of them at once commits little.
    private readonly int _crashes;
    private readonly int _diskLosses;
    private readonly int _suspicions;
    private byte _value;

    public ReplicaWorld(ulong seed, Rules rules)
        : base(rules)
    {
        var rng = Rng.Stream(seed, "settings");
        var (size, kept) = (rng.Pick([2, 3, 3, 3, 3, 4, 5, 5]), (int)rng.Between(1, 6));
        var limits = ReplicaLimits.Default with
        {
            BatchEntriesMax = rng.Pick([1, 2, 256]),
            BatchBytesMax = rng.Pick([6, 1000]),
            WindowMax = rng.Pick([1, 4]),
            InFlightMax = rng.Pick([3, 4096]),
            HintEvery = rng.Pick([1, 3, 64]),
        };
        Settings = $"{size} replicas that keep {kept} entries; a message has up to {limits.BatchEntriesMax} "
            + $"entries or {limits.BatchBytesMax} bytes, and {limits.WindowMax} may be unanswered";
        (_crashes, _diskLosses, _suspicions) = (rng.Pick([0, 2]), rng.Pick([0, 1, 4]), rng.Pick([0, 2, 8]));
        Length = 80 * size * size;
        _group = new VsrCluster(size, seed, kept, limits, rules);
        for (var i = 0; i < size; i++)
        {
            OfferWork(i);
            OfferFaults(i);
            for (var to = 0; to < size; to++)
                if (to != i) OfferMessages(i, to);
        }

        if (!rng.Chance(1, 4)) return;
        foreach (var i in Enumerable.Range(0, size))
            Offer($"{i} resigns", 4, () => Replica(i) is not null, _ => Resign(i), i);
    }

    public override int Length { get; }

    public override string Settings { get; }

    public override Instant Now => _group.Now;

    private int Size => _group.Nodes.Count;

    public override void Finish()
    {
        Rules.Require(Heals, _group.Heal(), () => $"the group does not agree without faults: {_group}");
        // The others still hear the primary, so only it knows that its view is over.
        var view = Replica(0)!.View;
        _group.Start((int)(view % Size));
        Rules.Require(
            OneViewChange, _group.Heal() && Replica(0)!.View == view + 1,
            () => $"the primary of view {view} has restarted, and nothing else has failed: {_group}");
    }

    public override void AddTo(ref Fingerprint fingerprint)
    {
        foreach (var node in _group.Nodes) node.Replica?.AddTo(ref fingerprint);
    }

    private VsrReplica? Replica(int i) => _group.Nodes[i].Replica;

    private void OfferWork(int i)
    {
        var node = _group.Nodes[i];
        Offer($"sync {i}", 400, () => node.Unsynced.Count > 0, _ => _group.Sync(i, int.MaxValue), i);
        Offer($"sync one of {i}", 60, () => node.Unsynced.Count > 1, _ => _group.Sync(i, 1), i);
        Offer($"propose {i}", 30, () => Replica(i)?.IsPrimary == true, _ => _group.Propose(i, Next()), i);
        Offer(
            $"tick {i}", 12, () => Replica(i)?.NextDeadline < Instant.Never && _group.InNetwork < UnderWayMax,
            _ => _group.Tick(i), i);
        Offer($"follow {i}", 2, () => IsFollowing(i), _ => _group.Follow(i), i);
        Offer($"snapshot {i}", 3, () => node.Unsynced.Count == 0, _ => _group.Snapshot(i), i);
        Offer($"start {i}", 100, () => Replica(i) is null, _ => _group.Start(i), i);
    }

    private void OfferFaults(int i)
    {
        var node = _group.Nodes[i];
        Offer($"crash {i}", _crashes, () => Replica(i) is not null, rng => _group.Crash(i, rng));
        Offer($"lose the disk of {i}", _diskLosses, MayLoseDisk, _ => LoseDisk(i));
        Offer($"cut {i} off", 3, () => Replica(i)?.IsPrimary == true && !node.IsCutOff, _ => CutOff(i));
        Offer($"move {i} to the other side", 1, () => !node.IsCutOff, _ => node.IsCutOff = true);
        Offer($"{i} is reached again", 5, () => node.IsCutOff, _ => node.IsCutOff = false);
        Offer(
            $"{i} loses its disk and reaches an old primary", 100, HasOldPrimary, _ => MeetOldPrimary(i));
        Offer(
            $"{i} suspects its primary", _suspicions, () => Replica(i) is not null,
            _ => _group.Suspect(i, (int)(Replica(i)!.View % Size), isSuspect: true), i);
        Offer(
            $"{i} suspects another", _suspicions / 8, () => Replica(i) is not null,
            rng => _group.Suspect(i, (int)rng.Below(Size), isSuspect: true), i);
        Offer($"{i} trusts all", 10, () => Replica(i) is not null, _ => TrustAll(i), i);
    }

    private void OfferMessages(int from, int to)
    {
        var link = $"{from}>{to}";
        Offer($"deliver {link}", 300, Has, _ => _group.Deliver(First(), keep: false), from, to);
        Offer($"repeat {link}", 10, Has, _ => _group.Deliver(First(), keep: true), from, to);
        Offer($"lose {link}", 10, Has, _ => _group.Drop(First()));
        Offer(
            $"overtake {link}", 30, () => _group.CountUnderWay(from, to) > 1,
            _ => _group.Deliver(_group.IndexOf(from, to, isNewest: true), keep: false), from, to);

        bool Has() => _group.CountUnderWay(from, to) > 0;
        int First() => _group.IndexOf(from, to);
    }

    private void Resign(int i)
    {
        var replica = Replica(i)!;
        var view = replica.IsPrimary ? replica.View + 1 : replica.View;
        _group.Resign(i);
        Rules.Require(
            Resigns, !replica.IsPrimary && replica.View == view,
            () => $"{i} has resigned, and must be a backup in view {view}: {_group}");
    }

    private byte Next() => unchecked(++_value);

    private bool IsFollowing(int i) => Replica(i) is { Status: VsrStatus.Normal, IsPrimary: false } replica
        && Replica((int)(replica.View % Size)) is not null;

    // The others must be a quorum that has its data.
    private bool MayLoseDisk()
    {
        _lost.RemoveWhere(i => _group.Nodes[i] is { Replica.IsDiskLost: false, Unsynced: [] });
        return _lost.Count < (Size - 1) / 2;
    }

    private void LoseDisk(int i)
    {
        _lost.Add(i);
        _group.LoseDisk(i);
    }

    private bool HasOldPrimary() => _group.Nodes.Count(node => node.Replica?.HasCommittedInView == true) > 1
        && MayLoseDisk();

    private void MeetOldPrimary(int i)
    {
        Rules.Meet(TwoViews);
        foreach (var node in _group.Nodes) node.IsCutOff = false;
        LoseDisk(i);
    }

    private void CutOff(int primary)
    {
        _group.Nodes[primary].IsCutOff = true;
        for (var i = 0; i < Size; i++)
            if (i != primary && Replica(i) is not null) _group.Suspect(i, primary, isSuspect: true);
    }

    private void TrustAll(int i)
    {
        for (var other = 0; other < Size; other++)
            if (other != i) _group.Suspect(i, other, isSuspect: false);
    }
}

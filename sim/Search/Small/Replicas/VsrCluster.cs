using System.Collections.Immutable;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Engine;

namespace Hyperscale.Det.Sim.Search.Small.Replicas;

/// <summary>The replicas of one group on a network that loses, doubles and reorders, with disks that lose
/// what was not synced. Checks after every step what must never happen.</summary>
internal sealed class VsrCluster
{
    private readonly List<(int From, int To, VsrMessage Message)> _network = [];
    private readonly Outbox<VsrEffect> _outbox = new();
    private readonly int[,] _underWay;
    private readonly Rules _rules;
    private readonly VsrTruth _truth;
    private readonly ReplicaLimits _limits;
    private readonly ulong _seed;
    private ulong _starts;

    public VsrCluster(
        int replicas, ulong seed, int keptEntries = 4, ReplicaLimits? limits = null, Rules? rules = null)
    {
        (_seed, _limits, _rules) = (seed, limits ?? ReplicaLimits.Default, rules ?? new Rules());
        (_truth, _underWay) = (new VsrTruth(_rules), new int[replicas, replicas]);
        Names = [.. Enumerable.Range(0, replicas).Select(i => NodeId.Of($"gate-{i}"))];
        KeptEntries = keptEntries;
        Nodes = [.. Enumerable.Range(0, replicas).Select(_ => new VsrNode())];
        for (var i = 0; i < replicas; i++) Start(i);
    }

    public IReadOnlyList<NodeId> Names { get; }

    public IReadOnlyList<VsrNode> Nodes { get; }

    public Instant Now { get; private set; } = Instant.Zero;

    public int InNetwork => _network.Count;

    public int Committed => _truth.Committed;

    private int KeptEntries { get; }

    public void Start(int i)
    {
        var node = Nodes[i];
        long? newLife = node.Life > 0 ? node.Life : null;
        var config = VsrConfig.Default(0, Names, i) with { KeptEntries = KeptEntries, Limits = _limits };
        // Some short logs are limited by their bytes instead.
        if (KeptEntries < 1024 && i == 1)
            config = config with { KeptEntries = 1024, KeptBytes = KeptEntries };
        node.Crash(kept: 0);
        node.Replica = new VsrReplica(config);
        var durable = node.Fold(out var misfit)
            ?? throw new CheckFailedException(VsrTruth.KeepsPromises, $"{misfit} does not fit its disk");
        Step(i, new VsrInput.Recovered(durable, Rng.Draw(_seed, "start", n: _starts++), newLife));
    }

    /// <summary>The process ends; of what was not synced a random beginning is on disk.</summary>
    public void Crash(int i, Rng rng)
    {
        Nodes[i].Crash(kept: (int)rng.Below(Nodes[i].Unsynced.Count + 1));
        for (var index = _network.Count - 1; index >= 0; index--)
            if (_network[index].From == i && rng.Chance(1, 2)) Drop(index);
    }

    /// <summary>The disk is empty; the node starts a new life.</summary>
    public void LoseDisk(int i)
    {
        var node = Nodes[i];
        node.Replica = null;
        node.Disk.Clear();
        node.Base = null;
        (node.Promised, node.VotedIn) = (default, 0);
        _truth.OnDiskLost(i);
        node.Losses++;
        // Where nothing is left to count on, a clock that went back gives a lower number than before.
        node.Life = node.Losses % 2 == 0 ? 1000 - node.Losses : 1000 + node.Losses;
        Start(i);
    }

    /// <summary>The disk is what it was in its first life.</summary>
    public void PutBack(int i, IEnumerable<VsrRecord> records)
    {
        var node = Nodes[i];
        node.Disk.Clear();
        node.Disk.AddRange(records);
        node.Base = null;
        (node.Promised, node.VotedIn, node.Life) = (default, 0, 0);
        Start(i);
    }

    public void Sync(int i, int count)
    {
        var node = Nodes[i];
        if (node.Replica is null) return;
        count = Math.Min(count, node.Unsynced.Count);
        foreach (var send in node.Sync(count)) Leave(i, send);
        if (count > 0) Step(i, new VsrInput.Persisted(node.Synced));
    }

    /// <summary>Replaces the synced records by a snapshot of what they amount to.</summary>
    public void Snapshot(int i)
    {
        var node = Nodes[i];
        if (node.Replica is null || node.Unsynced.Count > 0) return;
        var (head, tail) = node.Replica.Capture();
        var log = new VsrLog(head.Position, head.Stamp);
        foreach (var entry in tail) log.Append(entry);
        node.Base = new VsrDurable(
            head.View, head.LastNormalView, head.Incarnation, head.DiskLife, head.IsDiskLost, node.State(),
            log,
            head.PeerIncarnations.ToImmutableSortedDictionary());
        node.Disk.Clear();
    }

    public void Deliver(int index, bool keep)
    {
        var (from, to, message) = _network[index];
        if (!keep) Drop(index);
        if (Nodes[to].Replica is null) return;
        Step(to, new VsrInput.Received(Names[from], message));
    }

    /// <summary>Syncs both ends and delivers every such message that is under way, in order.</summary>
    /// <param name="keep">They arrive once more later.</param>
    public void Deliver<T>(int from, int to, bool keep = false)
        where T : VsrMessage
    {
        Sync(from, int.MaxValue);
        foreach (var sent in _network.Where(m => m.From == from && m.To == to && m.Message is T).ToList())
            Deliver(_network.IndexOf(sent), keep);
        Sync(to, int.MaxValue);
    }

    /// <summary>A message arrives that is not under way.</summary>
    public VsrVerdict Receive(int to, int from, VsrMessage message) =>
        Step(to, new VsrInput.Received(Names[from], message));

    /// <summary>What is under way from one to another.</summary>
    public IReadOnlyList<VsrMessage> Sent(int from, int to) =>
        [.. _network.Where(m => m.From == from && m.To == to).Select(m => m.Message)];

    public int CountUnderWay(int from, int to) => _underWay[from, to];

    /// <summary>The place in the network of the oldest message from one to another, or the newest.</summary>
    public int IndexOf(int from, int to, bool isNewest = false) => isNewest
        ? _network.FindLastIndex(m => m.From == from && m.To == to)
        : _network.FindIndex(m => m.From == from && m.To == to);

    public void Drop(int index)
    {
        _underWay[_network[index].From, _network[index].To]--;
        _network.RemoveAt(index);
    }

    /// <summary>The answer to a heartbeat tells a primary how far this backup is.</summary>
    public void Follow(int i)
    {
        var replica = Nodes[i].Replica!;
        var told = new FollowedView(0, replica.View, replica.Commit, replica.MayHaveAskedToLeave);
        Step((int)(replica.View % Nodes.Count), new VsrInput.Followed(Names[i], told));
    }

    public VsrVerdict Propose(int i, byte value) =>
        Step(i, new VsrInput.Proposed(new byte[] { value }, new WallTime(Now.Nanoseconds / 1_000_000)));

    public void Resign(int i) => Step(i, new VsrInput.Resigned());

    public void Suspect(int i, int other, bool isSuspect) =>
        Step(i, new VsrInput.Suspected(Names[other], isSuspect));

    /// <summary>A heartbeat's answer tells that a node follows this one and wants to leave.</summary>
    public VsrVerdict Wish(int i, int from) => Step(i, new VsrInput.Followed(
        Names[from], new FollowedView(0, Nodes[i].Replica!.View, 0, WantsExit: true)));

    /// <summary>Time passes until the next deadline of this node.</summary>
    public void Tick(int i)
    {
        if (Nodes[i].Replica is not { } replica || replica.NextDeadline == Instant.Never) return;
        if (replica.NextDeadline > Now) Now = replica.NextDeadline;
        Step(i, new VsrInput.Tick());
    }

    /// <summary>Everything works again; true when all replicas agree within the bound of steps.</summary>
    public bool Heal(int stepsMax = 4000)
    {
        foreach (var node in Nodes) node.IsCutOff = false;
        for (var i = 0; i < Nodes.Count; i++) if (Nodes[i].Replica is null) Start(i);
        for (var i = 0; i < Nodes.Count; i++)
            for (var other = 0; other < Nodes.Count; other++) if (i != other) Suspect(i, other, false);
        var before = Committed;
        var proposedIn = -1L;
        for (var steps = 0; steps < stepsMax; steps++)
        {
            for (var i = 0; i < Nodes.Count; i++) Sync(i, int.MaxValue);
            if (_network.Count > 0)
            {
                Deliver(0, keep: false);
                continue;
            }

            var primary = Nodes.ToList().FindIndex(n => n.Replica!.IsPrimary);
            // A view that is about to end may lose the entry, so each view gets one.
            var view = primary >= 0 ? Nodes[primary].Replica!.View : -1;
            if (view > proposedIn && Propose(primary, 255) == VsrVerdict.Accepted) proposedIn = view;
            if (proposedIn >= 0 && Committed > before && HasConverged) return true;
            var next = Nodes.Select((n, i) => (n.Replica!.NextDeadline, i)).Min();
            if (next.NextDeadline == Instant.Never) return false;
            Tick(next.i);
        }

        return false;
    }

    public bool HasConverged =>
        Nodes.All(n => n.Replica is { Status: VsrStatus.Normal })
        && Nodes.Select(n => n.Replica!.View).Distinct().Count() == 1
        && Nodes.Select(n => n.Applied).Distinct().Count() == 1
        && Nodes[0].Applied.Op == Committed;

    public override string ToString() =>
        string.Join("; ", Nodes.Select((_, i) => $"{i}: {Describe(i)}")) + $"; {Committed} are committed";

    private static string RecordOf(VsrInput input) => input switch
    {
        VsrInput.Received received => $"{received.Message.GetType().Name} of view {received.Message.View}",
        _ => input.GetType().Name,
    };

    private string Describe(int i) => Nodes[i].Replica is { } replica
        ? $"{replica.Status} in view {replica.View}, op {replica.Op}, commit {replica.Commit}"
        : "down";

    private VsrVerdict Step(int i, VsrInput input)
    {
        var node = Nodes[i];
        var replica = node.Replica!;
        var (view, lastNormal, commit) = (replica.View, replica.LastNormalView, replica.Commit);
        _outbox.Clear();
        var verdict = replica.Step(input, Now, _outbox);
        _rules.Trace?.Write($"    {i} <- {RecordOf(input)}: {verdict}; {Describe(i)}\n");
        foreach (var effect in _outbox.Effects.ToList()) CarryOut(i, effect);
        replica.CheckInvariants();
        _truth.OnStep(i, node, (view, lastNormal, commit));
        return verdict;
    }

    private void CarryOut(int i, VsrEffect effect)
    {
        var node = Nodes[i];
        switch (effect)
        {
            case VsrEffect.Persist persist:
                node.Unsynced.Add(persist.Record);
                break;
            case VsrEffect.Send send:
                if (!node.Hold(send)) Leave(i, send);
                break;
            case VsrEffect.Apply apply:
                _truth.OnApplied(i, node, apply.Entry);
                node.Applied = new LogPosition(apply.Entry.Op, apply.Entry.Hash);
                break;
            case VsrEffect.Restore restore:
                node.Restore(restore.State);
                _truth.OnRestored(i, node);
                break;
            case VsrEffect.CaptureState capture:
                Step(i, new VsrInput.StateCaptured(capture, node.State()));
                break;
            case VsrEffect.ViewStarted started:
                _truth.OnViewStarted(i, node.Replica!, started.IsPrimary);
                break;
            case VsrEffect.ViewLeft:
                break;
            default:
                throw new System.Diagnostics.UnreachableException($"unhandled {effect}");
        }
    }

    private void Leave(int from, VsrEffect.Send send)
    {
        var (to, message) = (Names.ToList().IndexOf(send.To), send.Message);
        Nodes[from].OnLeft(message);
        if (message is VsrMessage.NewState { Piece: not null, Part: 0 }) _rules.Meet(VsrTruth.StateSent);
        if (Nodes[from].IsCutOff != Nodes[to].IsCutOff) return;
        _network.Add((from, to, message));
        _underWay[from, to]++;
    }
}

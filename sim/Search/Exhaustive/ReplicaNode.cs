using System.Diagnostics;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Sim.Search.Small.Replicas;

namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>A running replica with its disk.</summary>
internal sealed class ReplicaNode : IExploredNode<NodeFacts>
{
    // Longer than any wait of a replica, so that every deadline passes.
    private static readonly Duration Long = Duration.FromSeconds(3600);

    private readonly ExplorationBounds _bounds;
    private readonly LetterTable _letters;
    private readonly IReadOnlyList<NodeId> _names;
    private readonly int _self;
    private readonly VsrReplica _replica;
    private readonly VsrNode _node = new();
    private readonly List<int> _posted = [];
    private readonly List<VsrEntry> _applied = [];
    private readonly Outbox<VsrEffect> _outbox = new();
    private readonly SortedSet<long> _ledBefore;
    private readonly SortedSet<long> _led = [];
    private Instant _now = Instant.Zero;
    private int _suspects;
    private bool _hasLeft;

    /// <summary>Starts a node.</summary>
    /// <exception cref="InvariantViolationException">A rule was broken.</exception>
    public ReplicaNode(
        ExplorationBounds bounds, LetterTable letters, IReadOnlyList<NodeId> names, int self, NodeBoot boot)
    {
        (_bounds, _letters, _names, _self) = (bounds, letters, names, self);
        _node.Disk.AddRange(boot.Disk);
        _ledBefore = [.. boot.Led];
        _node.Promised = boot.Promised;
        _replica = new VsrReplica(VsrConfig.Default(0, names, self));
        var durable = Fold();
        Invariant.Holds(durable.LastNormalView != _node.Promised.View || durable.Log.Op >= _node.Promised.Op);
        Step(new VsrInput.Recovered(durable, Seed: 1, NewLife: null));
    }

    public IEnumerable<int> Posted => _posted;

    public IEnumerable<VsrEntry> Applied => _applied;

    public void Happen(WorldEvent next)
    {
        _posted.Clear();
        _applied.Clear();
        switch (next.Kind)
        {
            case EventKind.Delivered:
                var letter = _letters[next.Argument];
                Step(new VsrInput.Received(_names[letter.From], letter.Message));
                break;
            case EventKind.Synced:
                Sync();
                break;
            case EventKind.Proposed:
                Step(new VsrInput.Proposed(new[] { (byte)(next.Argument + 1) }, new WallTime(0)));
                break;
            case EventKind.Suspected:
                var primary = _bounds.PrimaryOf(_replica.View);
                _suspects |= 1 << primary;
                Step(new VsrInput.Suspected(_names[primary], IsSuspect: true));
                break;
            case EventKind.Ticked:
                _now += Long;
                Step(new VsrInput.Tick());
                break;
            case EventKind.Crashed:
            default:
                throw new UnreachableException($"unhandled {next}");
        }
    }

    public void CheckInvariants() => _replica.CheckInvariants();

    public Func<IExploredNode<NodeFacts>> BootAfter(int kept)
    {
        var boot = new NodeBoot(
            [.. _node.Disk, .. _node.Unsynced.Take(kept)], [.. _ledBefore, .. _led], _node.Promised);
        return () => new ReplicaNode(_bounds, _letters, _names, _self, boot);
    }

    public NodeFacts Facts()
    {
        var durable = Fold();
        var mayCommit = _replica.IsPrimary;
        return new NodeFacts(
            _replica.View, durable.View, DiskLog.Of(durable), mayCommit, _node.Unsynced.Count,
            _node.Unsynced.Count > 0 && !_hasLeft, (_suspects & (1 << _bounds.PrimaryOf(_replica.View))) != 0,
            _replica.NextDeadline != Instant.Never, CorePrint());
    }

    public ulong Print()
    {
        var print = default(Fingerprint);
        print.Add(CorePrint());
        foreach (var letter in LettersOf(_node.Held.Select(held => held.Send))) print.Add((long)letter);
        return print.Value;
    }

    private ulong CorePrint()
    {
        var print = default(Fingerprint);
        print.Add((long)_self);
        _replica.AddUntimedTo(ref print, _bounds.TicksMax > 0);
        var durable = Fold();
        print.Add(durable.View);
        print.Add(durable.LastNormalView);
        print.Add(durable.Commit);
        durable.Log.AddTo(ref print);
        var writer = new FieldWriter();
        foreach (var record in _node.Unsynced) VsrRecordFields.Write(writer, record);
        print.Add(writer.Written);
        print.Add((long)_suspects);
        print.Add(_node.Promised.View);
        print.Add(_node.Promised.Op);
        print.Add(_hasLeft);
        foreach (var view in _ledBefore) print.Add(view);
        print.Add(ulong.MaxValue);
        foreach (var view in _led) print.Add(view);
        return print.Value;
    }

    private VsrDurable Fold()
    {
        var durable = _node.Fold(out _);
        Invariant.Holds(durable is not null);
        return durable;
    }

    private void Sync()
    {
        var free = _node.Sync(_node.Unsynced.Count);
        _hasLeft = false;
        foreach (var letter in LettersOf(free)) Leave(letter);
        Step(new VsrInput.Persisted(_node.Synced));
    }

    private void Step(VsrInput input)
    {
        _outbox.Clear();
        _replica.Step(input, _now, _outbox);
        for (var i = 0; i < _outbox.Count; i++) CarryOut(_outbox[i]);
        // V5: entries that it acknowledged in the view of its log stay in the log.
        Invariant.Holds(_node.Promised.View != _replica.LastNormalView || _node.Promised.Op <= _replica.Op);
    }

    private void CarryOut(VsrEffect effect)
    {
        switch (effect)
        {
            case VsrEffect.Persist persist:
                _node.Unsynced.Add(persist.Record);
                break;
            case VsrEffect.Send send:
                var letter = LetterOf(send);
                if (!_node.Hold(send)) Leave(letter);
                break;
            case VsrEffect.Apply apply:
                Invariant.Holds(apply.Entry.Follows(_node.Applied));
                _node.Applied = new LogPosition(apply.Entry.Op, apply.Entry.Hash);
                _applied.Add(apply.Entry);
                break;
            case VsrEffect.Restore or VsrEffect.ViewStarted or VsrEffect.ViewLeft:
                break;
            default:
                throw new UnreachableException($"unhandled {effect}");
        }
    }

    private void Leave(int letter)
    {
        _node.OnLeft(_letters[letter].Message);
        if (_letters[letter].Message is VsrMessage.Prepare or VsrMessage.StartView or VsrMessage.Commit)
        {
            // Only one of the node's processes sends messages as the primary of a view.
            Invariant.Holds(!_ledBefore.Contains(_letters[letter].Message.View));
            _led.Add(_letters[letter].Message.View);
        }

        _hasLeft |= _node.Unsynced.Count > 0;
        _posted.Add(letter);
    }

    private int LetterOf(VsrEffect.Send send) => _letters.NumberOf(_self, IndexOf(send.To), send.Message);

    private SortedSet<int> LettersOf(IEnumerable<VsrEffect.Send> sends) => [.. sends.Select(LetterOf)];

    private int IndexOf(NodeId node)
    {
        for (var i = 0; i < _names.Count; i++)
            if (_names[i] == node) return i;
        throw new UnreachableException($"{node} is no replica");
    }
}

/// <summary>The start of a node.</summary>
/// <param name="Led">Views that earlier processes led.</param>
/// <param name="Promised">The newest acknowledgement that was sent.</param>
internal sealed record NodeBoot(
    IReadOnlyList<VsrRecord> Disk, IReadOnlyList<long> Led, (long View, long Op) Promised);

/// <summary>What the explorer needs to know about a node.</summary>
/// <param name="Core">Equal for nodes that differ only in messages that wait for the disk.</param>
/// <param name="IsQuiet">Whether no other node has seen anything that is not synced.</param>
internal sealed record NodeFacts(
    long View,
    long DiskView,
    DiskLog Disk,
    bool IsPrimary,
    int Unsynced,
    bool IsQuiet,
    bool IsSuspecting,
    bool HasDeadline,
    ulong Core);

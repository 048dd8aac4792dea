using System.Diagnostics;
using Hyperscale.Det.Foundations.Replication;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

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
    private readonly List<VsrRecord> _disk;
    private readonly List<VsrRecord> _unsynced = [];
    private readonly SortedSet<int> _held = [];
    private readonly List<int> _posted = [];
    private readonly List<VsrEntry> _applied = [];
    private readonly Outbox<VsrEffect> _outbox = new();
    private readonly SortedSet<long> _ledBefore;
    private readonly SortedSet<long> _led = [];
    private (long View, long Op) _promised;
    private LogPosition _last = LogPosition.Start;
    private Instant _now = Instant.Zero;
    private int _suspects;
    private long _written;
    private bool _hasLeft;

    /// <summary>Starts a node.</summary>
    /// <exception cref="InvariantViolationException">A rule was broken.</exception>
    public ReplicaNode(
        ExplorationBounds bounds, LetterTable letters, IReadOnlyList<NodeId> names, int self, NodeBoot boot)
    {
        (_bounds, _letters, _names, _self) = (bounds, letters, names, self);
        _disk = [.. boot.Disk];
        _ledBefore = [.. boot.Led];
        _promised = boot.Promised;
        _replica = new VsrReplica(VsrConfig.Default(0, names, self));
        var durable = Fold();
        Invariant.Holds(durable.LastNormalView != _promised.View || durable.Log.Op >= _promised.Op);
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
            case EventKind.Woken:
            case EventKind.Opened:
            default:
                throw new UnreachableException($"unhandled {next}");
        }
    }

    public void CheckInvariants() => _replica.CheckInvariants();

    public Func<IExploredNode<NodeFacts>> BootAfter(int kept)
    {
        var boot = new NodeBoot([.. _disk, .. _unsynced.Take(kept)], [.. _ledBefore, .. _led], _promised);
        return () => new ReplicaNode(_bounds, _letters, _names, _self, boot);
    }

    public NodeFacts Facts()
    {
        var durable = Fold();
        var mayCommit = _replica.IsPrimary;
        return new NodeFacts(
            _replica.View, durable.View, DiskLog.Of(durable), mayCommit, _unsynced.Count,
            _unsynced.Count > 0 && !_hasLeft, (_suspects & (1 << _bounds.PrimaryOf(_replica.View))) != 0,
            _replica.NextDeadline != Instant.Never, CorePrint());
    }

    public ulong Print()
    {
        var print = default(Fingerprint);
        print.Add(CorePrint());
        foreach (var letter in _held) print.Add((long)letter);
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
        foreach (var record in _unsynced) VsrRecordFields.Write(writer, record);
        print.Add(writer.Written);
        print.Add((long)_suspects);
        print.Add(_promised.View);
        print.Add(_promised.Op);
        print.Add(_hasLeft);
        foreach (var view in _ledBefore) print.Add(view);
        print.Add(ulong.MaxValue);
        foreach (var view in _led) print.Add(view);
        return print.Value;
    }

    private VsrDurable Fold()
    {
        var durable = new VsrDurable();
        foreach (var record in _disk) Invariant.Holds(durable.TryReplay(record));
        return durable;
    }

    private void Sync()
    {
        _disk.AddRange(_unsynced);
        _written += _unsynced.Count;
        _unsynced.Clear();
        _hasLeft = false;
        foreach (var letter in _held) Leave(letter);
        _held.Clear();
        Step(new VsrInput.Persisted(_written));
    }

    private void Step(VsrInput input)
    {
        _outbox.Clear();
        _replica.Step(input, _now, _outbox);
        for (var i = 0; i < _outbox.Count; i++) CarryOut(_outbox[i]);
        // V5: entries that it acknowledged in the view of its log stay in the log.
        Invariant.Holds(_promised.View != _replica.LastNormalView || _promised.Op <= _replica.Op);
    }

    private void CarryOut(VsrEffect effect)
    {
        switch (effect)
        {
            case VsrEffect.Persist persist:
                _unsynced.Add(persist.Record);
                break;
            case VsrEffect.Send send:
                var letter = _letters.NumberOf(_self, IndexOf(send.To), send.Message);
                if (send.AfterPersist && _unsynced.Count > 0) _held.Add(letter);
                else Leave(letter);
                break;
            case VsrEffect.Apply apply:
                Invariant.Holds(apply.Entry.Follows(_last));
                _last = new LogPosition(apply.Entry.Op, apply.Entry.Hash);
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
        if (_letters[letter].Message is VsrMessage.PrepareOk ok
            && (ok.View, ok.End.Op).CompareTo(_promised) > 0)
            _promised = (ok.View, ok.End.Op);
        if (_letters[letter].Message is VsrMessage.Prepare or VsrMessage.StartView or VsrMessage.Commit)
        {
            // Only one of the node's processes sends messages as the primary of a view.
            Invariant.Holds(!_ledBefore.Contains(_letters[letter].Message.View));
            _led.Add(_letters[letter].Message.View);
        }

        _hasLeft |= _unsynced.Count > 0;
        _posted.Add(letter);
    }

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

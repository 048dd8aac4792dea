using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Records;

namespace Hyperscale.Det.Sim.Search.Small.Ledgers;

/// <summary>Replication as its users see it: an entry is committed later, or lost with a change of the
/// leader.</summary>
/// <param name="room">How many entries may wait for their commit.</param>
internal sealed class ModelLog<TCommand>(int room, Rules rules)
{
    private readonly Queue<(TCommand Command, WallTime Stamp)> _proposed = [];
    private readonly Queue<Cause> _proposers = [];

    public IEnumerable<TCommand> Proposed => _proposed.Select(entry => entry.Command);

    public int Count => _proposed.Count;

    public bool IsEmpty => _proposed.Count == 0;

    /// <summary>Whether the entries of other jobs take all its room.</summary>
    public bool IsCrowded { get; set; }

    public bool HasRoom => !IsCrowded && _proposed.Count < room;

    /// <summary>The op of the last committed entry.</summary>
    public long Op { get; private set; }

    public long NextOp => Op + _proposed.Count + 1;

    public bool TryPropose(TCommand command, WallTime stamp)
    {
        if (!HasRoom) return false;
        _proposed.Enqueue((command, stamp));
        _proposers.Enqueue(rules.Watcher?.Last ?? Cause.None);
        return true;
    }

    public (TCommand Command, WallTime Stamp) Commit()
    {
        Op++;
        var proposer = _proposers.Dequeue();
        rules.Watcher?.NextCause = proposer;
        return _proposed.Dequeue();
    }

    /// <param name="kept">So many entries survive, and are committed before the next leader begins.</param>
    /// <param name="commit">Calls <see cref="Commit"/>, and tells no machine.</param>
    /// <returns>How many were lost.</returns>
    public int ChangeLeader(long kept, Action commit)
    {
        for (; kept > 0; kept--) commit();
        var lost = _proposed.Count;
        _proposed.Clear();
        _proposers.Clear();
        rules.Watcher?.NextCause = Cause.None;
        return lost;
    }

    public void AddTo(ref Fingerprint fingerprint)
    {
        fingerprint.Add(Op);
        foreach (var entry in _proposed) fingerprint.Add($"{entry}");
    }
}

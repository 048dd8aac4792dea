using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Worker;

/// <summary>Keeps each outcome, and repeats it until a manager has it.</summary>
[Fingerprinted]
internal sealed partial class FinishedAttempts(NodeId worker, WorkerConfig config, WorkerLease lease)
{
    private const int RememberedAttemptsMax = 65_536;

    private readonly SortedMap<AttemptKey, Message.AttemptFinished> _outcomes = [];
    private readonly DeadlineQueue<AttemptKey> _reportAt = new();
    private WorkerMemory _memory = new(RememberedAttemptsMax);

    public int Count => _outcomes.Count;

    public IReadOnlyCollection<AttemptKey> Attempts => _outcomes.Keys;

    public Instant NextDeadline => _reportAt.NextDeadline;

    public bool Has(AttemptKey attempt) => _outcomes.ContainsKey(attempt);

    /// <summary>Whether a manager has the outcome.</summary>
    public bool IsCommitted(AttemptKey attempt) => _memory.Knows(attempt);

    public void ForgetCommitted() => _memory = new(RememberedAttemptsMax);

    public void Add(Message.AttemptFinished finished, Turn turn)
    {
        var (attempt, outcome) = finished;
        _outcomes.Add(attempt, finished);
        turn.Tell(new TelemetryEvent.AttemptEnded(attempt, worker, outcome.State, outcome.Reason));
        SendOutcome(attempt, turn);
    }

    public void SendOutcome(AttemptKey attempt, Turn turn)
    {
        turn.Send(lease.Manager, _outcomes[attempt]);
        _reportAt.Set(attempt, turn.Now + config.ResendInterval);
    }

    public void Tick(Turn turn)
    {
        while (lease.TryTakeReport(_reportAt, turn.Now, out var attempt)) SendOutcome(attempt, turn);
    }

    public NodeVerdict OnCommitted(AttemptKey attempt)
    {
        if (!_outcomes.Remove(attempt)) return NodeVerdict.Duplicate;
        _reportAt.Remove(attempt);
        _memory.Remember(attempt);
        return NodeVerdict.Accepted;
    }

    public NodeVerdict OnPeerLost(NodeId peer, Turn turn)
    {
        if (peer != lease.Manager) return NodeVerdict.Accepted;
        // Retry earlier than usual, but not at once: an unreachable peer would be lost again with every try.
        var soon = turn.Now + (config.ResendInterval / 4);
        foreach (var attempt in _outcomes.Keys)
            if (_reportAt.TryGet(attempt, out var at) && at > soon) _reportAt.Set(attempt, soon);
        return NodeVerdict.Accepted;
    }

    public void CheckInvariants()
    {
        _memory.CheckInvariants();
        foreach (var attempt in _outcomes.Keys)
        {
            Invariant.Holds(!_memory.Knows(attempt));
            Invariant.Holds(_reportAt.TryGet(attempt, out _));
        }
    }
}

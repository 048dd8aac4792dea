using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Engine;

/// <summary>Simulated time and future events, on one thread.</summary>
/// <remarks>The order of events at the same time is random, from the lane and its own counter. So races are
/// explored, and events of one lane do not change the random numbers of another.</remarks>
public sealed class Scheduler
{
    /// <summary>How many events pass between two checkpoints of the hash.</summary>
    public const int CheckpointEvery = 4096;

    private readonly EventHeap _heap = new();
    private readonly ulong[] _laneSeeds;
    private readonly ulong[] _laneCounts;
    private readonly List<ulong> _checkpoints = [];
    private Fingerprint _hash;
    private long _sequence;

    /// <param name="lanes">How many nodes there are.</param>
    public Scheduler(ulong seed, int lanes)
    {
        _laneSeeds = new ulong[lanes + 1];
        _laneCounts = new ulong[lanes + 1];
        for (var lane = 0; lane <= lanes; lane++)
            _laneSeeds[lane] = Rng.Draw(seed, "tie", "", (ulong)lane);
    }

    /// <summary>The time of the current event, on the world's clock.</summary>
    public Instant Now { get; private set; } = Instant.Zero;

    /// <summary>How many events have happened.</summary>
    public long Events { get; private set; }

    public int Pending => _heap.Count;

    public Instant Next => _heap.Next;

    /// <summary>The event that happens next; null if there is none.</summary>
    public SimEvent? NextEvent => _heap.First;

    /// <summary>Identifies the run so far.</summary>
    public ulong Hash => _hash.Value;

    /// <summary>The hash after every <see cref="CheckpointEvery"/> events.</summary>
    public IReadOnlyList<ulong> Checkpoints => _checkpoints;

    public void At(Instant at, SimEvent simEvent)
    {
        Invariant.Holds(at >= Now);
        var lane = simEvent.Lane + 1;
        _heap.Add(at, Rng.Mix(_laneSeeds[lane] ^ _laneCounts[lane]++), _sequence++, simEvent);
    }

    public void After(Duration wait, SimEvent simEvent) => At(Now + wait, simEvent);

    /// <summary>Moves to the next event and returns it; null if there is none.</summary>
    public SimEvent? Take()
    {
        if (_heap.Count == 0) return null;
        var next = _heap.Take(out var at);
        Now = at;
        Events++;
        _hash.Add(at);
        _hash.Add(next.Identity);
        if (Events % CheckpointEvery == 0) _checkpoints.Add(_hash.Value);
        return next;
    }

    /// <summary>Moves to this time without an event.</summary>
    public void PassTo(Instant until)
    {
        Invariant.Holds(until <= Next);
        Now = Instant.Later(Now, until);
    }

    /// <summary>Adds something to the hash that is not an event.</summary>
    public void Mix(ulong value) => _hash.Add(value);
}

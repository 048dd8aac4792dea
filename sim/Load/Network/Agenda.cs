using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Network;

/// <summary>The virtual clock of a world, and what the network and the servers will do when.</summary>
internal sealed class Agenda(TextWriter? trace = null)
{
    // A heap does not keep the order of equal keys.
    private readonly PriorityQueue<Action, (long At, long Order)> _events = new();
    private Fingerprint _hash;
    private long _added;

    public Instant Now { get; private set; } = WorldClock.Start;

    public Instant Next => _events.TryPeek(out _, out var key) ? new Instant(key.At) : Instant.Never;

    /// <summary>How many have happened.</summary>
    public long Events { get; private set; }

    /// <summary>Of the times of all events.</summary>
    public ulong Hash => _hash.Value;

    /// <summary>Null unless somebody reads the trace, so that <c>Traced?.Tell</c> costs nothing.</summary>
    public Agenda? Traced => trace is null ? null : this;

    public void Tell(string line) => trace?.WriteLine($"{Now} {line}");

    public void At(Instant at, Action action) =>
        _events.Enqueue(action, (Instant.Later(at, Now).Nanoseconds, _added++));

    public void After(Duration pause, Action action) => At(Now + pause, action);

    /// <summary>Lets all happen that is due by an instant, and sets the clock to it.</summary>
    public void RunUntil(Instant until)
    {
        while (Next <= until)
        {
            Now = Next;
            Events++;
            _hash.Add(Now);
            _events.Dequeue()();
        }

        Now = Instant.Later(Now, until);
    }
}

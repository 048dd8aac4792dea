using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Load.Generator.Loop;
using Hyperscale.Det.Sim.Load.Log;
using Hyperscale.Det.Sim.Load.Network;

namespace Hyperscale.Det.Sim.Load.World;

/// <summary>Stands for the threads of all generators: gives each its turn when it has work.</summary>
internal sealed class LoopThreads(Internet internet, Processor processor)
{
    // Users whose runs send nothing need some turns in a row, but never so many.
    private const int IdleTurnsMax = 2000;

    // Eight loops that wait ten minutes for their iterations need a quarter of this.
    private const int TurnsMax = 2_000_000;

    private readonly Agenda _agenda = internet.Agenda;
    private readonly List<LoopThread> _threads = [];

    // What other threads do with a load must not happen within a turn, which may hold a lock.
    private readonly Queue<Action> _chores = new();

    public long Turns { get; private set; }

    /// <param name="onEnded">Is called between turns.</param>
    public void Start(LoadThreads load, int generator, Action onEnded) =>
        _threads.AddRange(load.Groups.Select(group => new LoopThread(group, generator, onEnded)));

    /// <summary>Acts at an instant, or after the turn that is under way then.</summary>
    public void At(Instant at, Action chore) => _agenda.At(at, () => _chores.Enqueue(chore));

    public void RunUntil(Func<bool> isOver)
    {
        while (!isOver())
        {
            if (_chores.TryDequeue(out var chore))
            {
                chore();
                continue;
            }

            var (first, due) = ((LoopThread?)null, Instant.Never);
            foreach (var thread in _threads)
                if (DueAt(thread) is var at && at < due) (first, due) = (thread, at);
            if (due <= _agenda.Now) Run(first!);
            else if (Instant.Sooner(due, _agenda.Next) is var next && next != Instant.Never)
                _agenda.RunUntil(next);
            else throw new EndlessLoadException("the job waits, and nothing more will happen");
        }
    }

    private Instant DueAt(LoopThread thread)
    {
        var now = _agenda.Now;
        if (thread.Group.IsEmpty) return Instant.Never;
        if (thread.WakesAt is { } known) return known;
        if (thread.Until > now && !((VirtualQueue)thread.Group.Queue).HasEvents) return thread.Until.Value;
        var wakes = internet.Faults.Find(LoadFaultKind.Stall)?.Until ?? now + processor.DrawDelay();
        if (wakes > now)
        {
            _agenda.Traced?.Tell($"a loop of generator {thread.Generator} wakes {wakes - now} late");
            internet.Log.Stalls.Add(new Stall(now, wakes));
        }

        thread.WakesAt = wakes;
        return wakes;
    }

    private void Run(LoopThread thread)
    {
        var progress = internet.Log.Requests.Count + internet.Log.Kernels[thread.Generator].Segments;
        var isIdle = thread.WakesAt == thread.RanUntil && progress == thread.Progress;
        (thread.IdleTurns, thread.Progress) = (isIdle ? thread.IdleTurns + 1 : 0, progress);
        if (thread.IdleTurns > IdleTurnsMax || ++Turns > TurnsMax)
            throw new EndlessLoadException($"a loop of generator {thread.Generator} spins at {_agenda.Now}");
        processor.BeginTurn();
        if (thread.Until is { } until) thread.Group.Wait(until.Nanoseconds);
        var next = thread.Group.Prepare();
        processor.EndTurn();
        (thread.Until, thread.WakesAt, thread.RanUntil) = (new Instant(next ?? 0), null, _agenda.Now);
        if (next is not null) return;
        if (_threads.Exists(one => one.Generator == thread.Generator && !one.Group.IsEmpty)) return;
        _threads.RemoveAll(one => one.Generator == thread.Generator);
        thread.OnEnded();
    }

    private sealed class LoopThread(LoopGroup group, int generator, Action onEnded)
    {
        public LoopGroup Group => group;

        public int Generator => generator;

        public Action OnEnded => onEnded;

        /// <summary>What the loop has asked for; null before the first turn of a load.</summary>
        public Instant? Until { get; set; } = group.IsEmpty ? Instant.Never : null;

        /// <summary>Null while it has no work.</summary>
        public Instant? WakesAt { get; set; }

        public Instant RanUntil { get; set; }

        /// <summary>Turns in a row without a wait, a request or a segment.</summary>
        public int IdleTurns { get; set; }

        public long Progress { get; set; }
    }
}

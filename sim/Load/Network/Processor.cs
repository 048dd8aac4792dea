using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Network;

/// <summary>Runs the turns of all loops, one at a time. Calls take time, in which the network and the servers
/// go on.</summary>
internal sealed class Processor(Agenda agenda, MachinePlan plan, Rng rng, List<Stall> stalls)
{
    // Far more than a turn needs that serves every user of a world.
    private const int StepsPerTurnMax = 200_000;

    // A stall comes before one of so many calls and readings of the clock.
    private const int StepsToStallMax = 16;

    private int _steps;
    private bool _hasCalled;
    private (Duration Length, long StepsLeft, bool NeedsCall)? _coming;

    /// <summary>Null between turns.</summary>
    public Turn? Turn { get; private set; }

    public void BeginTurn()
    {
        (Turn, _steps, _hasCalled) = (new Turn(agenda.Now), 0, false);
        if (_coming is null && rng.Chance(plan.StalledTurnsPerMille, 1000))
            StallSoon(rng.Between(Duration.Zero, plan.StallMax));
    }

    public void EndTurn() => (Turn!.Ended, Turn) = (agenda.Now, null);

    /// <summary>Most turns only read a timer, so most stalls wait for one that uses a socket.</summary>
    public void StallSoon(Duration length) =>
        _coming = (length, rng.Below(StepsToStallMax), NeedsCall: rng.Chance(2, 3));

    /// <summary>How long a loop that has work waits for its turn.</summary>
    public Duration DrawDelay() =>
        rng.Chance(plan.LateWakesPerMille, 1000) ? rng.Between(Duration.Zero, plan.StallMax) : Duration.Zero;

    public Instant ReadClock()
    {
        if (Turn is not null) Step();
        return agenda.Now;
    }

    /// <summary>Takes the time of a system call, which then has its effect.</summary>
    public void Call(bool usesSocket)
    {
        if (Turn is null) return;
        _hasCalled |= usesSocket;
        Step();
        agenda.RunUntil(agenda.Now + plan.Call);
    }

    /// <summary>For the log. A call outside of a loop gets a turn of its own.</summary>
    public Moment Moment() => new(agenda.Now, Turn ?? new Turn(agenda.Now) { Ended = agenda.Now });

    private void Step()
    {
        if (++_steps > StepsPerTurnMax) throw new EndlessLoadException("a turn of a loop does not end");
        if (_coming is not var (length, stepsLeft, needsCall) || (needsCall && !_hasCalled)) return;
        _coming = stepsLeft > 0 ? (length, stepsLeft - 1, needsCall) : null;
        if (stepsLeft > 0) return;
        agenda.Traced?.Tell($"the loop stalls for {length}");
        stalls.Add(new Stall(agenda.Now, agenda.Now + length));
        agenda.RunUntil(agenda.Now + length);
    }
}

/// <summary>A generator spins, or does not come to its end.</summary>
internal sealed class EndlessLoadException(string message) : Exception(message);

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Twins;

/// <summary>What a healthy target does, which a verdict must not take for a fault.</summary>
internal enum Habit : byte
{
    SlowsUnderLoad, StartsCold, HasHeavyTail, MissesCache, HasSlowTail, LogsInSlowly, FailsRarely,
    RedirectsLogins, SaysFarewell,
}

/// <summary>Draws the latencies of a healthy target.</summary>
internal sealed class HealthyLatencies(ulong seed, IReadOnlyList<Habit> habits)
{
    private const int FullLoadRequests = 30;
    private const int SlowTailEvery = 40;

    private static readonly Duration LoadWindow = Duration.FromSeconds(3);
    private static readonly Duration DelayAtFullLoad = Duration.FromMilliseconds(600);
    private static readonly Duration ColdTime = Duration.FromSeconds(3);
    private static readonly Duration LoginTime = Duration.FromMilliseconds(800);
    private static readonly Duration TailMax = Duration.FromSeconds(8);

    private readonly Rng _rng = Rng.Stream(seed, "latencies");
    private readonly Queue<Instant> _recent = new();
    private int _requests;
    private int _logins;

    public Duration Draw(Instant now)
    {
        _recent.Enqueue(now);
        while (now - _recent.Peek() > LoadWindow) _recent.Dequeue();
        return habits.Aggregate(DrawMilliseconds(5, 40), (sum, habit) => sum + DrawDelay(habit, now));
    }

    /// <summary>Draws the time of a rare step that is always slow.</summary>
    public Duration DrawSlow() => DrawMilliseconds(1500, 8000);

    /// <summary>Draws the time of a login. In a slow queue, each one takes longer than the one before.
    /// </summary>
    public Duration DrawLogin(Instant now) =>
        Draw(now) + (habits.Contains(Habit.LogsInSlowly) ? LoginTime * _logins++ : Duration.Zero);

    private Duration DrawDelay(Habit habit, Instant now) => habit switch
    {
        Habit.SlowsUnderLoad =>
            DelayAtFullLoad * Math.Min(_recent.Count, FullLoadRequests) / FullLoadRequests,
        Habit.StartsCold => Duration.Longer(Duration.Zero, WorldClock.Start + ColdTime - now) / 2,
        Habit.HasHeavyTail => DrawTail(),
        Habit.MissesCache => _rng.Chance(1, 10) ? DrawMilliseconds(300, 1200) : Duration.Zero,
        Habit.HasSlowTail => ++_requests % SlowTailEvery == 0 ? DrawMilliseconds(4000, 6000) : Duration.Zero,
        Habit.LogsInSlowly or Habit.FailsRarely or Habit.RedirectsLogins or Habit.SaysFarewell =>
            Duration.Zero,
    };

    // Pareto with an index of 1.6: twice the time is a third as likely. p99.9 is 70 times the median.
    private Duration DrawTail()
    {
        var time = DrawMilliseconds(15, 30);
        while (time < TailMax && _rng.Chance(1, 3)) time *= 2;
        return Duration.Shorter(time, TailMax);
    }

    private Duration DrawMilliseconds(int least, int most) =>
        _rng.Between(Duration.FromMilliseconds(least), Duration.FromMilliseconds(most));
}

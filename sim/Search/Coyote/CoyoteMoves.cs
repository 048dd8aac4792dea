using Hyperscale.Det.Sim.Search.Small;
using Microsoft.Coyote.Actors;
using Microsoft.Coyote.Runtime;

namespace Hyperscale.Det.Sim.Search.Coyote;

/// <summary>Lets Coyote choose the moves of one schedule.</summary>
internal static class CoyoteMoves
{
    /// <summary>The next fault is an actor that waits for its turn. The strategy chooses between it and the
    /// world before each move, so its priorities and delays decide when faults strike.</summary>
    public static void Schedule(SmallRun run, IActorRuntime runtime, int faults)
    {
        var (possible, next) = (new List<Move>(), NextFault());
        while (!run.IsOver)
        {
            if (next is { HasStruck: false }) SchedulingPoint.Interleave();
            if (next is { HasStruck: true })
            {
                MakeOne(isFault: true);
                next = NextFault();
            }

            if (!MakeOne(isFault: false)) return;
        }

        Fault? NextFault()
        {
            if (faults-- <= 0) return null;
            var fault = new Fault();
            runtime.CreateActor(typeof(FaultActor), fault);
            return fault;
        }

        bool MakeOne(bool isFault)
        {
            var total = FindPossible(run, isFault, possible);
            if (total == 0) return false;
            var (number, index) = (possible.Count == 1 ? 0 : runtime.RandomInteger(total), 0);
            while ((number -= possible[index].Weight) >= 0) index++;
            run.Make(possible[index]);
            return true;
        }
    }

    /// <summary>Whether a depth-first search has tried all numbers.</summary>
    /// <remarks>Coyote tries other numbers only while an order of actors is left to try. This gives it one
    /// more order, which it takes after the last number.</remarks>
    public static bool IsExhausted(IActorRuntime runtime)
    {
        var last = new Fault();
        runtime.CreateActor(typeof(FaultActor), last);
        return last.HasStruck;
    }

    /// <summary>For a depth-first search of a cluster: before each move, no fault or any one.</summary>
    public static void Enumerate(SmallRun run, IActorRuntime runtime, int faults)
    {
        var (possible, goOn) = (new List<Move>(), run.World.Moves.Single(move => !move.IsFault));
        while (!run.IsOver)
        {
            var number = faults > 0 && FindPossible(run, isFault: true, possible) > 0
                ? runtime.RandomInteger(possible.Count + 1)
                : 0;
            if (number > 0) faults--;
            run.Make(number > 0 ? possible[number - 1] : goOn);
        }
    }

    // Returns the sum of their weights.
    private static int FindPossible(SmallRun run, bool isFault, List<Move> found)
    {
        found.Clear();
        var total = 0;
        foreach (var move in run.World.Moves)
        {
            if (move.IsFault != isFault || move.Weight == 0 || !move.IsPossible()) continue;
            found.Add(move);
            total += move.Weight;
        }

        return total;
    }

    private sealed class Fault : Event
    {
        public bool HasStruck { get; set; }
    }

    private sealed class FaultActor : Actor
    {
        protected override Task OnInitializeAsync(Event initialEvent)
        {
            ((Fault)initialEvent).HasStruck = true;
            return Task.CompletedTask;
        }
    }
}

using System.Numerics;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Checkers.Histories;

/// <summary>An operation with its result, and when a client waited for it.</summary>
/// <param name="Answered"><see cref="Instant.Never"/> without an answer. Such a call may take effect at any
/// later time, or never.</param>
public sealed record TimedCall<TOperation>(TOperation Operation, Instant Asked, Instant Answered);

/// <summary>The longest order of calls that the search found.</summary>
/// <param name="Stuck">A call that cannot follow the order; null if the history is linearizable.</param>
public sealed record CallOrder<TOperation>(
    IReadOnlyList<TimedCall<TOperation>> Calls, TimedCall<TOperation>? Stuck);

/// <summary>Decides whether each call of a history can have happened at one moment between its question and
/// its answer.</summary>
/// <remarks>The search of Wing and Gong (1993). As in Lowe (2017), it visits each pair of placed calls and
/// state once. The work can double with each different operation that is open at the same time.</remarks>
public static class Linearizability
{
    /// <param name="apply">The state after an operation; null if its result is impossible in this
    /// state.</param>
    public static CallOrder<TOperation> Search<TState, TOperation>(
        IEnumerable<TimedCall<TOperation>> history, TState first, Func<TState, TOperation, TState?> apply)
        where TState : struct, IEquatable<TState>
    {
        var calls = history.OrderBy(call => call.Answered).ToList();
        var seen = new HashSet<(BigInteger, TState)>();
        var best = new Prefix<TState>(BigInteger.Zero, first, -1, null);
        var open = new Stack<Prefix<TState>>([best]);
        while (open.TryPop(out var prefix))
        {
            var due = prefix.Due;
            if (due == calls.Count || calls[due].Answered == Instant.Never)
                return new CallOrder<TOperation>(prefix.Of(calls), null);
            if (due > best.Due) best = prefix;
            // Of equal operations, the one with the first answer can always go first.
            var candidates = Enumerable.Range(due, calls.Count - due)
                .Where(i => calls[i].Asked <= calls[due].Answered && (prefix.Placed >> i).IsEven)
                .DistinctBy(i => calls[i].Operation);
            // Backwards, so that the call with the first answer is tried first.
            foreach (var i in candidates.Reverse())
            {
                var placed = prefix.Placed | (BigInteger.One << i);
                if (apply(prefix.State, calls[i].Operation) is { } state && seen.Add((placed, state)))
                    open.Push(new Prefix<TState>(placed, state, i, prefix));
            }
        }

        return new CallOrder<TOperation>(best.Of(calls), calls[best.Due]);
    }

    /// <param name="Placed">One bit for each call in this order.</param>
    private sealed record Prefix<TState>(BigInteger Placed, TState State, int Last, Prefix<TState>? Before)
    {
        /// <summary>The call with the first answer that is not placed yet.</summary>
        public int Due => (int)BigInteger.TrailingZeroCount(Placed + 1);

        public List<T> Of<T>(List<T> calls)
        {
            var order = new List<T>();
            for (var at = this; at.Before is not null; at = at.Before) order.Add(calls[at.Last]);
            order.Reverse();
            return order;
        }
    }
}

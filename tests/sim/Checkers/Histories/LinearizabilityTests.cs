using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers.Histories;

using Call = Hyperscale.Det.Sim.Checkers.Histories.TimedCall<(int? Read, int? Written)>;

namespace Hyperscale.Det.Tests.Sim.Checkers.Histories;

/// <summary>Histories of a register that starts at 0. A call reads it, writes it, or does both.</summary>
public sealed class LinearizabilityTests
{
    [Fact]
    public void A_read_during_a_write_may_see_the_old_value_and_a_later_one_the_new() =>
        Assert.Null(Stuck(Write(1, 0, 9), Read(0, 1, 2), Read(1, 3, 4)));

    [Fact]
    public void The_old_value_does_not_return_after_a_read_of_the_new() =>
        Assert.Equal(Read(0, 3, 4), Stuck(Write(1, 0, 9), Read(1, 1, 2), Read(0, 3, 4)));

    [Fact]
    public void A_call_without_an_answer_takes_effect_late_or_never_but_not_early()
    {
        Assert.Null(Stuck(Write(1, 2, null), Read(0, 3, 4), Read(1, 8, 9)));
        Assert.Null(Stuck(Of(read: 7, written: 1, 2, null), Read(0, 3, 4)));
        Assert.NotNull(Stuck(Write(1, 2, null), Read(1, 0, 1)));
    }

    [Fact]
    public void A_long_history_is_judged_without_trying_every_order()
    {
        // 200 rounds of five writes at the same time have 120^200 orders.
        var writes = Enumerable.Range(0, 1000).Select(i => Write(i % 5, i / 5, i / 5));

        Assert.Equal(Read(5, 300, 301), Stuck([.. writes, Read(5, 300, 301)]));
    }

    [Fact]
    public void Many_equal_calls_at_once_are_judged_without_trying_every_subset() => Assert.Equal(
        Read(1, 0, 200), Stuck([.. Enumerable.Range(0, 100).Select(i => Read(0, 0, i)), Read(1, 0, 200)]));

    [Fact]
    public void The_search_agrees_with_brute_force_and_its_order_is_legal()
    {
        var value = Gen.Int[-2, 2].Select(n => n < 0 ? (int?)null : n);
        var calls = Gen.Select(
            value, value, Gen.Int[0, 6], Gen.Int[-1, 4],
            (read, written, asked, length) => Of(read, written, asked, length < 0 ? null : asked + length));
        var verdicts = new int[2];

        calls.Array[0, 6].Sample(
            history =>
            {
                var found = Linearizability.Search(history, 0, Apply);
                var isPossible = OrdersOf(history).Any(order => IsLegal(order, history));
                Assert.Equal(isPossible, found.Stuck is null);
                Assert.Equal(isPossible, IsLegal([.. found.Calls], history));
                Interlocked.Increment(ref verdicts[isPossible ? 1 : 0]);
            },
            iter: 2000);

        Assert.All(verdicts, count => Assert.True(count > 200));
    }

    /// <summary>Every order of every subset.</summary>
    private static IEnumerable<Call[]> OrdersOf(Call[] calls)
    {
        yield return [];
        for (var i = 0; i < calls.Length; i++)
        {
            foreach (var rest in OrdersOf([.. calls[..i], .. calls[(i + 1)..]]))
                yield return [calls[i], .. rest];
        }
    }

    private static bool IsLegal(Call[] order, Call[] history) =>
        order.Count(IsAnswered) == history.Count(IsAnswered)
        && !order.Where((call, i) => order.Skip(i).Any(later => later.Answered < call.Asked)).Any()
        && order.Aggregate((int?)0, (at, call) => at is { } v ? Apply(v, call.Operation) : null) is not null;

    private static bool IsAnswered(Call call) => call.Answered != Instant.Never;

    private static int? Apply(int value, (int? Read, int? Written) operation) =>
        (operation.Read ?? value) == value ? operation.Written ?? value : null;

    private static Call? Stuck(params Call[] history) => Linearizability.Search(history, 0, Apply).Stuck;

    private static Call Read(int value, int asked, int answered) => Of(value, null, asked, answered);

    private static Call Write(int value, int asked, int? answered) => Of(null, value, asked, answered);

    private static Call Of(int? read, int? written, int asked, int? answered) =>
        new((read, written), new Instant(asked), answered is { } at ? new Instant(at) : Instant.Never);
}

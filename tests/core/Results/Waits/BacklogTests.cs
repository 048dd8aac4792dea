using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Tests.Core.Results.Waits;

public sealed class BacklogTests
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    // 100 iterations a second. The fastest take 100 ms, so 10 are open without a queue.
    [Theory]
    [InlineData(10, 10, 0, 0)]
    [InlineData(110, 210, 0, 200)]
    [InlineData(60, 110, 0, 0)]
    [InlineData(60, 111, 0, 101)]
    [InlineData(60, 160, 0, 150)]
    [InlineData(60, 161, 0, 0)]
    [InlineData(10, 210, 0, 0)]
    [InlineData(10, 211, 0, 201)]
    [InlineData(110, 200, 898, 180)]
    [InlineData(110, 200, 899, 0)]
    public void Iterations_have_piled_up_if_they_grew_by_more_than_a_pause_or_chance_explains(
        long atMiddle, long atEnd, long overtaken, long piledUp) => Assert.Equal(
        piledUp, new Backlog(default, Second * 10, 1000, atMiddle, atEnd, overtaken, Second / 10).PiledUp);

    [Theory]
    [InlineData(5000, 290)]
    [InlineData(5001, 0)]
    public void Iterations_that_outlast_half_of_the_load_show_no_growth(int fastestMs, long piledUp) =>
        Assert.Equal(
            piledUp,
            new Backlog(
                default, Second * 10, 1000, 110, 400, 0, Duration.FromMilliseconds(fastestMs)).PiledUp);

    [Fact]
    public void The_recorder_counts_what_a_look_at_the_end_of_each_half_would_see() =>
        Gen.Select(Gen.Int[0, 13], Gen.Int[0, 12], Gen.Bool).Array[0, 12].Sample(drawn =>
        {
            var runs = drawn.Select(one => new Run(one.Item1, one.Item1 + one.Item2, one.Item3)).ToList();
            var recorder = new BacklogRecorder([new LoadSpan(Second * 2, Second * 10)], Second * 13);
            foreach (var run in runs.OrderBy(run => run.Ended))
            {
                if (run.IsOneWait) recorder.RecordWait(Second * run.Began, Second * run.Ended);
                recorder.RecordIteration(Second * run.Began, Second * run.Ended, isCompleted: run.IsOneWait);
            }

            var (first, second) = (Look(runs, 2, 6), Look(runs, 6, 10));
            var fastest = runs.Where(run => run.IsOneWait).Min(run => (int?)(run.Ended - run.Began));
            var expected = new Backlog(
                Second * 3, Second * 8, runs.Count(run => run.Began is >= 2 and < 10),
                first.Open + first.Stuck, second.Open + second.Stuck,
                Math.Max(0, first.Overtaken + second.Overtaken - (2 * second.Stuck)), Second * fastest);
            Assert.Equal([expected], recorder.ToStats(Second * 10));
            Assert.Empty(recorder.ToStats(Second * 9));
        },
        iter: 300);

    [Fact]
    public void Iterations_without_a_start_are_shared_so_that_both_halves_began_equally_many()
    {
        var recorder = new BacklogRecorder([new LoadSpan(default, Second * 10)], Second * 10);
        foreach (var at in Enumerable.Repeat(1, 10).Concat(Enumerable.Repeat(6, 4)))
            recorder.RecordIteration(Second * at, Second * at, isCompleted: false);

        recorder.RecordUndated(10);

        Assert.Equal([new Backlog(default, Second * 10, 24, 2, 8, 4, null)], recorder.ToStats(Second * 10));
    }

    [Fact]
    public void The_times_of_all_workers_that_end_together_are_added_up()
    {
        Backlog[] one = [new(default, Second * 8, 1, 2, 3, 4, Second), new(Second, Second, 1, 1, 1, 1, null)];
        Backlog[] late = [new(default, Second * 5, 10, 20, 30, 40, Second * 2)];

        static AttemptStats With(Backlog[] all) =>
            AttemptStats.None with { Iterations = new() { Backlogs = all } };

        var sum = AttemptStats.Sum([With(late), With(one)]);

        Assert.Equal([new(default, Second * 8, 11, 22, 33, 44, Second), one[1]], sum.Iterations!.Backlogs);
    }

    private static (int Open, int Stuck, int Overtaken) Look(List<Run> runs, int from, int to)
    {
        var open = runs.FindAll(run => run.Began >= from && run.Began < to && run.Ended >= to);
        return (
            open.Count,
            runs.Count(run => run.IsOneWait && run.Began < from && run.Ended >= to),
            open.Count(run => runs.Exists(other => other.Began > run.Began && other.Ended < to)));
    }

    private sealed record Run(int Began, int Ended, bool IsOneWait);
}

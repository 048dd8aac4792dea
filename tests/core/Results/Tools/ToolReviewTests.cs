using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Tools;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Tests.Core.Results.Tools;

public sealed class ToolReviewTests
{
    private static readonly Duration Second = Duration.FromSeconds(1);

    private readonly ToolFacts _facts = new(new ToolPlan("tool", Second * 10) { Users = 1 });

    [Fact]
    public void Iterations_are_counted_by_scenario()
    {
        _facts.Script.AddRuns(1000, "browse");
        _facts.Script.AddRuns(4, "buy");
        _facts.Script.Add("error", 3, "buy");

        Assert.Equal([new("browse", 1000, 0), new("buy", 4, 3)], Stats().Iterations!.Scenarios);
    }

    [Theory]
    [InlineData("export", 9, 6000, false)]
    [InlineData("export", 0, 0, false)]
    [InlineData(ScriptUsers.Start, 0, 7000, false)]
    [InlineData("endless", 0, 0, true)]
    public void A_silent_task_has_waited_beyond_the_longest_one(
        string task, int silentSeconds, long stalled, bool isNoted)
    {
        _facts.Users.SeeIteration("export", At(1), Second);
        _facts.Users.SeeOpenIteration(task, At(10), Second * 9, Second * silentSeconds);

        Assert.Equal(stalled, Stalled(), tolerance: 40.0);
        Assert.Equal(isNoted, Stats().Notes.Any(note => note.Text.Contains("not proven")));
    }

    [Theory]
    [InlineData(1, 5500)]
    [InlineData(35, 0)]
    public void An_interrupted_iteration_has_stalled_unless_it_still_got_responses(int last, long stalled)
    {
        _facts.Users.SeeIteration("shop", At(1), Second);
        _facts.Users.SeeRequest("a", At(last), Second, isError: false);
        _facts.Users.SeeAlive(At(40), 1);
        _facts.Users.SeeInterrupted(1);

        Assert.Equal(stalled, Stalled(), tolerance: 40.0);
    }

    [Fact]
    public void Iterations_of_a_constant_rate_pile_up_in_a_queue()
    {
        _facts.Users.HasRate = true;
        _facts.Users.SeeConstantRate(Second * 10);
        for (var tenth = 0; tenth < 100; tenth++)
        {
            var length = Duration.FromMilliseconds(100 * tenth);
            _facts.Users.SeeIteration("export", At(0) + (length * 2), length);
            _facts.Script.AddRuns(1);
        }
        _facts.Users.SeeAlive(At(20), 1);

        Assert.Equal(50, Assert.Single(Stats().Iterations!.Backlogs).PiledUp);
    }

    [Fact]
    public void Requests_of_setup_and_teardown_are_no_load()
    {
        _facts.RequestsApart = 2;

        var review = new ToolReview(_facts, AttemptStats.None with { Requests = 2 }, Second * 10);

        Assert.Equal("tool made requests only in setup or teardown; see its output", review.Fault);
    }

    private static WallTime At(int second) => new(1_800_000_000_000 + (second * 1000));

    private AttemptStats Stats() => new ToolReview(_facts, AttemptStats.None, Second * 10).AtEnd(true);

    private long Stalled() => Stats().Waits.Sum(waits => waits.SumBeyond(WaitStats.StallMin));
}

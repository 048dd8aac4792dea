using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Tools;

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
    [InlineData("export", 8000, false)]
    [InlineData(ScriptUsers.Start, 9000, false)]
    [InlineData("endless", 0, true)]
    public void A_task_that_is_much_older_than_usual_at_the_end_is_lost_time(
        string task, long lost, bool isNoted)
    {
        _facts.Users.SeeIteration("export", At(1), Second);
        _facts.Users.SeeCutOff(At(10), request: null, (task, Second * 9));

        Assert.Equal(lost, Stats().Unsent!.Stalled);
        Assert.Equal(isNoted, Stats().Notes.Any(note => note.Text.Contains("not proven")));
    }

    [Fact]
    public void A_rare_long_path_of_a_script_is_not_overdue()
    {
        _facts.Users.SeeIteration("shop", At(1), Second, count: 100);
        _facts.Users.SeeIteration("shop", At(6), Second * 5);
        _facts.Users.SeeIteration("shop", At(11), Second * 5);

        Assert.Equal(0, Stats().Unsent!.Stalled);
    }

    [Fact]
    public void Iterations_of_a_rate_are_overdue_if_their_queue_grows()
    {
        _facts.Users.HasRate = true;
        for (var tenth = 0; tenth < 100; tenth++)
        {
            var length = Duration.FromMilliseconds(100 * (tenth + 1));
            _facts.Users.SeeIteration("export", At(0) + (length * 2), length);
            _facts.Script.AddRuns(1);
        }

        // Half of them end too late. The youngest of these were not yet late at the end.
        Assert.InRange(Stats().Iterations!.Overdue, 35, 50);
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
}

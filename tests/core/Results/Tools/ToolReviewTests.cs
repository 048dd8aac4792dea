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

    [Theory]
    [InlineData(1, null, false, false)]
    [InlineData(0, null, false, true)]
    [InlineData(0, null, true, false)]
    [InlineData(0, 1L, true, true)]
    public void A_tool_must_make_requests_unless_its_script_has_less_to_do_than_there_are_workers(
        long requests, long? users, bool isPart, bool fails)
    {
        var facts = new ToolFacts(_facts.Plan with { Users = users, IsPart = isPart });

        var fault = new ToolReview(facts, AttemptStats.None with { Requests = requests }, Second).Fault;

        Assert.Equal(fails ? "tool made no requests, or none of them ended; see its output" : null, fault);
    }

    [Theory]
    [InlineData("value", true)]
    [InlineData("passed failed", true)]
    [InlineData("failed passed", true)]
    [InlineData("value cut", true)]
    [InlineData("", false)]
    [InlineData("value failed failed", false)]
    [InlineData("value cut cut", false)]
    [InlineData("value cut error", false)]
    [InlineData("value invalid", false)]
    [InlineData("value hidden", false)]
    public void A_script_without_requests_has_worked_if_most_runs_ended_with_results_of_their_own(
        string seen, bool hasWorked)
    {
        var words = seen.Split(' ');
        var facts = new ToolFacts(_facts.Plan with { HidesErrors = words.Contains("hidden") })
        {
            HasInvalidRequests = words.Contains("invalid"),
        };
        facts.Script.AddRuns(2);
        facts.Script.AddCut(words.Count(word => word == "cut"));
        if (words.Contains("error")) facts.Script.Add("error", 1);
        if (words.Contains("value")) facts.Script.SeeOwnValue();
        foreach (var word in words.Where(word => word is "passed" or "failed"))
            facts.Script.SeeCheck(word == "passed");

        var review = new ToolReview(facts, AttemptStats.None, Second);

        Assert.Equal((hasWorked, hasWorked), (review.Fault is null, review.AtEnd(true).WorksWithoutRequests));
        Assert.Equal(words.Contains("hidden"), review.SoFar().Iterations is null);
        var withRequests = new ToolReview(facts, AttemptStats.None with { Requests = 1 }, Second);
        Assert.False(withRequests.AtEnd(true).WorksWithoutRequests);
    }

    [Theory]
    [InlineData(3, 2, true)]
    [InlineData(2, 0, false)]
    [InlineData(3, 3, false)]
    public void A_script_fails_if_every_run_threw_and_fewer_were_cut_off(long errors, long cut, bool fails)
    {
        _facts.Script.AddRuns(3);
        _facts.Script.Add("first", 1);
        _facts.Script.Add("second", errors - 1);
        _facts.Script.AddCut(cut);

        Assert.Equal(
            fails ? "every iteration of the script ended with an error, such as first" : null,
            new ToolReview(_facts, AttemptStats.None with { Requests = 1 }, Second).Fault);
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(4, 4)]
    public void Failed_iterations_are_those_that_threw_or_that_the_tool_names(long named, long failed)
    {
        Assert.Null(Stats().Iterations);
        _facts.Script.AddRuns(10);
        _facts.Script.Add("error", 3);
        _facts.Script.Failed = named;

        var all = Stats().Iterations!;

        Assert.Equal((10 - failed, failed, 0), (all.Completed, all.Failed, all.Scenarios.Count));
    }

    [Fact]
    public void Further_scenarios_count_only_in_the_sums()
    {
        for (var i = 0; i <= ScenarioCount.CountMax; i++) _facts.Script.AddRuns(1, $"{i}");
        _facts.Script.Add("error", 1, "0");
        _facts.Script.Add("error", 2, "0");

        var all = Stats().Iterations!;

        Assert.Equal((ScenarioCount.CountMax + 1, ScenarioCount.CountMax), (all.Begun, all.Scenarios.Count));
        Assert.Equal(new("0", 3, 3), all.Scenarios[0]);
    }

    [Fact]
    public void A_negative_count_from_a_tool_takes_no_errors_back()
    {
        _facts.Script.AddRuns(10);
        _facts.Script.Add("error", 3);
        _facts.Script.Add("error", -2);

        Assert.Equal(3, Stats().Iterations!.Failed);
    }

    private static WallTime At(int second) => new(1_800_000_000_000 + (second * 1000));

    private AttemptStats Stats() => new ToolReview(_facts, AttemptStats.None, Second * 10).AtEnd(true);

    private long Stalled() => Stats().Waits.Sum(waits => waits.SumBeyond(WaitStats.StallMin));
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Results.Tools;
using Hyperscale.Det.Results.Waits;

namespace Hyperscale.Det.Tests.Core.Results.Tools;

/// <summary>How much of its planned load a tool has made.</summary>
public sealed class ToolLoadTests
{
    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly ToolPlan Users = new("tool", Second * 10) { Users = 10 };
    private static readonly ToolPlan Rate = new("tool", Second * 10) { Rate = 100, Connections = 5 };
    private static readonly AttemptStats Some = AttemptStats.None with { Requests = 1 };

    // The samples of the first two seconds and of the last one do not count.
    [Theory]
    [InlineData(0, 10, 100_000, 0)]
    [InlineData(0, 5, 100_000, 50_000)]
    [InlineData(0, 12, 120_000, 0)]
    [InlineData(5, 4, 75_000, 35_000)]
    public void Users_are_missing_if_fewer_are_alive_than_the_job_has_at_that_time(
        int ramp, int alive, long userTime, long missing)
    {
        var facts = Sampled(Users with { Ramp = Second * ramp }, seconds: 10, alive);

        Assert.Equal(new UnsentLoad(userTime, missing), End(facts).Unsent);
    }

    [Theory]
    [InlineData(8L, 74_000, 18_500)]
    [InlineData(null, 60_000, 0)]
    public void A_script_with_its_own_shape_misses_only_the_users_that_it_announced(
        long? announced, long userTime, long missing)
    {
        var facts = Sampled(Users, seconds: 12, alive: 6, announced, hasOwnShape: true);

        Assert.Equal(new UnsentLoad(userTime, missing), End(facts).Unsent);
    }

    [Fact]
    public void A_sample_before_the_load_or_out_of_order_changes_nothing()
    {
        var facts = new ToolFacts(Users with { Users = null });
        facts.Users.SeeAlive(At(0), 99);
        Assert.Null(End(facts).Unsent);

        facts.Users.SeeLoad(At(0));
        foreach (var (second, alive)
            in ((int, int)[])[(5, 1), (3, 99), (6, 1)]) facts.Users.SeeAlive(At(second), alive);

        Assert.Equal(new UnsentLoad(6000), End(facts).Unsent);
    }

    [Theory]
    [InlineData(6, true, 40_000)]
    [InlineData(8.4, true, 15_999)]
    [InlineData(8.5, true, 0)]
    [InlineData(6, false, 0)]
    public void A_tool_that_ends_early_by_itself_lacks_the_rest(double seconds, bool isWhole, long afterEnd)
    {
        var stats = new ToolReview(new(Users) { SecondsMax = seconds }, Some, Second * 10).AtEnd(isWhole);

        Assert.Equal(afterEnd, stats.Unsent!.AfterEnd, tolerance: 10.0);
        Assert.Equal(afterEnd > 0, HasNote(stats, "tool ended the load before the duration of 10s"));
    }

    [Fact]
    public void A_tool_that_tells_no_times_has_run_as_long_as_its_process() => Assert.Equal(
        new UnsentLoad(10_000, AfterEnd: 6000), new ToolReview(new(Rate), Some, Second * 4).AtEnd(
            true).Unsent);

    [Fact]
    public void Arguments_that_override_the_load_are_named_and_nothing_is_missing()
    {
        var facts = new ToolFacts(Users with { Overrides = ["--vus"] }) { SecondsMax = 1 };

        var stats = new ToolReview(facts, Some, Second * 12).AtEnd(true);

        Assert.Equal((null, Second * 12), (stats.Unsent, stats.Ran));
        Assert.True(HasNote(stats, "the argument --vus of tool overrides"));
    }

    [Theory]
    [InlineData(10, 4, 4, 4)]
    [InlineData(10, 11.5, 13, 10)]
    [InlineData(10, 12, 13, 12)]
    [InlineData(100, 110, 113, 100)]
    [InlineData(100, 111, 113, 111)]
    public void The_load_has_run_for_its_duration_unless_its_requests_show_clearly_more(
        int planned, double seen, int elapsed, int ran)
    {
        var facts = new ToolFacts(Users with { Duration = Second * planned });
        foreach (var time in (double[])[501, 500 + seen, 500, 502]) facts.SeeTime(time);

        var stats = new ToolReview(facts, Some, Second * elapsed).AtEnd(true);

        Assert.Equal((Second * ran, ran > planned), (stats.Ran, HasNote(stats, "the load took longer")));
    }

    [Theory]
    [InlineData(true, 975, 0)]
    [InlineData(true, 974, 26)]
    [InlineData(false, 974, 0)]
    public void Requests_that_a_tool_skips_without_a_word_are_dropped(bool skips, long requests, long dropped)
    {
        var facts = new ToolFacts(Rate with { SkipsLateRequests = skips }) { SecondsMax = 6 };

        var stats = new ToolReview(facts, Some with { Requests = requests, Dropped = 3 }, Second).AtEnd(true);

        Assert.Equal((3 + dropped, skips ? 0 : 4000), (stats.Dropped, stats.Unsent!.AfterEnd));
        Assert.Equal(dropped == 0 ? [] : [new ErrorCount(ToolReview.NoFreeUser, dropped)], stats.ErrorKinds);
    }

    [Fact]
    public void Long_requests_and_iterations_and_open_requests_are_waits()
    {
        var facts = new ToolFacts(Users);
        facts.Users.SeeRequest("a", At(5), Second * 5, isError: false);
        facts.Users.SeeIteration("task", At(7), Second * 7, count: 2);
        facts.Users.SeeOpenRequest("b", At(12), Second * 8);

        Assert.Equal(
            [("", 10, 0), ("a", 3, 0), ("b", 4, 1)],
            End(facts).Waits.Select(one => (one.Step, SecondsOf(one), one.Open.Count)));
    }

    [Theory]
    [InlineData(false, false, 3)]
    [InlineData(true, false, 0)]
    [InlineData(false, true, 0)]
    public void The_long_latencies_of_users_stand_for_waits_if_the_tool_tells_no_times(
        bool hasRate, bool tellsTimes, long seconds)
    {
        var facts = new ToolFacts(hasRate ? Rate : Users);
        if (tellsTimes) facts.Users.SeeLoad(At(0));
        var measured = Some with { Succeeded = LatencyHistogram.From([(5_000_000, 1), (2_000_000, 500)]) };

        Assert.Equal(seconds, new ToolReview(facts, measured, Second).SoFar().Waits.Sum(SecondsOf));
    }

    [Theory]
    [InlineData(1, 3, 0)]
    [InlineData(1, 4, 3)]
    [InlineData(5, 10, 0)]
    [InlineData(5, 11, 3)]
    public void Interrupted_iterations_of_a_rate_are_unfinished_after_a_long_silence(
        int longest, int end, long unfinished)
    {
        var facts = new ToolFacts(Rate);
        facts.Users.SeeRequest("a", At(longest), Second * longest, isError: false);
        facts.Users.SeeIteration("task", At(longest), Second * longest);
        facts.Users.SeeRequest("a", At(end), Second, isError: true);
        facts.Users.SeeAlive(At(end), 3);
        facts.Script.AddCut(3);

        facts.Users.SeeInterrupted(3);

        Assert.Equal(
            (unfinished, 3 - unfinished), (End(facts).Iterations!.Unfinished, End(facts).Iterations!.CutOff));
    }

    [Theory]
    [InlineData(1, true, true)]
    [InlineData(0, true, false)]
    [InlineData(1, false, false)]
    public void A_script_whose_iterations_never_end_is_not_proven(
        long interrupted, bool isWhole, bool isNoted)
    {
        var facts = Sampled(Users, seconds: 10, alive: 10);

        facts.Users.SeeInterrupted(interrupted);

        Assert.Equal(isNoted, HasNote(new ToolReview(facts, Some, Second * 10).AtEnd(isWhole), "not proven"));
    }

    // Two users were alive for 40 s, and one iteration ended. The load lasts 10 s.
    [Theory]
    [InlineData(1, 12, 2)]
    [InlineData(9, 0, 0)]
    public void Interrupted_users_share_the_time_that_no_iteration_had(
        int longest, long stalled, long unfinished)
    {
        var facts = new ToolFacts(Users);
        facts.Users.SeeIteration("task", At(longest), Second * longest);
        facts.Users.SeeAlive(At(40), 2);
        facts.Script.AddCut(2);

        facts.Users.SeeInterrupted(2);

        var stats = End(facts);
        Assert.Equal(
            (stalled, unfinished),
            (stats.Waits.Where(one => one.Phase is null).Sum(SecondsOf), stats.Iterations!.Unfinished));
    }

    [Fact]
    public void A_request_of_a_rate_that_outlasts_half_of_the_load_is_stuck()
    {
        var facts = new ToolFacts(Rate);
        facts.Users.SeeConstantRate(Second * 10);
        facts.Users.SeeLoad(At(0));
        facts.Script.AddRuns(1);

        facts.Users.SeeRequest("a", At(11), Second * 9, isError: true);
        facts.Users.SeeAlive(At(11), 1);

        Assert.Equal(1, Assert.Single(End(facts).Iterations!.Backlogs).AtEnd);
    }

    [Fact]
    public void A_negative_count_of_a_tool_takes_no_failure_away()
    {
        var facts = new ToolFacts(Users);
        facts.Script.AddRuns(9, "buy");
        facts.Script.Add("an error", 3, "buy");

        facts.Script.Add("an error", -2, "buy");

        Assert.Equal(3, End(facts).Iterations!.Scenarios.Single().Failed);
    }

    private static ToolFacts Sampled(
        ToolPlan plan, int seconds, long alive, long? announced = null, bool hasOwnShape = false)
    {
        var facts = new ToolFacts(plan) { Users = { HasOwnShape = hasOwnShape } };
        facts.Users.SeeLoad(At(0));
        for (var second = 1; second <= seconds; second++) facts.Users.SeeAlive(At(second), alive, announced);
        return facts;
    }

    private static WallTime At(int second) => new(1_800_000_000_000 + (second * 1000));

    private static AttemptStats End(ToolFacts facts) => new ToolReview(facts, Some, Second * 10).AtEnd(true);

    private static long SecondsOf(WaitStats waits) => (waits.SumBeyond(WaitStats.StallMin) + 500) / 1000;

    private static bool HasNote(AttemptStats stats, string text) =>
        stats.Notes.Any(note => note.Text.Contains(text, StringComparison.Ordinal));
}

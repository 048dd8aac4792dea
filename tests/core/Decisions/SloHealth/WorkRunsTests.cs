using Hyperscale.Det.Decisions.SloHealth;
using static Hyperscale.Det.Tests.Core.Decisions.SloHealth.SloBench;

namespace Hyperscale.Det.Tests.Core.Decisions.SloHealth;

/// <summary>What jobs at different times say about their datacenters.</summary>
public sealed class WorkRunsTests
{
    private static readonly RequestLatency Green = Met(10);
    private static readonly RequestLatency Red = Met(0, failed: 100);

    private readonly SloBench _gate = new();

    [Fact]
    public void A_red_build_and_a_green_one_blame_nobody_and_steer_only_their_own_work()
    {
        _gate.Run("east", 10, Red);
        _gate.Run("west", 100, Green);

        Assert.Empty(_gate.Told);
        Assert.Equal([HintKind.Bad, HintKind.Better, HintKind.Untried], ListHints(1809));
        Assert.Equal(HintKind.None, _gate.HintOf("east", 100, work: 2));
        Assert.All(ListHints(1810), hint => Assert.Equal(HintKind.None, hint));
    }

    [Fact]
    public void A_work_that_is_bad_in_two_datacenters_gives_no_hint()
    {
        _gate.Run("east", 10, Red);
        _gate.Run("west", 100, Red);

        Assert.All(ListHints(101), hint => Assert.Equal(HintKind.None, hint));
    }

    [Fact]
    public void A_red_build_that_is_over_does_not_excuse_a_later_failure_elsewhere()
    {
        _gate.Run("south", 10, Red);
        _gate.Run("east", 100, Met(10));
        _gate.Run("west", 200, Red);

        Assert.Equal([HintKind.Better, HintKind.Bad, HintKind.Bad], ListHints(201));
    }

    [Fact]
    public void A_work_that_is_always_slow_is_not_sent_again_to_where_it_has_failed()
    {
        _gate.Run("east", 10, Met(900));
        _gate.Run("west", 100, Met(0, failed: 1, samples: 1));
        Assert.Equal([HintKind.Better, HintKind.Bad, HintKind.Untried], ListHints(101));

        _gate.Run("east", 3000, Met(900));
        Assert.Equal([HintKind.Bad, HintKind.None, HintKind.Untried], ListHints(3001));
    }

    [Theory]
    [InlineData(3619, TargetStanding.Failing)]
    [InlineData(3620, TargetStanding.Unblamed)]
    public void Bad_here_then_good_elsewhere_and_bad_here_again_within_an_hour_is_evidence(
        int again, TargetStanding standing)
    {
        _gate.Run("east", 10, Red);
        _gate.Run("west", 100, Green);
        _gate.Run("east", again, Red);

        Assert.Equal(standing, _gate.StandingOf("east", again));
    }

    [Theory]
    [InlineData(80, TargetStanding.Failing)]
    [InlineData(98, TargetStanding.Unblamed)]
    public void A_target_that_recovers_under_many_runs_at_once_blames_nobody(int earlier, TargetStanding east)
    {
        _gate.Run("west", earlier, Red);
        _gate.Run("east", 100, Red);
        _gate.Run("west", 101, Green);

        Assert.Equal(east, _gate.StandingOf("east", 101));
    }

    [Fact]
    public void A_good_run_before_two_bad_ones_is_no_evidence()
    {
        _gate.Run("west", 10, Green);
        _gate.Run("east", 100, Red);
        _gate.Run("east", 200, Red);

        Assert.Empty(_gate.Told);
    }

    [Theory]
    [InlineData("east", 0, false)]
    [InlineData("south", 100, false)]
    [InlineData("east", 100, true)]
    [InlineData("south", 0, true)]
    public void Another_job_that_contradicts_them_makes_them_two_red_builds(
        string where, int failed, bool blames)
    {
        _gate.Run("east", 10, Red);
        _gate.Run("west", 100, Green);
        _gate.Run(where, 150, Met(10, failed, work: 2));
        _gate.Run("east", 200, Red);

        Assert.Equal(blames, _gate.Told.Count > 0);
    }

    [Fact]
    public void A_script_that_did_well_with_far_less_load_is_no_witness()
    {
        var heavy = Met(900, samples: 201) with { Script = "script a.js" };
        _gate.Run("east", 10, heavy);
        _gate.Run("west", 100, Green);
        _gate.Run("east", 200, heavy);

        Assert.Empty(_gate.Told);
    }

    [Fact]
    public void A_run_counts_once_and_reaches_a_gate_that_starts()
    {
        _gate.Run("east", 10, Red);
        var (started, run) = (new SloBench(), Assert.Single(_gate.Slo.ShareRuns(At(1000))));

        Assert.Equal(SloVerdict.Duplicate, _gate.Step(new SloInput.Ended(run), 1001));
        started.Step(new SloInput.Ended(run), 0);
        Assert.Equal(
            (HintKind.Bad, HintKind.None), (started.HintOf("east", 809), started.HintOf("east", 810)));
    }

    private HintKind[] ListHints(int at) =>
        [_gate.HintOf("east", at), _gate.HintOf("west", at), _gate.HintOf("south", at)];
}

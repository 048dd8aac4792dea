using System.Xml.Linq;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Sim.Studies.Routing;

namespace Hyperscale.Det.Tests.Sim.Studies.Routing;

public sealed class RoutingStudyTests
{
    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    [Fact]
    public void One_seed_gives_one_result()
    {
        Assert.Equivalent(Measure(7), Measure(7), strict: true);
        Assert.NotEqual(Measure(7).OverheadMeanMs, Measure(8).OverheadMeanMs);

        static StudyMeasures Measure(ulong seed) =>
            new StudyRun(Few(seed), RoutingScenario.Jittery, RoutingPolicy.Random).Measure();
    }

    [Fact]
    public void Each_gate_leads_a_ledger_group_and_so_routes_its_own_jobs()
    {
        var cluster = StudyModel.Cluster;
        var leaders = Enumerable.Range(0, cluster.LedgerGroups).Select(n => cluster.ReplicasOfGroup(n)[0]);

        Assert.Empty(cluster.Gates.Except(leaders));
    }

    [Fact]
    public void Where_nothing_happens_jobs_run_near_and_start_at_once()
    {
        var run = new StudyRun(new(1, 500), RoutingScenario.Steady);
        var (ours, random) = (run.Measure(), (run with { Policy = RoutingPolicy.Random }).Measure());

        var goals = RoutingGoals.Of(ours, random).Where(goal => !goal.Name.StartsWith("load"));
        Assert.All(goals, goal => Assert.True(goal.IsMet, $"{goal}"));
        Assert.True(ours.OverheadP95Ms < Math.Min(1000, random.OverheadP95Ms), $"{ours.OverheadP95Ms}");
        Assert.True(ours.MoveRate < random.MoveRate / 4);
        Assert.Equal((0, 0), (ours.Lost, ours.Stuck));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2, Explicit = true)]
    [InlineData(3, Explicit = true)]
    public void A_dead_datacenter_is_avoided_in_less_than_ten_seconds(ulong seed)
    {
        var ours = new StudyRun(new(seed, 300), RoutingScenario.Failing).Measure();

        Assert.True(ours.Failover < Duration.FromSeconds(10), $"{ours.Failover}");
        Assert.True(ours.AffectedShares[0] > 0.1);
        Assert.True(ours.Lost > 0);
    }

    [Fact(Explicit = true)]
    public void A_slow_datacenter_loses_jobs_and_gets_them_again_when_it_is_well()
    {
        var options = new StudyOptions(1, 1000, LoadPercent: 10);
        var shares = new StudyRun(options, RoutingScenario.Heal).Measure().AffectedShares;

        Assert.True(shares[1] < shares[0] * 0.75, string.Join(' ', shares));
        Assert.True(shares[2] > shares[1] * 1.2, string.Join(' ', shares));
    }

    [Fact]
    public void A_run_ends_and_counts_its_stuck_jobs()
    {
        var gate = GateConfig.Default with { DefaultDeadlineAllowance = Duration.FromMinutes(24 * 60) };
        var ours = new StudyRun(Few(1) with { Gate = gate }, RoutingScenario.Failing).Measure();

        Assert.True(ours.Stuck > 0);
        Assert.Equal(0, ours.Lost);
    }

    [Fact]
    public void Progress_counts_the_jobs_of_each_different_run()
    {
        var run = new StudyRun(Few(1), RoutingScenario.Quiet);
        var told = new List<(long Ended, long All)>();

        StudyRun.MeasureAll([run, run], (ended, all) => told.Add((ended, all)));

        Assert.Equal([(0, 5), (1, 5), (2, 5), (3, 5), (4, 5), (5, 5)], told);
    }

    [Fact]
    public void The_same_jobs_come_whatever_happens_and_half_as_many_more_in_a_surge()
    {
        var steady = new StudyModel(new(3, 4000), RoutingScenario.Steady);
        var surge = steady with { Scenario = RoutingScenario.Surge };

        Assert.Equal(steady.Arrivals(), (steady with { Scenario = RoutingScenario.Failing }).Arrivals());
        Assert.InRange(InSecondThird(steady), 1250, 1420);
        Assert.InRange(InSecondThird(surge), 1620, 1810);
        Assert.All(surge.Arrivals(), job => Assert.InRange(
            job.At.Nanoseconds, StudyModel.FirstArrival.Nanoseconds, surge.LastArrival.Nanoseconds));
    }

    [Fact]
    public void As_many_jobs_as_are_allowed_can_be_timed()
    {
        var least = new StudyOptions(1, StudyOptions.JobsMax, Scale: 1, StudyOptions.LoadPercentMin);
        var model = new StudyModel(least, RoutingScenario.Surge);

        Assert.True(model.LastArrival - model.ChangeAt > Duration.FromSeconds(700_000));
    }

    [Fact(Explicit = true)]
    public void Text_and_picture_show_every_policy_in_every_scenario()
    {
        var study = RoutingStudy.Run(Few(2));
        var (markdown, picture) = (RoutingMarkdown.Of(study), XDocument.Parse(RoutingChart.Of(study)));

        Assert.All(RoutingStudy.Scenarios, scenario => Assert.Contains(
            $"## {scenario}\n\n| | random | nearest RTT | least loaded | ours |", markdown));
        Assert.Equal(Svg + "svg", picture.Root!.Name);
        var texts = picture.Descendants(Svg + "text").Select(text => text.Value).ToList();
        Assert.All(RoutingPolicies.All, policy => Assert.Contains(RoutingPolicies.NameOf(policy), texts));
        // Background, legend, and a bar for each measure.
        Assert.Equal(1 + 4 + (4 * 5 * 4), picture.Descendants(Svg + "rect").Count());
    }

    [Fact]
    public void A_name_that_is_no_markup_stays_text()
    {
        var picture = BarChart.Draw(
            "a < b & c", ["\"x\""], [new BarPanel("<none>", true, "F0", null, [new("g", [0.0])])]);

        Assert.Equal("a < b & c", XDocument.Parse(picture).Root!.Element(Svg + "title")!.Value);
    }

    private static StudyOptions Few(ulong seed) => new(seed, StudyOptions.JobsMin);

    private static int InSecondThird(StudyModel model) =>
        model.Arrivals().Count(job => job.At >= model.ChangeAt && job.At < model.HealAt);
}

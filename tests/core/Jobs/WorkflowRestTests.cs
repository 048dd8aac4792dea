using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Jobs;

public sealed class WorkflowRestTests
{
    private static readonly WorkflowSpec Users = new(
        "load", WorkflowKind.Http, 1, Seconds(100), Seconds(5), Vus: 40, null, [],
        new HttpSpec("GET", "http://target.example/", [], null, [], Seconds(1)), null, null);

    [Fact]
    public void The_rest_of_any_stages_has_the_users_that_the_whole_has_at_the_same_time()
    {
        var stage = Gen.Select(
            Gen.Int[0, 20], Gen.Int[0, 50], (length, to) => new LoadStage(Seconds(length), to));
        Gen.Select(stage.List[1, 6], Gen.Int[1, 99]).Sample((stages, percent) =>
        {
            var length = stages.Aggregate(Duration.Zero, (sum, one) => sum + one.Duration);
            var place = length * percent / 100;

            var rest = WorkflowRest.Of(Users with { Duration = length, Stages = stages }, place);

            Assert.Equal(length - place, rest.Duration);
            var (whole, cut) = (new LoadCurve(stages), new LoadCurve(rest.Stages));
            for (var at = Duration.Zero; at < rest.Duration; at += Duration.FromMilliseconds(700))
                Assert.InRange(cut.UsersAt(at) - whole.UsersAt(place + at), -1, 1);
        });
    }

    [Fact]
    public void A_ramp_goes_on_from_its_level_and_the_warm_up_is_not_repeated()
    {
        var rest = WorkflowRest.Of(Users with { Ramp = Seconds(40), WarmUp = Seconds(5) }, Seconds(10));

        Assert.Equal([new(Duration.Zero, 10), new(Seconds(30), 40), new(Seconds(60), 40)], rest.Stages);
        Assert.Equal((null, null), (rest.Ramp, rest.WarmUp));
    }

    [Fact]
    public void The_rest_has_no_more_stages_than_a_worker_accepts()
    {
        var stages = Enumerable.Repeat(new LoadStage(Seconds(2), 40), JobLimits.StagesMax).ToList();

        var rest = WorkflowRest.Of(Users with { Duration = Seconds(512), Stages = stages }, Seconds(1));

        Assert.Equal(JobLimits.StagesMax, rest.Stages.Count);
    }

    [Fact]
    public void A_load_that_was_lost_at_its_end_leaves_a_moment() =>
        Assert.Equal(Duration.FromMilliseconds(1), WorkflowRest.Of(Users, Seconds(101)).Duration);

    private static Duration Seconds(int seconds) => Duration.FromSeconds(seconds);
}

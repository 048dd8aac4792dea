using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.CapacitySpillover;

public sealed class FreeingScheduleTests
{
    [Fact]
    public void A_step_that_lets_no_job_start_sooner_is_left_out() =>
        Assert.Equal([10, 30], Collect([Step(0, 2), Step(5, 1), Step(10, 3), Step(20, 3), Step(30, 3, 1)])
            .Select(step => step.Offset.Milliseconds / 1000));

    [Fact]
    public void As_many_steps_as_a_heartbeat_holds_are_not_joined()
    {
        var steps = Enumerable.Range(1, CapacityLimits.StepsMax - 1).Select(i => Step(i, i)).ToList();

        Assert.Equal(steps, Collect(steps));
    }

    [Fact]
    public void A_wait_is_nearly_exact_or_marked_as_the_least() => Gen.Int[1, 300].List[1, 200].Sample(gaps =>
    {
        var steps = gaps.Select((_, i) => Step(gaps.Take(i + 1).Sum(), i + 1)).ToList();

        var told = Collect(steps);

        Assert.InRange(told.Count, 1, CapacityLimits.StepsMax - 1);
        foreach (var step in steps)
        {
            var found = told.First(one => one.Free.Covers(step.Free));
            // Moments are blurred once as they come, and once when steps are joined.
            var latest = step.Offset + (step.Offset / 9) + Duration.FromSeconds(2);
            Assert.True(found.Offset <= latest);
            Assert.True(found.IsJoined || found.Offset >= step.Offset);
        }
    });

    private static FreeingStep Step(int seconds, params int[] free) =>
        new(Duration.FromSeconds(seconds), CoresByWorker.Of(free));

    private static List<FreeingStep> Collect(List<FreeingStep> moments)
    {
        var schedule = new FreeingSchedule();
        foreach (var (i, moment) in moments.Index())
        {
            var next = moments.ElementAtOrDefault(i + 1)?.Offset ?? CapacityLimits.WaitMax;
            if (schedule.IsDue(moment.Offset, next)) schedule.Add(moment);
        }

        return schedule.ToList();
    }
}

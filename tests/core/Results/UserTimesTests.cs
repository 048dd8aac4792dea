using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Tests.Core.Results;

public sealed class UserTimesTests
{
    private const int Users = 4;

    [Fact]
    public void A_failed_setup_counts_from_its_start_until_the_user_makes_a_run()
    {
        var times = new UserTimes(At(0));
        times.Want(2, At(0));
        times.Idle(1, IdleCause.NoSession, since: At(100));
        times.Resume(1, At(400));
        times.End(At(1000), plansTime: true);

        Assert.Equal(new UnsentLoad(UserTime: 2000, WithoutSession: 300), times.At(At(5000)));
    }

    [Fact]
    public void A_user_who_stays_idle_is_in_the_timeline_after_the_end()
    {
        var times = new UserTimes(At(0), new LossRecorder(new WallTime(0)));
        times.Want(1, At(0));
        times.Idle(0, IdleCause.NoRow, At(500));
        times.End(At(2000), plansTime: true);

        Assert.Equal([500, 1000], times.Losses().Intervals.Select(second => second.Lost));
    }

    [Fact]
    public void A_setup_that_fails_counts_as_failed_from_its_start_and_the_warm_up_does_not_count()
    {
        var times = new UserTimes(At(500));
        times.Want(2, At(0));
        times.Idle(0, IdleCause.InSetup, At(0));
        times.Idle(1, IdleCause.InSetup, At(0));
        times.Resume(0, At(600));
        times.Idle(1, IdleCause.NoSession, since: At(0));

        Assert.Equal(new UnsentLoad(UserTime: 1000, WithoutSession: 500, InSetup: 100), times.At(At(1000)));
    }

    [Fact]
    public void A_user_who_has_long_been_in_its_setup_at_the_end_had_no_session()
    {
        var times = new UserTimes(At(0));
        times.Want(2, At(0));
        times.Idle(0, IdleCause.InSetup, At(0));
        times.Idle(1, IdleCause.InSetup, At(9000));
        times.End(At(10_000), plansTime: true);

        Assert.Equal(new UnsentLoad(20_000, WithoutSession: 10_000, InSetup: 1000), times.At(At(10_000)));
    }

    [Fact]
    public void The_sums_are_those_of_a_count_in_every_millisecond() =>
        Gen.Select(Gen.Int[0, 2], Gen.Int[0, Users], Gen.Int[0, 5]).List[0, 40].Sample(moves =>
        {
            var (times, idle) = (new UserTimes(At(10)), new bool[Users]);
            times.Want(Users, At(0));
            var (now, wanted, all, lost) = (0, Users, 0L, 0L);
            foreach (var (move, number, pause) in moves)
            {
                if (move == 0) times.Want(wanted = number, At(now));
                else if (idle[number % Users] = move == 1)
                    times.Idle(number % Users, IdleCause.NoRow, At(now));
                else times.Resume(number % Users, At(now));
                for (var end = now + pause; now < end; now++)
                    if (now >= 10) (all, lost) = (all + wanted, lost + idle.Take(wanted).Count(one => one));
            }

            Assert.Equal(new UnsentLoad(all, WithoutRows: lost), times.At(At(now)));
        });

    [Fact]
    public void Each_cause_of_unsent_load_is_added_to_the_same_cause() => Assert.Equal(
        new UnsentLoad(11, 22, 33, 44, 55, 66, 77, 88, 99),
        UnsentLoad.Merge(new(1, 2, 3, 4, 5, 6, 7, 8, 9), new(10, 20, 30, 40, 50, 60, 70, 80, 90)));

    private static Instant At(int milliseconds) => Instant.Zero + Duration.FromMilliseconds(milliseconds);
}

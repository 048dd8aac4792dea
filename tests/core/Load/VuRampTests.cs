using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load;

namespace Hyperscale.Det.Tests.Core.Load;

public sealed class VuRampTests
{
    [Fact]
    public void Users_start_evenly_over_the_ramp_the_first_at_once()
    {
        var ramp = new VuRamp(Duration.FromSeconds(10), 5);
        ramp.Begin(At(100));

        Assert.Equal(0, ramp.StartedAt(At(100) - new Duration(1)));
        Assert.Equal(
            [1, 1, 2, 2, 3, 5, 5, 5],
            new[] { 0, 1, 2, 3, 4, 8, 10, 1000 }.Select(at => ramp.StartedAt(At(100 + at))));
    }

    [Fact]
    public void Without_a_ramp_all_start_at_once()
    {
        var ramp = new VuRamp(Duration.FromSeconds(0), 1000);
        ramp.Begin(At(7));
        Assert.Equal(1000, ramp.StartedAt(At(7)));
    }

    [Fact]
    public void While_it_is_held_nobody_starts_and_afterwards_it_goes_on_where_it_was()
    {
        var ramp = new VuRamp(Duration.FromSeconds(10), 10);
        ramp.Begin(At(0));
        ramp.Hold(At(3));
        ramp.Hold(At(5));
        Assert.Equal(4, ramp.StartedAt(At(9)));

        ramp.Resume(At(9));
        ramp.Resume(At(11));

        Assert.Equal(4, ramp.StartedAt(At(9)));
        Assert.Equal(5, ramp.StartedAt(At(10)));
        Assert.Equal(10, ramp.StartedAt(At(16)));
    }

    [Fact]
    public void What_was_held_before_it_began_does_not_count()
    {
        var ramp = new VuRamp(Duration.FromSeconds(10), 10);
        ramp.Hold(At(0));
        ramp.Begin(At(50));
        Assert.Equal(1, ramp.StartedAt(At(55)));

        ramp.Resume(At(55));

        Assert.Equal(2, ramp.StartedAt(At(56)));
    }

    [Fact]
    public void However_it_is_held_users_only_come_and_never_faster_than_the_ramp() => Gen.Select(
            Gen.Int[1, 100], Gen.Long[0, 20], Gen.Select(Gen.Long[0, 5], Gen.Bool).List[0, 30])
        .Sample((users, seconds, moves) =>
        {
            var ramp = new VuRamp(Duration.FromSeconds(seconds), users);
            ramp.Begin(At(0));
            var (now, free, before, isHeld) = (0L, 0L, 0, false);
            foreach (var (wait, hold) in moves)
            {
                now += wait;
                if (!isHeld) free += wait;
                var started = ramp.StartedAt(At(now));
                Assert.InRange(started, before, users);
                Assert.Equal(
                    free >= seconds ? users : (int)(free * users / seconds) + 1, started);
                before = started;
                if (hold) ramp.Hold(At(now));
                else ramp.Resume(At(now));
                isHeld = hold;
            }
        });

    private static Instant At(long seconds) => Instant.Zero + Duration.FromSeconds(seconds);
}

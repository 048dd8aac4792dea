using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Client;

namespace Hyperscale.Det.Tests.Core.Nodes.Clients;

public sealed class GateTriesTests
{
    private static readonly TryLimits Limits = TryLimits.OfSubmitting;

    private readonly Rng _rng = new(1);
    private readonly List<(int Gate, long AtMs)> _asked = [];

    [Fact]
    public void A_request_fails_at_once_if_no_gate_can_be_reached()
    {
        var tries = Begin(RequestEffect.RepeatableChange, gates: 3, first: 1);
        while (Miss(tries, TryFault.Unreached)) Assert.Equal(Instant.Zero, tries.AskAt);

        Assert.Equal([(1, 0), (2, 0), (0, 0)], _asked);
        Assert.False(tries.IsOutcomeUnknown);
    }

    [Theory]
    [InlineData(true, TryFault.Unreached, 20_000)]
    [InlineData(false, TryFault.Busy, 20_000)]
    [InlineData(false, TryFault.Unanswered, 90_000)]
    public void Gates_that_exist_are_asked_until_the_time_is_up(bool isPatient, TryFault first, long lastMs)
    {
        var tries = Begin(RequestEffect.RepeatableChange, gates: 2, isPatient: isPatient);
        for (var fault = first; Miss(tries, fault);) fault = TryFault.Unreached;

        Assert.Equal([(0, lastMs), (1, lastMs)], _asked[^2..]);
        Assert.Equal(first == TryFault.Unanswered, tries.IsOutcomeUnknown);
    }

    [Fact]
    public void A_gate_that_hangs_beyond_the_time_limit_does_not_hide_the_next()
    {
        var tries = Begin(RequestEffect.Harmless, gates: 2);
        var late = Instant.Zero + tries.Ask();

        Assert.True(tries.Miss(TryFault.Unanswered, Duration.Zero, late, _rng));
        Assert.Equal((1, late), (tries.Gate, tries.AskAt));
        Assert.False(Miss(tries, TryFault.Busy));
        Assert.False(tries.IsOutcomeUnknown);
    }

    [Fact]
    public void A_gate_rests_as_long_as_it_asks_while_others_are_asked()
    {
        var tries = Begin(RequestEffect.Harmless, gates: 2);
        while (_asked.Count < 6) Miss(tries, TryFault.Busy, seconds: tries.Gate == 0 ? 7 : 2);

        Assert.Equal([(0, 0), (1, 0), (1, 2000), (1, 4000), (1, 6000), (0, 7000)], _asked);
    }

    [Fact]
    public void A_rest_ends_for_the_last_round()
    {
        var tries = Begin(RequestEffect.Harmless, gates: 1);
        Assert.True(Miss(tries, TryFault.Busy, seconds: 3600));
        Assert.False(Miss(tries, TryFault.Busy, seconds: 3600));

        Assert.Equal([(0, 0), (0, 20_000)], _asked);
    }

    [Fact]
    public void A_refusal_does_not_take_back_the_doubt_of_an_earlier_try()
    {
        var tries = Begin(RequestEffect.RepeatableChange, gates: 2);
        Miss(tries, TryFault.Unanswered);

        Assert.False(Miss(tries, TryFault.Refused));
        Assert.True(tries.IsOutcomeUnknown);
    }

    [Fact]
    public void The_outcome_of_a_change_is_unknown_while_a_gate_is_asked()
    {
        var tries = Begin(RequestEffect.RepeatableChange, gates: 1);
        Assert.False(tries.IsOutcomeUnknown);
        tries.Ask();
        Assert.True(tries.IsOutcomeUnknown);
    }

    [Fact]
    public void The_time_limit_counts_from_the_last_part_of_a_long_answer()
    {
        var tries = Begin(RequestEffect.Harmless, gates: 1);
        var heard = Instant.Zero + Duration.FromMinutes(10);
        tries.Ask();
        tries.Hear(heard);

        Assert.True(tries.Miss(TryFault.Unanswered, Duration.Zero, heard + Duration.FromSeconds(1), _rng));
    }

    [Fact]
    public void Every_history_ends_in_time_and_keeps_its_doubt() =>
        Gen.Select(Gen.Enum<RequestEffect>(), Gen.Int[1, 5], Gen.Bool, Gen.ULong).Sample(
            (effect, gates, isPatient, seed) =>
            {
                var (tries, rng) = (Begin(effect, gates, isPatient: isPatient), new Rng(seed));
                var (now, mayBeDone, goesOn) = (Instant.Zero, false, true);
                while (goesOn)
                {
                    Assert.True(tries.AskAt >= now);
                    now = tries.AskAt + (rng.Between(Duration.Zero, tries.Ask()) / rng.Between(1, 100));
                    var fault = (TryFault)rng.Below(rng.Chance(1, 10) ? 5 : 3);
                    mayBeDone |= fault is TryFault.Unanswered or TryFault.Crashed;
                    goesOn = tries.Miss(fault, Duration.FromSeconds(rng.Below(9)), now, rng);
                    Assert.Equal(mayBeDone && effect != RequestEffect.Harmless, tries.IsOutcomeUnknown);
                    Assert.True(
                        now <= Instant.Zero + Limits.GiveUpInDoubtAfter + (Limits.AnswerWithin * gates));
                }
            });

    private static GateTries Begin(RequestEffect effect, int gates, int first = 0, bool isPatient = false) =>
        new(effect, Limits, gates, first, isPatient, Instant.Zero);

    private bool Miss(GateTries tries, TryFault fault, int seconds = 0)
    {
        _asked.Add((tries.Gate, (tries.AskAt - Instant.Zero).Milliseconds));
        tries.Ask();
        return tries.Miss(fault, Duration.FromSeconds(seconds), tries.AskAt, _rng);
    }
}

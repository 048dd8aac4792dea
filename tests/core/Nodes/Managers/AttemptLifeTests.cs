using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Manager.Attempts;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Managers;

public sealed class AttemptLifeTests
{
    private static readonly Instant Start = Instant.Zero + Duration.FromMinutes(1);
    private static readonly Duration Patience = Duration.FromSeconds(10);

    private readonly AttemptLife _life = new(Start);

    [Fact]
    public void An_attempt_is_offered_until_its_worker_has_it_and_again_if_it_is_not_listed()
    {
        Assert.Equal(AttemptAction.Send, Act(Start));
        Assert.True(_life.OnAccepted());
        Assert.Equal(AttemptAction.None, Act(Start));

        _life.OnListed(isListed: false);

        Assert.Equal(AttemptAction.Send, Act(Start + (Patience * 2)));
    }

    [Fact]
    public void Only_the_time_in_which_the_worker_is_asked_counts_against_it()
    {
        Assert.Equal(AttemptAction.Send, Act(Start));
        Assert.Equal(AttemptAction.HoldBack, Act(Start + Patience, isWanted: false));
        Assert.Equal(AttemptAction.Send, Act(Start + (Patience * 2)));
        Assert.Equal(AttemptAction.GiveUp, Act(Start + (Patience * 3)));
    }

    [Fact]
    public void A_stop_is_sent_although_no_gate_confirms_the_slot()
    {
        _life.OnAccepted();

        Assert.Equal(AttemptAction.Send, _life.ChooseAction(true, isWanted: false, Patience, Start));
    }

    [Fact]
    public void An_attempt_is_untouched_only_if_no_primary_can_have_asked_for_it()
    {
        Act(Start, isWanted: false);
        Assert.True(Lose(_life).IsUntouched);

        Act(Start);

        Assert.False(Lose(_life).IsUntouched);
        Assert.False(Lose(AttemptLife.Inherit(Start, Start, stats: null, revision: null)).IsUntouched);
    }

    [Fact]
    public void The_end_of_a_worker_is_answered_also_if_the_manager_ended_the_attempt_first()
    {
        _life.OnEndProposed(isAwaited: false);
        Assert.False(_life.IsEndAwaited());

        _life.OnEndAwaited();

        Assert.True(_life.IsEndAwaited());
    }

    [Fact]
    public void A_second_end_a_command_after_the_end_and_an_end_that_nobody_proposed_are_bugs()
    {
        Assert.Throws<InvariantViolationException>(() => _life.IsEndAwaited());
        _life.OnEndProposed(isAwaited: false);

        Assert.Throws<InvariantViolationException>(() => _life.OnEndProposed(isAwaited: true));
        Assert.Throws<InvariantViolationException>(() => _life.OnAction(AttemptAction.Send, Start));
    }

    [Fact]
    public void In_any_order_of_reports_the_outcome_has_the_newest_one_before_the_end() =>
        Gen.Select(Gen.Int[1, 30].Array[0, 12], Gen.Int[0, 12]).Sample((revisions, endsAfter) =>
        {
            var life = new AttemptLife(Start);
            foreach (var revision in revisions.Take(endsAfter)) Report(life, revision);
            life.OnEndProposed(isAwaited: false);
            foreach (var revision in revisions.Skip(endsAfter)) Assert.False(Report(life, revision));

            Assert.Equal(revisions.Take(endsAfter).DefaultIfEmpty().Max(), Lose(life).Stats.Requests);
            Assert.False(life.IsUnsaved);
        });

    private static bool Report(AttemptLife life, int revision) => life.OnProgressed(
        new(default, revision, AttemptStats.None with { Requests = revision }), Start);

    private static AttemptOutcome Lose(AttemptLife life) => life.CreateOutcome(AttemptState.Lost, "gone");

    private AttemptAction Act(Instant now, bool isWanted = true)
    {
        var action = _life.ChooseAction(isCancelled: false, isWanted, Patience, now);
        if (action != AttemptAction.None) _life.OnAction(action, now);
        return action;
    }
}

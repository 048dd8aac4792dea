using CsCheck;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Tests.Core.Decisions.RetriesAndBestEffort;

public sealed class RetryBudgetStateTests
{
    /// <summary>Total, per workflow, share; used by the workflow, by another.</summary>
    [Theory]
    [InlineData(0, 0, 0, 0, 0, RetryDecision.NoRetries)]
    [InlineData(5, 3, 0, 0, 0, RetryDecision.UpToGates)]
    [InlineData(5, 3, 2, 1, 1, RetryDecision.UpToGates)]
    [InlineData(5, 3, 2, 0, 0, RetryDecision.Granted)]
    [InlineData(5, 3, 5, 2, 3, RetryDecision.JobExhausted)]
    [InlineData(5, 2, 2, 2, 0, RetryDecision.WorkflowExhausted)]
    // The job comes before the workflow.
    [InlineData(3, 3, 3, 3, 0, RetryDecision.JobExhausted)]
    // An older version was told that there is no more.
    [InlineData(0, 3, 0, 0, 0, RetryDecision.JobExhausted)]
    public void A_datacenter_decides_what_it_surely_knows(
        int total, int each, int share, int used, int others, RetryDecision decision)
    {
        var state = new RetryBudgetState(
            new JobId(0, 1), new RetryShare(total, each, share), [used, others]);

        Assert.Equal(decision, state.Decide(0));
    }

    [Fact]
    public void Refusals_have_the_names_that_reports_use()
    {
        Assert.Equal("job_budget_exhausted", ReasonNames.Of(RetryDecision.JobExhausted));
        Assert.Equal("workflow_budget_exhausted", ReasonNames.Of(RetryDecision.WorkflowExhausted));
    }

    [Fact]
    public void A_grant_counts_for_its_workflow_and_uses_what_the_slot_has_first()
    {
        var state = RetryBudgetState.Of(new JobId(0, 1), new RetryShare(9, 3, 1), workflows: 2);

        var granted = state.Grant(1);

        Assert.Equal((1, 0), (granted.Consumed, granted.Left));
        Assert.Equal((2, 0), (granted.Grant(0).Consumed, granted.Grant(0).Left));
        Assert.Equal([0, 1], granted.ConsumedByWorkflow);
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(3, 4)]
    [InlineData(6, 32)]
    [InlineData(7, 60)]
    [InlineData(1_000_000, 60)]
    public void The_ceiling_of_a_backoff_doubles_from_a_second_to_a_minute(int attempts, int seconds) =>
        Assert.Equal(Duration.FromSeconds(seconds), RetryBackoff.Ceiling(attempts));

    [Fact]
    public void A_backoff_lies_anywhere_below_its_ceiling_and_the_same_seed_gives_the_same() =>
        Gen.Select(Gen.ULong, Gen.Int[1, 9]).Sample((seed, attempts) =>
        {
            var rng = new Rng(seed);
            var drawn = Enumerable.Range(0, 200)
                .Select(_ => RetryBackoff.Draw(attempts, rng)).ToList();
            var ceiling = RetryBackoff.Ceiling(attempts);

            Assert.All(drawn, backoff => Assert.InRange(backoff.Nanoseconds, 0, ceiling.Nanoseconds));
            Assert.Contains(drawn, backoff => backoff < ceiling / 4);
            Assert.Contains(drawn, backoff => backoff > ceiling * 3 / 4);
            Assert.Equal(drawn[0], RetryBackoff.Draw(attempts, new Rng(seed)));
        });

    [Theory]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public void A_share_of_more_than_the_whole_budget_is_refused(int share, bool isRead)
    {
        var writer = new FieldWriter();
        RetryShare.Write(writer, new RetryShare(3, 3, share));
        var reader = new FieldReader(writer.Written);

        RetryShare.Read(ref reader);

        Assert.Equal(isRead, reader.Fault is null);
    }

    [Fact]
    public void A_workflow_that_has_used_its_last_retry_says_so()
    {
        var slot = new RetryingSlot(new RetryShare(1, 1, 1));
        slot.Grant(2);

        slot.RunAndFail();

        Assert.True(slot.Workflow.Outcome!.IsExhausted);
    }

    [Fact]
    public void A_slot_never_gives_back_more_than_its_share()
    {
        var retries = new CountedRetries(5, 5, [], []).Take(slot: 0, amount: 2);

        Assert.Equal(
            (4, 3), (retries.WithoutUnused(0, used: 1).Left, retries.WithoutUnused(0, used: 3).Left));
    }
}

using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Decisions.IdempotentSubmissions;

public sealed class KeyWithdrawalsTests : IPendingJobs
{
    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly Duration Age = Second * 7;
    private static readonly Instant Due = Instant.Zero + (IdempotencyConfig.Default.PendingTtl - Age);
    private static readonly JobId Job = new(0, 1);

    private readonly KeyWithdrawals _machine;

    public KeyWithdrawalsTests()
    {
        _machine = new KeyWithdrawals(this, IdempotencyConfig.Default, retryInterval: Second);
        _machine.Step(new WithdrawalInput.Changed(Job), Instant.Zero, new());
    }

    PendingJob? IPendingJobs.Find(JobId job, Instant now) =>
        new PendingJob(Age, IsCancelling: false, IsAboutToSettle: false);

    [Fact]
    public void A_new_leader_counts_the_time_that_a_key_was_pending_before() =>
        Assert.Equal(Due, _machine.NextDeadline);

    [Fact]
    public void A_withdrawal_that_finds_no_room_in_the_log_is_tried_again()
    {
        _machine.Step(new WithdrawalInput.Tick(), Due, new());

        _machine.Step(new WithdrawalInput.NotProposed(Job), Due, new());

        Assert.Equal(Due + Second, _machine.NextDeadline);
    }

    [Fact]
    public void An_early_withdrawal_that_finds_no_room_leaves_the_key_its_time()
    {
        _machine.Step(new WithdrawalInput.Unplaceable(Job, "too large"), Instant.Zero, new());

        _machine.Step(new WithdrawalInput.NotProposed(Job), Instant.Zero, new());

        Assert.Equal(Due, _machine.NextDeadline);
    }
}

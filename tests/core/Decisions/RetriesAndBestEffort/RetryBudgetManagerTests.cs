using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Tests.Core.Decisions.RetriesAndBestEffort;

/// <summary>A slot of an old job, which has its own share of the retries.</summary>
public sealed class RetryBudgetManagerTests
{
    private static readonly AttemptKey Next = new(RetryingSlot.Key, 0, 2);

    private readonly RetryingSlot _slot = new(new RetryShare(3, 3, 3));
    private readonly Outbox<RetryEffect> _outbox = new();
    private readonly RetryBudgetManager _machine;

    public RetryBudgetManagerTests()
    {
        _machine = new RetryBudgetManager(_slot.Ledger, Duration.FromSeconds(1));
        _machine.Step(new RetryInput.LeadWon(default), Instant.Zero, _outbox);
        _machine.Step(new RetryInput.Tick(), _machine.NextDeadline, _outbox);
    }

    [Fact]
    public void A_slow_disk_gets_one_grant_which_no_gate_has_counted()
    {
        _machine.Step(new RetryInput.Tick(), _machine.NextDeadline, _outbox);

        var grant = Assert.IsType<RetryEffect.ProposeGrant>(Assert.Single(_outbox.Effects));
        Assert.Equal((Next, false), (grant.Next, grant.IsCounted));
    }

    [Fact]
    public void A_committed_grant_leaves_no_timer()
    {
        _slot.Grant(Next.Attempt);

        _machine.Step(new RetryInput.GrantCommitted(Next, "", true), _machine.NextDeadline, _outbox);

        Assert.Equal(Instant.Never, _machine.NextDeadline);
    }
}

using Hyperscale.Det.Jobs.Scheduling;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Tests.Core.Jobs.Scheduling;

public sealed class FailingWorkersTests
{
    private const ulong Work = 7;
    private static readonly NodeId First = NodeId.Of("dc-a/worker-1");
    private static readonly NodeId Second = NodeId.Of("dc-a/worker-2");
    private static readonly Instant Now = Instant.Zero;

    private readonly FailingWorkers _failing = new();

    [Theory]
    [InlineData(WorkEnd.DidNotStart, true)]
    [InlineData(WorkEnd.Failed, false)]
    public void A_success_elsewhere_ranks_a_worker_last_for_a_while(WorkEnd end, bool isSure)
    {
        End(First, end);
        Assert.Null(_failing.FindDoubt(First, Now));
        End(Second, WorkEnd.Succeeded);

        Assert.Equal(isSure, _failing.FindDoubt(First, Now)?.IsSure);
        Assert.Equal([First], _failing.ListAvoided(Work + 1, Now));
        Assert.Empty(_failing.ListAvoided(Work, Now + FailingWorkers.RanksLastFor));
    }

    [Fact]
    public void Work_that_has_failed_everywhere_blames_nobody()
    {
        End(First, WorkEnd.DidNotStart);
        End(Second, WorkEnd.DidNotStart);
        End(Second, WorkEnd.Succeeded);

        Assert.True(_failing.IsEmpty);
    }

    [Fact]
    public void A_script_that_was_mended_for_the_next_job_blames_nobody()
    {
        End(First, WorkEnd.Failed);
        End(Second, WorkEnd.Succeeded, slot: 1);

        Assert.Empty(_failing.ListAvoided(Work, Now));
    }

    [Theory]
    [InlineData(WorkEnd.AllRequestsFailed)]
    [InlineData(WorkEnd.DidNotStart)]
    public void Work_without_a_retry_tries_another_worker_in_its_next_job(WorkEnd end)
    {
        End(First, end);
        Assert.Equal([First], _failing.ListAvoided(Work, Now));
        Assert.Empty(_failing.ListAvoided(Work + 1, Now));
        End(Second, WorkEnd.Succeeded, slot: 1);

        Assert.False(_failing.FindDoubt(First, Now)?.IsSure);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_restart_or_its_own_success_clears_a_worker(bool restarts)
    {
        End(First, WorkEnd.DidNotStart);
        End(Second, WorkEnd.Succeeded);
        if (restarts) _failing.Forget(First);
        else End(First, WorkEnd.Succeeded, slot: 1);

        Assert.True(_failing.IsEmpty);
    }

    private void End(NodeId worker, WorkEnd end, int slot = 0) =>
        _failing.OnEnded(new EndedWork(Work, default(SlotKey) with { Slot = slot }, worker, end), Now);
}

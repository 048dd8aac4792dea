using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Tests.Core.Nodes.Ledgers.Manager;

/// <summary>Results that come after their job's end (AD-44).</summary>
public sealed class LateResultTests
{
    private readonly JobLedgerBench _bench = new();

    [Fact]
    public void By_default_a_late_result_is_counted_and_not_merged()
    {
        var (_, west) = End(LateResultPolicy.LogOnly);

        Assert.Equal(JobVerdict.Late, _bench.Report(west));

        Assert.Equal(1, _bench.Ledger.LateOutcomes);
        Assert.Equal((SlotStage.Closed, null), (_bench.Slot(west).Stage, _bench.Slot(west).Outcome));
    }

    [Fact]
    public void Where_the_job_says_so_it_is_merged_once_and_how_the_job_ended_stays()
    {
        var (job, west) = End(LateResultPolicy.UpdateResult);
        var ended = _bench.Job(job);

        Assert.Equal(JobVerdict.Late, _bench.Report(west));
        Assert.Equal(JobVerdict.Duplicate, _bench.Report(west, SlotState.Failed, "other"));

        var merged = _bench.Job(job);
        Assert.Equal(SlotState.Completed, merged.Slots[1].Outcome!.State);
        Assert.Equal(
            (ended.State, ended.Reason, ended.Ended, ended.Completion),
            (merged.State, merged.Reason, merged.Ended, merged.Completion));
        Assert.True(merged.ChangedOp > ended.ChangedOp);
        Assert.Equal(1, _bench.Ledger.LateOutcomes);
        _bench.Restore();
    }

    [Fact]
    public void A_list_has_a_result_that_was_merged_after_the_job_was_listed()
    {
        var (_, west) = End(LateResultPolicy.UpdateResult);
        Assert.Equal(10, _bench.Ledger.Newest([0], 1)[0].Ending!.Requests);

        _bench.Report(west);

        Assert.Equal(20, _bench.Ledger.Newest([0], 1)[0].Ending!.Requests);
    }

    [Fact]
    public void A_slot_that_was_stopped_with_the_job_adds_no_result()
    {
        var (_, west) = End(LateResultPolicy.UpdateResult);

        Assert.Equal(JobVerdict.Late, _bench.Report(west, SlotState.Cancelled, "the job has ended"));

        Assert.Equal((SlotStage.Closed, null), (_bench.Slot(west).Stage, _bench.Slot(west).Outcome));
    }

    [Fact]
    public void A_cancelled_job_takes_no_late_result()
    {
        var (job, east, west) = Run(LateResultPolicy.UpdateResult);
        _bench.When(new JobCommand.CancelRequested(job));
        _bench.Report(east, SlotState.Cancelled);
        _bench.When(new JobCommand.DeadlineReached(job));

        Assert.Equal(JobVerdict.Late, _bench.Report(west));

        Assert.Null(_bench.Slot(west).Outcome);
    }

    [Fact]
    public void The_deadline_ends_a_job_once_and_comes_too_late_after_its_end()
    {
        var (job, _) = End(LateResultPolicy.LogOnly);
        var ended = _bench.Job(job);

        Assert.Equal(JobVerdict.Late, _bench.When(new JobCommand.DeadlineReached(job)));

        Assert.Same(ended, _bench.Job(job));
    }

    [Fact]
    public void What_a_slot_did_not_use_of_its_share_comes_back_once()
    {
        var (job, east, west) = Run(LateResultPolicy.LogOnly, minDcs: 2);
        Assert.Equal(0, _bench.Job(job).Retries.Left);
        var outcome = Specs.Outcome() with { RetriesGranted = 3 };

        _bench.When(new JobCommand.SlotReported(east, outcome));
        Assert.Equal((3, 2), (_bench.Job(east.Job).Retries.ShareOf(east.Slot), _bench.Job(job).Retries.Left));
        _bench.When(new JobCommand.SlotReported(east, outcome));
        _bench.When(new JobCommand.SlotReported(east, outcome with { RetriesGranted = 0 }));

        Assert.Equal((3, 5), (_bench.Job(east.Job).Retries.ShareOf(east.Slot), _bench.Job(west.Job)
            .Retries.ShareOf(west.Slot)));
        Assert.Equal(2, _bench.Job(job).Retries.Left);
    }

    /// <summary>A job that is content with the first of its two datacenters, which has reported.</summary>
    private (JobId Job, SlotKey West) End(LateResultPolicy late)
    {
        var (job, east, west) = Run(late);
        Assert.Equal(JobVerdict.Applied, _bench.Report(east));
        Assert.Equal(CompletionReason.MinDcsReached, _bench.Job(job).Completion);
        return (job, west);
    }

    private (JobId Job, SlotKey East, SlotKey West) Run(LateResultPolicy late, int minDcs = 1)
    {
        var spec = Specs.Job(count: 2, bestEffort: Specs.BestEffort(minDcs));
        var terms = JobCommandCodec.TermsOfOld(spec) with
        {
            RetryBudget = 10,
            RetryBudgetPerWorkflow = 5,
            LateResults = late,
        };
        var created = new JobCommand.JobCreated(spec, null, terms) { EvenShare = 5 };
        Assert.Equal(JobVerdict.Applied, _bench.When(created));
        var job = new JobId(0, _bench.Ledger.AppliedOp(0));
        return (job, _bench.Start(job, 0, "east"), _bench.Start(job, 1, "west"));
    }
}

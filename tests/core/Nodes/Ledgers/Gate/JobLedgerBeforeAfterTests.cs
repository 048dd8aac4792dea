using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Jobs.JobFile;

namespace Hyperscale.Det.Tests.Core.Nodes.Ledgers.Gate;

/// <summary>A job's <c>before</c> and <c>after</c> steps.</summary>
public sealed class JobLedgerBeforeAfterTests
{
    private static readonly GivenValue[] Values = [new("token", "hunter2")];
    private static readonly JobSpec Spec = BeforeAfterReaderTests.Job();

    private readonly JobLedgerBench _bench = new();
    private readonly JobId _id;

    public JobLedgerBeforeAfterTests() => _id = _bench.Create(Spec);

    private LedgerJob Job => _bench.Job(_id);

    private bool HasValue => _bench.Ledger.Encode(0).AsSpan().IndexOf("hunter2"u8) >= 0;

    [Fact]
    public void No_slot_gets_a_datacenter_until_before_has_succeeded()
    {
        StartSteps();

        var verdict = _bench.When(new JobCommand.SlotAssigned(new SlotKey(_id, 0, 1), "east"));

        Assert.Equal(JobVerdict.Conflict, verdict);
        Assert.Equal(JobVerdict.Duplicate, _bench.When(new JobCommand.OnceStarted(_id)));
    }

    [Fact]
    public void The_values_last_from_the_end_of_before_to_the_end_of_after()
    {
        _bench.Report(StartLoad());
        var after = StartSteps();
        Assert.Equal(JobState.Running, Job.ShownState);
        Assert.Equal(Values, _bench.Ledger.GivenTo(_bench.Job(after.Job)));
        Assert.True(HasValue);

        EndSteps(after, AttemptState.Completed);

        Assert.Equal((JobState.Completed, BeforeAfterState.Completed), (Job.State, Job.Once!.After!.State));
        Assert.False(HasValue);
        Assert.Equal(1, _bench.Ledger.Count);
    }

    [Fact]
    public void A_failed_before_fails_the_job_with_its_reason()
    {
        EndSteps(StartSteps(), AttemptState.Failed);

        Assert.Equal((JobState.Failed, "its before steps failed: step 'a': why"), (Job.State, Job.Reason));
        Assert.Equal(BeforeAfterState.Skipped, Job.Once!.After!.State);
    }

    [Fact]
    public void A_failed_after_leaves_the_state_and_is_named_in_the_reason()
    {
        _bench.Report(StartLoad());

        EndSteps(StartSteps(), AttemptState.Failed);

        Assert.Equal(JobState.Completed, Job.State);
        Assert.EndsWith("; its after steps failed", Job.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(AttemptState.Completed, true)]
    [InlineData(AttemptState.Cancelled, false)]
    public void A_job_that_is_cancelled_during_before_cleans_up_only_if_before_succeeded(
        AttemptState state, bool runsAfter)
    {
        var before = StartSteps();
        _bench.When(new JobCommand.CancelRequested(_id));
        Assert.True(_bench.Job(before.Job).IsCancelling);

        EndSteps(before, state);

        Assert.Equal((runsAfter, !runsAfter), (Job.AwaitsAfter, Job.IsEnded));
    }

    [Fact]
    public void A_job_that_finds_no_cores_still_cleans_up()
    {
        EndSteps(StartSteps(), AttemptState.Completed);
        _bench.When(new JobCommand.JobUnplaceable(_id, "no free cores"));

        EndSteps(StartSteps(), AttemptState.Completed);

        Assert.Equal((JobState.Failed, "no free cores"), (Job.State, Job.Reason));
    }

    [Fact]
    public void After_is_skipped_if_a_datacenter_may_still_make_load()
    {
        StartLoad();
        _bench.When(new JobCommand.CancelRequested(_id));

        _bench.When(new JobCommand.DeadlineReached(_id));

        Assert.Equal(JobState.Cancelled, Job.State);
        Assert.Equal("east did not confirm the end of the load", Job.Once!.After!.Reason);
    }

    [Fact]
    public void A_restored_job_runs_before_again_once_it_is_resumed()
    {
        var lost = StartSteps();
        _bench.When(new JobCommand.JobHeld(_id));
        Assert.False(_bench.Ledger.TryGet(lost.Job, out _));
        Assert.Equal(JobVerdict.Conflict, _bench.When(new JobCommand.OnceStarted(_id)));

        _bench.When(new JobCommand.JobResumed(_id));

        Assert.NotEqual(lost, StartSteps());
    }

    [Fact]
    public void A_restored_job_whose_load_was_over_sends_nothing_more()
    {
        _bench.Report(StartLoad());
        StartSteps();

        _bench.When(new JobCommand.JobHeld(_id));

        Assert.Equal((JobState.Completed, BeforeAfterState.Skipped), (Job.State, Job.Once!.After!.State));
        Assert.Equal(0, _bench.Ledger.LiveCount);
    }

    [Theory]
    [InlineData(true, JobState.Cancelled)]
    [InlineData(false, JobState.Cancelling)]
    public void A_held_job_that_is_cancelled_runs_after_only_for_an_old_entry(bool skips, JobState state)
    {
        StartLoad();
        _bench.When(new JobCommand.JobHeld(_id));

        _bench.When(new JobCommand.CancelRequested(_id) { SkipsAfter = skips });

        Assert.Equal((state, skips), (Job.State, Job.Once!.After?.State == BeforeAfterState.Skipped));
    }

    [Fact]
    public void Invariants_hold_after_any_history() => JobLedgerMove.Gen.List[0, 80].Sample(moves =>
    {
        var bench = new JobLedgerBench();
        foreach (var move in moves)
        {
            var (group, command) = move.Meaning(bench.Ledger);
            bench.When(command is JobCommand.JobCreated job ? WithSteps(job, move.Choice) : command, group);
            var live = bench.Ledger.Live.ToList();
            if (live.Count > 0) Advance(bench, live[move.Slot % live.Count], move.Epoch);
        }

        bench.Restore();
    });

    private static JobCommand.JobCreated WithSteps(JobCommand.JobCreated created, int choice) => created with
    {
        Spec = created.Spec with
        {
            Before = choice % 3 == 0 ? null : Spec.Before,
            After = choice % 5 == 0 ? null : Spec.After,
        },
    };

    // Random entries alone would seldom take a child to its end.
    private static void Advance(JobLedgerBench bench, LedgerJob job, int choice)
    {
        var key = job.Slots[0].KeyIn(job.Id);
        bench.When(
            (job.Parent, job.Slots[0].Stage) switch
            {
                (null, _) => new JobCommand.OnceStarted(job.Id),
                (_, SlotStage.Unassigned) =>
                    new JobCommand.SlotAssigned(key with { Epoch = key.Epoch + 1 }, "east"),
                (_, SlotStage.Assigned) => new JobCommand.SlotStarting(key),
                _ => EndOf(key, choice % 4 == 0 ? AttemptState.Failed : AttemptState.Completed),
            },
            job.Id.Group);
    }

    private static JobCommand.SlotReported EndOf(SlotKey slot, AttemptState state)
    {
        var attempt = new AttemptOutcome(
            state, "step 'a': why", 0, AttemptStats.None, GivenValue.Encode(Values));
        var end = state == AttemptState.Completed ? SlotState.Completed : SlotState.Failed;
        return new(slot, new SlotOutcome(end, "", [new WorkflowResult(0, 1, "worker", attempt)]));
    }

    private SlotKey StartLoad()
    {
        EndSteps(StartSteps(), AttemptState.Completed);
        return _bench.Start(_id, 0, "east");
    }

    private SlotKey StartSteps()
    {
        Assert.Equal(JobVerdict.Applied, _bench.When(new JobCommand.OnceStarted(_id)));
        _bench.Restore();
        return _bench.Start(Job.Once!.Child!.Value, 0, "east");
    }

    private void EndSteps(SlotKey slot, AttemptState state)
    {
        _bench.When(EndOf(slot, state));
        _bench.Restore();
    }
}

using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Tests.Core.Decisions.RetriesAndBestEffort;

public sealed class BestEffortManagerTests
{
    private static readonly Duration Second = Duration.FromSeconds(1);
    private static readonly JobId Job = new(0, 1);

    private readonly BestEffortManager _machine = new(BestEffortConfig.Standard, Second, Second * 15);

    [Theory]
    [InlineData(45, 10)]
    [InlineData(15, 40)]
    public void A_new_leader_counts_the_deadline_from_the_last_needed_start(int ran, int left)
    {
        SlotTimes[] slots = [new(1, Age: Second * 50, Ran: null), new(1, Age: Second * 5, Ran: Second * ran)];
        var job = new JobTimes(
            Job, JobActivity.Load, MaxWait: Second * 600, default, Waited: Second * 50, Term: Second * 60,
            new(MinDcs: 2, Of: 2), slots);
        var now = Instant.Zero + (Second * 100);

        _machine.Step(new DeadlineInput.Changed(job), now, new Outbox<DeadlineEffect>());

        Assert.Equal(now + (Second * left), _machine.NextDeadline);
    }

    [Theory]
    [InlineData(false, true, 20)]
    [InlineData(true, true, 60)]
    [InlineData(true, false, 60)]
    public void A_term_stands_still_while_a_workflow_waits_for_cores(bool waits, bool works, int left)
    {
        var (slot, now) = (new SlotKey(Job, 0, 1), Instant.Zero + (Second * 40));
        var job = new JobTimes(
            Job, JobActivity.Load, MaxWait: Second * 600, default, Waited: default, Term: Second * 60, null,
            [new(1, Age: Duration.Zero, Ran: null)]);
        _machine.Step(new DeadlineInput.Changed(job), Instant.Zero, new());

        _machine.Step(new DeadlineInput.SlotHeard(slot, new(waits, works)), Instant.Zero, new());
        _machine.Step(new DeadlineInput.SlotHeard(slot, new(WaitsForCores: false, Works: true)), now, new());

        Assert.Equal(now + (Second * left), _machine.GetEnd(job, now));
    }

    [Fact]
    public void A_restored_job_has_its_whole_term_although_a_slot_failed_before_the_backup()
    {
        SlotTimes[] slots = [new(1, Age: Second * 86_400, Ran: Second), new(1, Age: null, Ran: null)];
        var job = new JobTimes(
            Job, JobActivity.Load, MaxWait: Second * 600, default, Waited: Second * 2, Term: Second * 60,
            new(MinDcs: 1, Of: 2), slots);
        var now = Instant.Zero + (Second * 100);

        _machine.Step(new DeadlineInput.Changed(job with { IsRestored = true }), now, new());

        Assert.Equal(now + (Second * 58), _machine.NextDeadline);
    }

    [Fact]
    public void Time_between_two_workflows_does_not_count_as_waiting_for_cores()
    {
        var (slot, now) = (new SlotKey(Job, 0, 1), Instant.Zero + (Second * 8));
        var job = new JobTimes(
            Job, JobActivity.Load, MaxWait: Second * 10, default, Waited: default, Term: Second * 60, null,
            [new(1, Age: Duration.Zero, Ran: null)]);
        _machine.Step(new DeadlineInput.Changed(job), Instant.Zero, new());

        _machine.Step(
            new DeadlineInput.SlotHeard(slot, new(WaitsForCores: false, Works: false)), default, new());
        _machine.Step(new DeadlineInput.SlotHeard(slot, new(WaitsForCores: true, Works: false)), now, new());

        Assert.Equal(now + (Second * 10), _machine.GetEnd(job, now));
    }

    [Theory]
    [InlineData(1, 2, 9)]
    [InlineData(3600, 3600, 10)]
    public void A_new_leader_does_not_take_the_time_since_a_start_for_a_wait(int age, int waited, int left)
    {
        var job = new JobTimes(
            Job, JobActivity.Load, MaxWait: Second * 10, default, Second * waited, Term: Second * 7200, null,
            [new(1, Age: Second * age, Ran: null)]);
        var now = Instant.Zero + (Second * 4000);
        _machine.Step(new DeadlineInput.Changed(job), now, new());

        var waits = new SlotActivity(WaitsForCores: true, Works: false);
        _machine.Step(new DeadlineInput.SlotHeard(new SlotKey(Job, 0, 1), waits), now, new());

        Assert.Equal(now + (Second * left), _machine.GetEnd(job, now));
    }

    [Theory]
    [InlineData(20, 30)]
    [InlineData(31, 31)]
    [InlineData(300, 300)]
    [InlineData(301, 30)]
    public void A_cancelled_job_with_after_steps_waits_up_to_five_minutes_for_its_load(int load, int waits)
    {
        var job = Waiting with { IsCancelling = true, LoadLeft = Second * load };

        _machine.Step(new DeadlineInput.Changed(job), Instant.Zero, new());

        Assert.Equal(Instant.Zero + (Second * waits), _machine.GetEnd(job, Instant.Zero));
    }

    [Fact]
    public void A_jump_of_the_wall_clock_does_not_shorten_the_wait_for_cores()
    {
        _machine.Step(new DeadlineInput.Changed(Waiting), Instant.Zero, new());

        _machine.Step(new DeadlineInput.Changed(Waiting with { Waited = Second * 500 }), Instant.Zero, new());

        Assert.Equal(Instant.Zero + Waiting.MaxWait, _machine.GetEnd(Waiting, Instant.Zero));
    }

    [Fact]
    public void A_question_for_the_deadline_starts_no_clock()
    {
        var started = Waiting with { Slots = [new(1, Age: Second, Ran: null)] };
        _machine.GetEnd(started, Instant.Zero);
        _machine.Step(new DeadlineInput.Changed(Waiting), Instant.Zero, new());

        _machine.GetEnd(started, Instant.Zero);

        Assert.Null(_machine.ClockOf(new SlotKey(Job, 0, 1)));
    }

    [Fact]
    public void No_clock_runs_while_a_restored_job_is_held()
    {
        var job = Waiting with { IsRestored = true, Slots = [new(1, Age: Second, Ran: null)] };
        var resumed = Instant.Zero + (Second * 900);
        _machine.Step(new DeadlineInput.Changed(job with { Activity = JobActivity.Paused }), default, new());
        _machine.Step(new DeadlineInput.SlotHeard(new(Job, 0, 1), new(false, true)), default, new());

        _machine.Step(new DeadlineInput.Changed(job), resumed, new());

        Assert.Equal(resumed + job.Term, _machine.GetEnd(job, resumed));
    }

    [Fact]
    public void A_deadline_that_could_not_be_proposed_is_tried_again()
    {
        var job = Waiting with { Slots = [new(1, Age: Duration.Zero, Ran: null)] };
        var due = Instant.Zero + job.Term;
        _machine.Step(new DeadlineInput.Changed(job), Instant.Zero, new());
        _machine.Step(new DeadlineInput.SlotHeard(new(Job, 0, 1), new(false, true)), Instant.Zero, new());
        _machine.Step(new DeadlineInput.Tick(), due, new());
        Assert.True(_machine.IsExpiring(Job));

        _machine.Step(new DeadlineInput.NotProposed(Job), due, new());

        Assert.Equal(due + Second, _machine.NextDeadline);
    }

    private static JobTimes Waiting => new(
        Job, JobActivity.Load, MaxWait: Second * 600, default, Waited: default, Term: Second * 60, null,
        [new(1, Age: null, Ran: null)]);
}

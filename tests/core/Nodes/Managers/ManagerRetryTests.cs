using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using static Hyperscale.Det.Tests.Core.Nodes.Dispatch;

namespace Hyperscale.Det.Tests.Core.Nodes.Managers;

/// <summary>Attempts after the first, as a manager makes them.</summary>
public sealed class ManagerRetryTests
{
    private readonly ManagerBench _bench = new();

    [Fact]
    public void A_failed_attempt_is_granted_another_after_its_backoff_and_its_numbers_are_stated_apart()
    {
        Run();
        _bench.Finish(Worker1, Attempt(), Failed);
        Assert.Null(_bench.Node.Ledger.Find(Slot())!.Outcome);
        Assert.Equal(0, _bench.Node.Ledger.Find(Slot())!.Budget.Consumed);

        _bench.Pass(Seconds(2), Worker1);

        Assert.Equal([Second], StartedOn(Worker1));
        Assert.Equal(
            [new TelemetryEvent.RetryGranted(Second, "exit code 3", Left: 4)],
            _bench.Told.OfType<TelemetryEvent.RetryGranted>());
        _bench.Accept(Worker1, Second);
        _bench.Finish(Worker1, Second, Completed);
        var outcome = _bench.SentTo<Message.SlotFinished>(Gate)[0].Outcome;
        Assert.Equal((SlotState.Completed, 1), (outcome.State, outcome.RetriesGranted));
        var result = Assert.Single(outcome.Workflows);
        Assert.Equal((2, AttemptState.Completed), (result.Attempts, result.Outcome.State));
        var earlier = Assert.Single(result.Earlier);
        Assert.Equal(
            (1, Worker1.Name, AttemptState.Failed, "exit code 3", Stats.Requests),
            (earlier.Attempt, earlier.Worker, earlier.State, earlier.Reason, earlier.Stats.Requests));
    }

    [Fact]
    public void What_a_lost_attempt_was_heard_of_is_stated_and_the_next_one_needs_a_grant()
    {
        Run();
        _bench.Receive(Worker1, new Message.AttemptProgressed(Attempt(), 1, Stats));
        _bench.Join(Worker2);

        _bench.Pass(Seconds(20), Worker2);

        Assert.Equal([Second], StartedOn(Worker2));
        var earlier = Assert.Single(_bench.Node.Ledger.Find(Slot())!.Workflows[0].Earlier);
        Assert.Equal((AttemptState.Lost, Stats.Requests), (earlier.State, earlier.Stats.Requests));
    }

    [Fact]
    public void Progress_tells_where_and_when_each_attempt_ran_once_one_is_lost()
    {
        Run(answer: null);
        var stats = Stats with { Began = _bench.Wall, Ran = Seconds(1) };
        var lost = new AttemptSpan(Worker1.Name, stats.Began, stats.Ran, 0) { IsLost = true };
        _bench.Receive(Worker1, new Message.AttemptProgressed(Attempt(), 1, stats));
        _bench.Pass(Seconds(1), Worker1);
        Assert.Empty(Told().Spans);

        _bench.Join(Worker2);
        _bench.Pass(Seconds(20), Worker2);
        Assert.Equal([lost], Told().Spans);

        _bench.Receive(Gate, new Message.RetryAnswered(Second, 1, RetryDecision.Granted, Left: 4));
        _bench.Accept(Worker2, Second);
        var began = _bench.Wall;
        _bench.Receive(Worker2, new Message.AttemptProgressed(Second, 1, stats with { Began = began }));
        _bench.Pass(Seconds(1), Worker2);
        Assert.Equal([lost, new AttemptSpan(Worker2.Name, began, stats.Ran, 0)], Told().Spans);
    }

    [Fact]
    public void Each_retry_is_asked_for_and_granted_once_however_often_the_answer_comes()
    {
        Run(answer: null);
        _bench.Finish(Worker1, Attempt(), Failed);
        _bench.Pass(Seconds(2), Worker1);

        Assert.Contains(new Message.RetryAsked(Second), _bench.SentTo<Message.RetryAsked>(Gate));
        Assert.Empty(_bench.SentTo<Message.StartAttempt>(Worker1));
        var answer = new Message.RetryAnswered(Second, 1, RetryDecision.Granted, Left: 4);
        Assert.Equal(NodeVerdict.Accepted, _bench.Receive(Gate, answer));
        Assert.Equal(NodeVerdict.Duplicate, _bench.Receive(Gate, answer));
        _bench.Pass(Seconds(1), Worker1);

        Assert.Equal([Second], StartedOn(Worker1));
        Assert.Equal(1, _bench.Node.Ledger.Find(Slot())!.Budget.Consumed);
    }

    [Theory]
    [InlineData(RetryDecision.JobExhausted, "job_budget_exhausted")]
    [InlineData(RetryDecision.WorkflowExhausted, "workflow_budget_exhausted")]
    public void A_workflow_that_is_denied_a_retry_has_failed_for_the_gates_reason(
        RetryDecision decision, string reason)
    {
        Run(decision);
        _bench.Finish(Worker1, Attempt(), Failed);
        _bench.Pass(Seconds(2), Worker1);

        var outcome = _bench.SentTo<Message.SlotFinished>(Gate)[0].Outcome;
        Assert.Equal(SlotState.Failed, outcome.State);
        Assert.Equal("exit code 3; no retries left", outcome.Workflows[0].Outcome.Reason);
        Assert.Equal(
            [new TelemetryEvent.RetryBudgetExhausted(Second, reason)],
            _bench.Told.OfType<TelemetryEvent.RetryBudgetExhausted>());
    }

    [Fact]
    public void What_an_older_version_gave_the_slot_is_used_without_asking()
    {
        Run(answer: null, new RetryShare(5, 3, 1));
        _bench.Finish(Worker1, Attempt(), Failed);
        _bench.Pass(Seconds(2), Worker1);
        Assert.Equal([Second], StartedOn(Worker1));
        Assert.Empty(_bench.SentTo<Message.RetryAsked>(Gate));

        _bench.Accept(Worker1, Second);
        _bench.Finish(Worker1, Second, Failed);
        _bench.Pass(Seconds(3), Worker1);

        Assert.NotEmpty(_bench.SentTo<Message.RetryAsked>(Gate));
    }

    [Fact]
    public void A_gate_that_stays_silent_is_asked_until_it_answers()
    {
        Run(answer: null);
        _bench.Finish(Worker1, Attempt(), Failed);
        _bench.Pass(Seconds(300), Worker1);
        Assert.Null(_bench.Node.Ledger.Find(Slot())!.Outcome);
        Assert.Equal("attempt 2 waits for the gates to allow a retry", Told().Reason);
        _bench.Forget();

        _bench.RetryAnswer = RetryDecision.Granted;
        _bench.Pass(Seconds(3), Worker1);

        Assert.NotEmpty(_bench.SentTo<Message.RetryAsked>(Gate));
        Assert.Equal([Second], StartedOn(Worker1));
    }

    [Fact]
    public void Of_two_workflows_that_fail_at_once_one_has_the_last_of_a_share_and_the_other_asks()
    {
        _bench.RetryAnswer = RetryDecision.Granted;
        _bench.Join(Worker1);
        _bench.Receive(Gate, new Message.ReserveSlot(
            Slot(), 1, Job(Workflow(), Workflow() with { Name = "other" }), null, new RetryShare(5, 3, 1)));
        _bench.Start();
        foreach (var workflow in new[] { 0, 1 })
        {
            _bench.Accept(Worker1, Attempt() with { Workflow = workflow });
            _bench.Finish(Worker1, Attempt() with { Workflow = workflow }, Failed);
        }

        _bench.Pass(Seconds(5), Worker1);

        Assert.Single(_bench.SentTo<Message.RetryAsked>(Gate));
        Assert.Equal([1, 1], _bench.Node.Ledger.Find(Slot())!.Budget.ConsumedByWorkflow);
    }

    [Fact]
    public void No_attempt_comes_before_its_backoff_is_over()
    {
        Run();
        _bench.Finish(Worker1, Attempt(), Failed);
        var backoff = _bench.Node.Ledger.RetriesOf(Second.Slot, 0)!.Value.Waiting!.Value.DueAt - _bench.Wall;
        Assert.True(backoff > Duration.FromMilliseconds(50));

        _bench.Pass(backoff - Duration.FromMilliseconds(1));
        Assert.Equal(0, _bench.Node.Ledger.Find(Slot())!.Budget.Consumed);
        _bench.Pass(Duration.FromMilliseconds(2));

        Assert.Equal(1, _bench.Node.Ledger.Find(Slot())!.Budget.Consumed);
    }

    [Fact]
    public void A_grant_is_on_disk_before_its_attempt_is_given_away()
    {
        Run();
        _bench.Finish(Worker1, Attempt(), Failed);
        _bench.SetDisk(isFast: false);

        _bench.Pass(Seconds(2), Worker1);
        Assert.Equal(0, _bench.Node.Ledger.Find(Slot())!.Budget.Consumed);
        Assert.Empty(StartedOn(Worker1));
        _bench.Restart();
        _bench.SetDisk(isFast: true);
        Assert.Equal(0, _bench.Node.Ledger.Find(Slot())!.Budget.Consumed);
        _bench.Join(Worker1);
        _bench.Pass(Seconds(2), Worker1);

        Assert.Equal(1, _bench.Node.Ledger.Find(Slot())!.Budget.Consumed);
        Assert.Equal([Second], StartedOn(Worker1));
    }

    [Fact]
    public void A_workflow_has_no_more_retries_than_its_own_maximum()
    {
        Run(RetryDecision.Granted, new RetryShare(50, 1, 0));
        _bench.Finish(Worker1, Attempt(), Failed);
        _bench.Pass(Seconds(2), Worker1);
        _bench.Accept(Worker1, Second);
        _bench.Finish(Worker1, Second, Failed);

        Assert.Equal(
            "exit code 3; no retries left",
            _bench.Node.Ledger.Find(Slot())!.Outcome!.Workflows[0].Outcome.Reason);
    }

    [Fact]
    public void Waiting_for_a_core_costs_nothing()
    {
        _bench.Receive(Gate, new Message.ReserveSlot(Slot(), 1, Job(), null, new RetryShare(5, 3, 0)));
        _bench.Join(Worker1);
        _bench.Reserve(Job(), job: 2);
        _bench.Receive(Gate, new Message.ReserveSlot(Slot(3), 1, Job(), null, new RetryShare(5, 3, 0)));
        _bench.Start(job: 2);
        _bench.Accept(Worker1, Attempt(job: 2));
        _bench.Start(job: 3);
        _bench.Pass(Seconds(30), Worker1);

        Assert.Equal(WorkflowState.Ready, _bench.Node.Ledger.Find(Slot(3))!.Workflows[0].State);
        Assert.Equal(0, _bench.Node.Ledger.Find(Slot(3))!.Budget.Consumed);
    }

    [Fact]
    public void What_is_cancelled_is_not_tried_again()
    {
        Run();
        _bench.Finish(Worker1, Attempt(), Failed);
        _bench.Receive(Gate, new Message.CancelSlot(Slot(), 1, "taken back"));

        var outcome = _bench.Node.Ledger.Find(Slot())!.Outcome!;
        Assert.Equal((SlotState.Cancelled, 0), (outcome.State, outcome.RetriesGranted));
        Assert.Equal("exit code 3", outcome.Workflows[0].Outcome.Reason);
        _bench.Pass(Seconds(5), Worker1);
        Assert.Empty(_bench.SentTo<Message.StartAttempt>(Worker1));
    }

    [Fact]
    public void A_manager_that_starts_again_goes_on_with_the_backoff_and_grants_once()
    {
        Run();
        _bench.Finish(Worker1, Attempt(), Failed);
        _bench.Restart();
        _bench.Join(Worker1);
        _bench.Forget();
        _bench.Pass(Seconds(2), Worker1);
        Assert.Equal([Second], StartedOn(Worker1));

        _bench.Restart();
        _bench.Join(Worker1, boot: 1);
        _bench.Pass(Seconds(2), Worker1);

        Assert.Equal(1, _bench.Node.Ledger.Find(Slot())!.Budget.Consumed);
    }

    [Fact]
    public void What_a_workflow_waits_for_is_told_by_name_and_since_when()
    {
        Run(answer: null);
        var failed = _bench.Wall;
        _bench.Finish(Worker1, Attempt(), Failed);
        _bench.Pass(Seconds(0), Worker1);
        var until = _bench.Node.Ledger.Find(Slot())!.Workflows[0].RetryAt;
        var backing = Told();
        Assert.Equal(new Wait(WaitReason.Backoff, failed, until), backing.Wait);
        Assert.Equal("backing off before attempt 2: exit code 3", backing.Reason);
        Assert.Empty(backing.RetryCauses);

        _bench.Pass(Seconds(2), Worker1);
        Assert.Equal(new Wait(WaitReason.RetryBudget, until), Told().Wait);

        _bench.Receive(Gate, new Message.RetryAnswered(Second, 1, RetryDecision.Granted, Left: 4));
        _bench.Pass(Seconds(2), Worker1);
        var running = Told();
        Assert.Equal((null, WorkflowPhase.Running), (running.Wait, running.Phase));
        Assert.Equal("attempt 2 started again from the beginning", running.Reason);
        Assert.Equal(["exit code 3"], running.RetryCauses);
    }

    [Fact]
    public void A_workflow_without_a_core_and_one_behind_another_say_so()
    {
        _bench.Join(Worker1);
        var spec = Job(Workflow(), Workflow() with { Name = "after", DependsOn = [0] });
        _bench.Reserve(Job(), job: 2);
        _bench.Receive(Gate, new Message.ReserveSlot(Slot(), 1, spec, null, null));
        _bench.Start(job: 2);
        _bench.Accept(Worker1, Attempt(job: 2));
        var started = _bench.Wall;
        _bench.Start();
        _bench.Pass(Seconds(30), Worker1);

        var told = AllTold().Workflows;
        Assert.Equal(new Wait(WaitReason.Cores, started), told[0].Wait);
        Assert.Equal("queued for 1 core", told[0].Reason);
        Assert.Equal(new Wait(WaitReason.Dependencies, started), told[1].Wait);
        Assert.Equal($"waits for '{spec.Workflows[0].Name}'", told[1].Reason);
    }

    private WorkflowProgress Told() => AllTold().Workflows[0];

    private Message.SlotProgressed AllTold() =>
        _bench.SentTo<Message.SlotProgressed>(Gate).Last(told => told.Slot == Slot());

    private static AttemptKey Second => Attempt() with { Attempt = 2 };

    /// <summary>What the worker was told to start, however often.</summary>
    private IEnumerable<AttemptKey> StartedOn(NodeId worker) =>
        _bench.SentTo<Message.StartAttempt>(worker).Select(start => start.Attempt).Distinct();

    [Fact]
    public void A_load_that_its_script_judged_is_not_repeated()
    {
        Run();
        _bench.Finish(Worker1, Attempt(), Failed with { IsJudged = true });

        Assert.Equal("exit code 3", _bench.Node.Ledger.Find(Slot())!.Outcome!.Workflows[0].Outcome.Reason);
    }

    [Fact]
    public void What_uses_rows_only_once_is_not_tried_again_and_says_why()
    {
        RunWithRows();
        _bench.SetDisk(isFast: true);
        _bench.Accept(Worker1, Attempt());

        _bench.Finish(Worker1, Attempt(), Failed);

        Assert.Equal(
            "exit code 3; not tried again, because it would use rows of accounts twice",
            _bench.Node.Ledger.Find(Slot())!.Outcome!.Workflows[0].Outcome.Reason);
    }

    [Fact]
    public void What_uses_rows_only_once_is_tried_again_if_no_worker_was_asked_to_start_it()
    {
        RunWithRows();
        _bench.Pass(Seconds(12));
        _bench.SetDisk(isFast: true);
        _bench.Join(Worker2);

        _bench.Pass(Seconds(5), Worker2);

        Assert.Equal([Second], StartedOn(Worker2));
    }

    [Fact]
    public void After_a_restart_any_attempt_may_have_used_its_rows()
    {
        RunWithRows();
        _bench.Persist();
        _bench.Restart();
        _bench.SetDisk(isFast: true);

        _bench.Pass(Seconds(60));

        Assert.Contains(
            "not tried again", _bench.Node.Ledger.Find(Slot())!.Outcome!.Reason, StringComparison.Ordinal);
    }

    /// <summary>A job whose rows are used once. The entry of its first attempt is not on disk yet.</summary>
    private void RunWithRows()
    {
        var url = TextTemplate.TryParse("http://shop.test/${accounts.user}", out _)!;
        var get = new RequestSpec(
            "GET", url, [], null, [], Seconds(1));
        var rows = new ScenarioSpec(
            [new StepSpec("pay", get)], [], [new DataSpec("accounts", "accounts.csv", RowPick.Unique)], 1);
        _bench.Join(Worker1);
        _bench.Receive(Gate, new Message.ReserveSlot(
            Slot(), 1, Job(Request() with { Scenario = rows }), null, new RetryShare(5, 3, 5)));
        _bench.SetDisk(isFast: false);
        _bench.Start();
        _bench.PersistOne();
        _bench.Forget();
    }

    /// <summary>A job whose one workflow runs on the first worker.</summary>
    private void Run(RetryDecision? answer = RetryDecision.Granted, RetryShare? share = null)
    {
        _bench.RetryAnswer = answer;
        _bench.Join(Worker1);
        _bench.Receive(Gate, new Message.ReserveSlot(
            Slot(), 1, Job(), null, share ?? new RetryShare(5, 3, 0)));
        _bench.Start();
        _bench.Accept(Worker1, Attempt());
        _bench.Forget();
    }
}

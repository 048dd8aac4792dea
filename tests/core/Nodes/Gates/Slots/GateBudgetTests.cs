using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates.Slots;

/// <summary>How a gate counts the retries of a job.</summary>
public sealed class GateBudgetTests
{
    private static readonly NodeId East = GateBench.East;
    private static readonly NodeId West = GateBench.West;

    private readonly GateBench _bench = new();

    [Fact]
    public void A_reservation_brings_the_jobs_numbers_and_no_retries()
    {
        var job = _bench.Submit(Specs.Job(count: 2) with { RetryBudget = 5, RetryBudgetPerWorkflow = 2 });
        _bench.Reserve(job, 0, East);

        Assert.Equal(5, _bench.Job(job).Retries.Left);
        var reserve = _bench.Sent.Select(sent => sent.Message).OfType<Message.ReserveSlot>().First();
        Assert.Equal(new RetryShare(5, 2, 0), reserve.Retries);
    }

    [Fact]
    public void Who_asks_again_for_the_same_attempt_is_told_the_same_and_it_counts_once()
    {
        var (east, _) = RunTwo(budget: 5);

        Ask(East, east);
        Ask(East, east);
        // Another primary of the datacenter.
        Ask(GateBench.EastSecond, east);

        Assert.Equal([Answer(east, 2, RetryDecision.Granted, 4), Answer(east, 2, RetryDecision.Granted, 4)],
            Told(East));
        Assert.Equal([Answer(east, 2, RetryDecision.Granted, 4)], Told(GateBench.EastSecond));
        Assert.Equal(4, _bench.Job(east.Job).Retries.Left);
    }

    [Fact]
    public void A_retry_is_granted_after_it_is_on_disk()
    {
        var (east, _) = RunTwo(budget: 5);
        _bench.IsDiskFast = false;

        Ask(East, east);
        Ask(East, east);
        Assert.Empty(Told(East));
        _bench.Persist();

        Assert.Equal([Answer(east, 2, RetryDecision.Granted, 4)], Told(East));
    }

    [Fact]
    public void The_cap_of_a_workflow_counts_over_all_datacenters()
    {
        var (east, west) = RunTwo(budget: 9);
        Ask(East, east, 2);
        Ask(West, west, 2);
        Ask(East, east, 3);
        _bench.Forget();

        Ask(West, west, 3);
        Ask(East, east, 4);

        Assert.Equal([Answer(west, 3, RetryDecision.WorkflowExhausted, 6)], Told(West));
        Assert.Equal([Answer(east, 4, RetryDecision.WorkflowExhausted, 6)], Told(East));
    }

    [Fact]
    public void Of_two_that_ask_for_the_last_retry_at_once_one_is_denied()
    {
        var (east, west) = RunTwo(budget: 1);
        _bench.IsDiskFast = false;
        Ask(East, east);
        Ask(West, west);
        _bench.Persist();

        Assert.Equal([Answer(east, 2, RetryDecision.Granted, 0)], Told(East));
        Assert.Equal([Answer(west, 2, RetryDecision.JobExhausted, 0)], Told(West));
    }

    [Fact]
    public void What_was_granted_is_known_after_a_restart()
    {
        var (east, _) = RunTwo(budget: 5);
        Ask(East, east);
        _bench.Restart();
        _bench.Forget();

        Ask(East, east);

        Assert.Equal([Answer(east, 2, RetryDecision.Granted, 4)], Told(East));
        Assert.Equal(4, _bench.Job(east.Job).Retries.Left);
    }

    [Fact]
    public void A_cancelled_job_gives_nothing_more()
    {
        var (east, _) = RunTwo(budget: 5);
        _bench.Ask(new ClientRequest.CancelJob(east.Job));
        _bench.Forget();

        Ask(East, east);

        Assert.Empty(Told(East));
        Assert.Equal(5, _bench.Job(east.Job).Retries.Left);
    }

    [Fact]
    public void The_acknowledgement_says_what_was_lowered()
    {
        var bench = new GateBench(config: GateConfig.Default with
        {
            RetryBudget = new RetryBudgetConfig(4, 4, 2, 2),
        });

        bench.Run(Specs.Job() with { RetryBudget = 9 });

        var accepted = Assert.Single(bench.Replies.OfType<ClientResponse.Accepted>());
        Assert.Equal(
            [new JobNote("$.retryBudget", "is 9; lowered to 4, the maximum")], accepted.Notes);
    }

    [Fact]
    public void A_negative_budget_is_refused()
    {
        _bench.Ask(new ClientRequest.SubmitJob(Specs.Job() with { RetryBudget = -1 }));

        var fault = Assert.Single(Assert.Single(_bench.Replies.OfType<ClientResponse.Invalid>()).Faults);
        Assert.Equal(
            new JobFault("$.retryBudget", "is -1; use 0 or more"), fault);
    }

    private (SlotKey East, SlotKey West) RunTwo(int budget)
    {
        var east = _bench.Run(Specs.Job(count: 2) with { RetryBudget = budget, RetryBudgetPerWorkflow = 3 });
        var west = _bench.Reserve(east.Job, 1, West);
        _bench.Receive(West, new Message.SlotReserved(west, Duration.Zero));
        _bench.Receive(West, new Message.SlotStarted(west));
        _bench.Forget();
        return (east, west);
    }

    private void Ask(NodeId manager, SlotKey slot, int attempt = 2) =>
        _bench.Receive(manager, new Message.RetryAsked(new AttemptKey(slot, 0, attempt)));

    private IEnumerable<Message.RetryAnswered> Told(NodeId manager) => _bench.Sent
        .Where(sent => sent.To == manager).Select(sent => sent.Message).OfType<Message.RetryAnswered>();

    private Message.RetryAnswered Answer(SlotKey slot, int attempt, RetryDecision decision, int left) =>
        new(new AttemptKey(slot, 0, attempt), _bench.Gate.FenceOf(0), decision, left);
}

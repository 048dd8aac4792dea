using CsCheck;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes.Ledgers.Gate;
using Hyperscale.Det.Nodes.Ledgers.Manager;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Nodes.Ledgers.Gate;

/// <summary>One job's budget over the ledgers of its datacenters, whatever the network does to what they tell
/// each other.</summary>
public sealed class JobRetriesTests
{
    private static readonly NodeId Gate = NodeId.Of("gate-1");
    private static readonly NodeId Worker = NodeId.Of("worker-1");
    private static readonly JobId Job = new(0, 1);

    /// <summary>Total, per workflow, datacenters, seed.</summary>
    private static readonly Gen<(int, int, int, ulong)> Budgets =
        Gen.Select(Gen.Int[0, 12], Gen.Int[1, 5], Gen.Int[1, 4], Gen.ULong);

    private readonly JobLedgerBench _bench = new();

    private static readonly AttemptOutcome Failed = new(
        AttemptState.Failed, "exit code 3", 3, AttemptStats.None with { Requests = 7 }, default);

    [Fact]
    public void A_retry_counts_once_for_its_workflow_in_whatever_datacenter_it_is()
    {
        var (east, west) = Run(total: 5, each: 2, asks: true);

        Assert.Equal(JobVerdict.Applied, Count(east, 2));
        Assert.Equal(JobVerdict.Duplicate, Count(east, 2));
        Assert.Equal(JobVerdict.Applied, Count(west, 2));
        _bench.Restore();
        Assert.Equal(JobVerdict.Duplicate, Count(west, 2));
        Assert.Equal(JobVerdict.Conflict, Count(west, 3));

        var job = _bench.Job(Job);
        Assert.Equal((2, 3), (job.Retries.OfWorkflow(0), job.Retries.Left));
        Assert.Equal(RetryDecision.WorkflowExhausted, job.Retries.Decide(new AttemptKey(east, 0, 3)));
    }

    [Fact]
    public void A_retry_of_an_epoch_that_has_not_begun_is_not_counted()
    {
        var (east, _) = Run(total: 3, each: 3, asks: true);

        Assert.Equal(JobVerdict.Conflict, Count(east with { Epoch = east.Epoch + 1 }, 2));
        Assert.Equal(JobVerdict.Applied, Count(east, 2));
    }

    [Fact]
    public void Without_a_budget_left_the_job_is_exhausted_before_the_workflow()
    {
        var (east, west) = Run(total: 1, each: 1, asks: true);
        Count(east, 2);

        Assert.Equal(RetryDecision.JobExhausted, _bench.Job(Job).Retries.Decide(new AttemptKey(west, 0, 2)));
    }

    [Fact]
    public void A_counted_retry_stays_counted_when_its_datacenter_did_not_use_it()
    {
        var (east, west) = Run(total: 1, each: 1, asks: true);
        Count(east, 2);

        _bench.Report(east, SlotState.Failed);

        Assert.Equal(RetryDecision.JobExhausted, _bench.Job(Job).Retries.Decide(new AttemptKey(west, 0, 2)));
    }

    [Fact]
    public void In_data_formats_1_and_2_a_job_has_an_even_share_in_each_slot_and_what_was_added_to_it()
    {
        var (east, west) = Run(total: 5, each: 3, asks: false);
        Assert.Equal((2, 2), (_bench.Job(east.Job).Retries.ShareOf(east.Slot), _bench.Job(west.Job)
            .Retries.ShareOf(west.Slot)));
        Assert.Equal(1, _bench.Job(Job).Retries.Left);

        Assert.Equal(JobVerdict.Applied, _bench.When(new JobCommand.BudgetShare(east, 1, Revision: 1)));
        _bench.Restore();
        Assert.Equal(JobVerdict.Duplicate, _bench.When(new JobCommand.BudgetShare(east, 1, Revision: 1)));
        Assert.Equal(JobVerdict.Conflict, _bench.When(new JobCommand.BudgetShare(west, 1, Revision: 1)));

        Assert.Equal((3, 0), (_bench.Job(east.Job).Retries.ShareOf(east.Slot), _bench.Job(Job).Retries.Left));
    }

    [Fact]
    public void Retries_over_all_datacenters_keep_to_the_budget_through_loss_repeats_and_reordering() =>
        Gen.Select(Budgets, Gen.Bool).Sample((budget, asks) =>
        {
            var (total, each, slots, seed) = budget;
            var world = new World(total, Math.Min(each, total), slots, new Rng(seed), asks);
            for (var i = 0; i < 300; i++)
            {
                world.Step();
                world.Check();
            }

            world.Heal();
            world.Check();
            Assert.True(world.Job.IsEnded);
        });

    [Theory]
    [InlineData(5, 3, 3, 3 + 3)]
    [InlineData(5, 5, 3, 3 + 5)]
    [InlineData(20, 3, 3, 3 + 3)]
    [InlineData(0, 0, 3, 3)]
    [InlineData(2, 2, 3, 3 + 2)]
    [InlineData(50, 5, 2, 2 + 5)]
    public void A_workflow_that_always_fails_is_tried_once_in_each_datacenter_and_once_for_each_retry(
        int total, int each, int slots, int attempts) =>
        Gen.ULong.Sample(
            seed =>
            {
                var world = new World(total, each, slots, new Rng(seed), asks: true) { AlwaysFails = true };
                for (var i = 0; i < 60; i++) world.Step();
                world.Heal();
                world.Check();

                Assert.Equal(attempts, world.Started);
                Assert.Equal(JobState.Failed, world.Job.State);
            },
            iter: 50);

    private JobVerdict Count(SlotKey slot, int attempt) =>
        _bench.When(new JobCommand.RetryCounted(new AttemptKey(slot, 0, attempt)));

    private (SlotKey East, SlotKey West) Run(int total, int each, bool asks)
    {
        _bench.When(Created(total, each, slots: 2, asks));
        return (_bench.Start(Job, 0, "east"), _bench.Start(Job, 1, "west"));
    }

    /// <param name="asks">Whether datacenters ask for each retry; not so in data formats 1 and 2.</param>
    private static JobCommand.JobCreated Created(int total, int each, int slots, bool asks)
    {
        var spec = Specs.Job(count: slots);
        var terms = JobCommandCodec.TermsOfOld(spec) with
        {
            RetryBudget = total,
            RetryBudgetPerWorkflow = each,
        };
        return new JobCommand.JobCreated(spec, null, terms) { EvenShare = asks ? 0 : total / slots };
    }

    private sealed class World
    {
        private readonly JobLedger _jobs = new(100);
        private readonly DispatchLedger[] _datacenters;
        private readonly List<Action> _network = [];
        private readonly Rng _rng;
        private readonly bool _asks;
        private long _op;
        private long _stamp = 1000;

        public World(int total, int each, int slots, Rng rng, bool asks)
        {
            _rng = rng;
            _asks = asks;
            _datacenters = [.. Enumerable.Range(0, slots).Select(_ => new DispatchLedger())];
            Commit(Created(total, each, slots, asks));
            for (var slot = 0; slot < slots; slot++)
            {
                var key = new SlotKey(JobRetriesTests.Job, slot, 1);
                Commit(new JobCommand.SlotAssigned(key, $"dc-{slot}"));
                Commit(new JobCommand.SlotStarting(key));
                var share = new RetryShare(total, each, Job.Retries.ShareOf(slot));
                Commit(slot, new DispatchCommand.SlotReserved(key, 1, Gate, Job.Spec, null, share));
                Commit(slot, new DispatchCommand.SlotStarted(key, 1, Gate));
            }
        }

        public bool AlwaysFails { get; init; }

        public int Started { get; private set; }

        public LedgerJob Job => _jobs.TryGet(JobRetriesTests.Job, out var job)
            ? job
            : throw new InvalidOperationException("the job is gone");

        /// <summary>One thing happens somewhere; what is sent may be lost, doubled and overtaken.</summary>
        public void Step()
        {
            if (_network.Count > 0 && _rng.Chance(1, 2))
            {
                var at = (int)_rng.Below(_network.Count);
                var message = _network[at];
                if (!_rng.Chance(1, 5)) _network.RemoveAt(at);
                if (!_rng.Chance(1, 4)) message();
                return;
            }

            Act((int)_rng.Below(_datacenters.Length));
        }

        /// <summary>Everything arrives until nothing is left to do.</summary>
        public void Heal()
        {
            for (var i = 0; i < 200 && !Job.IsEnded; i++)
            {
                for (var slot = 0; slot < _datacenters.Length; slot++) Act(slot);
                while (_network.Count > 0)
                {
                    var message = _network[0];
                    _network.RemoveAt(0);
                    message();
                }
            }
        }

        public void Check()
        {
            _jobs.CheckInvariants();
            var granted = 0;
            for (var slot = 0; slot < _datacenters.Length; slot++)
            {
                _datacenters[slot].CheckInvariants();
                if (Held(slot) is not { } held) continue;
                granted += held.Budget.Consumed;
                // No datacenter takes itself to have more than the job's ledger gave it.
                Assert.True(held.Budget.Share.Share <= Job.Retries.ShareOf(slot) || !Job.Slots[slot].IsOpen);
                Assert.True(held.Budget.Consumed <= Job.Retries.ShareOf(slot));
            }

            var unspent = Job.Slots.Sum(slot => Job.Retries.ShareOf(slot.Slot)) - granted;
            Assert.True(unspent >= 0);
            Assert.Equal(Job.Terms.RetryBudget, granted + unspent + Job.Retries.Left);
            Assert.True(Started <= _datacenters.Length + granted);
            if (_asks) Assert.True(granted <= Job.Terms.RetryBudgetPerWorkflow);
        }

        private void Act(int slot)
        {
            if (Held(slot) is not { } held) return;
            if (held.Outcome is { } outcome)
            {
                Send(() => Commit(new JobCommand.SlotReported(held.Key, outcome)));
                return;
            }

            var workflow = held.Workflows[0];
            var next = new AttemptKey(held.Key, 0, workflow.Attempts + 1);
            switch (workflow.State)
            {
                case WorkflowState.Ready:
                    Commit(slot, new DispatchCommand.AttemptStarted(next, Worker, new BootId(1)));
                    Started++;
                    break;
                case WorkflowState.Running:
                    var ends = AlwaysFails || _rng.Chance(2, 3)
                        ? Failed
                        : Failed with { State = AttemptState.Completed };
                    Commit(slot, new DispatchCommand.AttemptEnded(
                        next with { Attempt = workflow.Attempts }, Worker, ends));
                    break;
                case WorkflowState.Retrying:
                    Retry(slot, held, next);
                    break;
                case WorkflowState.Waiting or WorkflowState.Ended or WorkflowState.Skipped:
                default:
                    throw new InvalidOperationException($"{workflow.State} without an outcome");
            }
        }

        private void Retry(int slot, SlotRecord held, AttemptKey next)
        {
            var decision = held.Budget.Decide(0);
            if (decision == RetryDecision.UpToGates) Send(() => OnAsked(slot, next));
            else Settle(slot, next, decision, isCounted: false);
        }

        private void OnAsked(int slot, AttemptKey next)
        {
            Commit(new JobCommand.RetryCounted(next));
            if (Job.Retries.Decide(next) is { } decision)
                Send(() => Settle(slot, next, decision, isCounted: true));
        }

        private void Settle(int slot, AttemptKey next, RetryDecision decision, bool isCounted) => Commit(
            slot,
            decision == RetryDecision.Granted
                ? new DispatchCommand.RetryGranted(next, "it failed", isCounted)
                : new DispatchCommand.RetryDenied(next, ReasonNames.Of(decision)));

        private SlotRecord? Held(int slot) =>
            _datacenters[slot].Find(new SlotKey(JobRetriesTests.Job, slot, 1));

        private void Send(Action message) => _network.Add(message);

        private void Commit(JobCommand command) => _jobs.Apply(0, ++_op, new WallTime(++_stamp), command);

        private void Commit(int slot, DispatchCommand command) =>
            _datacenters[slot].Apply(new WallTime(++_stamp), command);
    }
}

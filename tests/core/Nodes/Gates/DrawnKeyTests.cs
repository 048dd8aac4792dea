using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

public sealed class DrawnKeyTests
{
    private static readonly ClientRequest.SubmitJob Keyless = new(Specs.Job());

    private readonly GateBench _bench = new();

    [Fact]
    public void Each_submission_without_a_key_makes_a_job_and_is_not_deduplicated()
    {
        var trio = new GateTrio();

        var replies = GateTrio.Gates.Select(gate => trio.ReplyTo(trio.Ask(gate, Keyless)))
            .Cast<ClientResponse.Accepted>().ToList();

        Assert.Equal(3, replies.Select(accepted => accepted.Job).Distinct().Count());
        Assert.DoesNotContain(replies, accepted => accepted.IsDeduplicated || accepted.WasDuplicate);
    }

    [Fact]
    public void A_gate_draws_keys_of_all_groups_that_it_leads_and_of_no_other()
    {
        var bench = new GateBench(GateBench.TwoGates);

        var groups = Enumerable.Range(1, 40).Select(id => GateBench.JobIn(bench.Ask(Keyless, id)).Group);

        Assert.Equal(bench.Gate.LedGroups.Order(), groups.Distinct().Order());
    }

    [Fact]
    public void A_restarted_gate_draws_other_keys()
    {
        var first = GateBench.JobIn(_bench.Ask(Keyless));

        _bench.Restart();

        Assert.NotEqual(_bench.Job(first).Key, _bench.Job(GateBench.JobIn(_bench.Ask(Keyless))).Key);
    }

    [Fact]
    public void A_call_that_arrives_twice_makes_one_job()
    {
        var call = new Message.ClientCall(77, 0, Keyless);

        _bench.Receive(GateBench.Client, call);
        _bench.Receive(GateBench.Client, call);
        Assert.Equal(1, _bench.Gate.Ledger.Count);

        _bench.Receive(GateBench.GateB, call);
        _bench.Receive(GateBench.Client, call with { CallId = 78 });
        Assert.Equal(3, _bench.Gate.Ledger.Count);
    }

    [Fact]
    public void A_caller_without_a_key_is_never_asked_to_repeat_a_job_that_may_start()
    {
        var job = GateBench.JobIn(_bench.Ask(Keyless));

        _bench.Pass(_bench.Config.Idempotency.PendingWaitTimeout);

        Assert.False(_bench.Job(job).IsEnded);
        Assert.IsType<ClientResponse.OutcomeUnknown>(Assert.Single(_bench.Replies));
    }

    [Fact]
    public void A_gate_repeats_a_forwarded_submission_at_the_next_leader_and_gets_the_same_job()
    {
        var trio = new GateTrio { IsDatacenterSilent = true };
        var leader = trio.PrimaryOf(0);
        var follower = trio.AnotherThan(leader);
        var asked = trio.Ask(follower, Keyless);

        trio.Crash(leader);
        trio.IsDatacenterSilent = false;
        trio.Pass(Duration.FromSeconds(5));

        Assert.False(Assert.IsType<ClientResponse.Accepted>(trio.ReplyTo(asked)).WasDuplicate);
        Assert.Equal(1, trio.LedgerOf(follower).Count);
    }
}

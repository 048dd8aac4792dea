using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Decisions.IdempotentSubmissions;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>A gate that works on as many submissions as it may: one of its own, and one that it
/// forwarded.</summary>
public sealed class GateOverloadTests
{
    private readonly GateBench _bench =
        new(GateBench.TwoGates, GateConfig.Default with { SubmissionsMax = 2 });

    public GateOverloadTests()
    {
        _bench.Ask(Submission(GateBench.GateA, 0), requestId: 1);
        _bench.Ask(Submission(GateBench.GateB, 0), requestId: 2);
    }

    [Fact]
    public void A_new_submission_is_refused_at_once_with_a_time_to_retry()
    {
        _bench.Ask(Submission(GateBench.GateA, 1), requestId: 3);

        var refusal = Assert.IsType<ClientResponse.Unavailable>(Assert.Single(_bench.Replies));
        Assert.Equal(Duration.FromSeconds(1), refusal.RetryAfter);
        Assert.Equal(1, _bench.Gate.Ledger.Count);
    }

    [Fact]
    public void A_submission_that_another_gate_has_begun_goes_on()
    {
        _bench.Receive(GateBench.GateB, new Message.ClientCall(7, 1, Submission(GateBench.GateA, 1)));

        Assert.Equal(2, _bench.Gate.Ledger.Count);
    }

    [Fact]
    public void A_repeat_waits_for_its_job()
    {
        _bench.Ask(Submission(GateBench.GateA, 0), requestId: 3);

        Assert.Equal(NodeVerdict.Duplicate, _bench.Verdict);
    }

    [Fact]
    public void An_answer_makes_room_for_the_next_submission()
    {
        var call = _bench.Sent.Select(sent => sent.Message).OfType<Message.ClientCall>().Single();
        var answer = new Message.ClientAnswer(call.CallId, new ClientResponse.OutcomeUnknown("it stopped"));
        _bench.Receive(GateBench.GateB, answer);
        _bench.Ask(Submission(GateBench.GateA, 1), requestId: 3);

        Assert.Equal(2, _bench.Gate.Ledger.Count);
    }

    [Theory]
    [InlineData(128, 128)]
    [InlineData(3000, 2060)]
    public void A_new_leader_asks_about_its_slots_a_few_at_a_time_and_forgets_none(int resumed, int asked)
    {
        var bench = new GateBench(
            config: GateConfig.Default with { SubmissionsMax = 3000, ResumedAtOnce = resumed });
        bench.Flood(2060);
        bench.Persist();
        bench.Forget();

        bench.Restart();
        Assert.Equal(asked, Reserved());
        bench.Pass(Duration.FromMilliseconds(200));
        Assert.Equal(2060, Reserved());

        int Reserved() => bench.Sent.Count(sent => sent.Message is Message.ReserveSlot);
    }

    private ClientRequest.SubmitJob Submission(NodeId leader, int number) => new(
        Specs.Job(),
        Enumerable.Range(0, 100).Select(i => KeyGens.Opaque($"key-{i}"))
            .Where(key => _bench.Topology.ReplicasOfGroup(_bench.Topology.GroupOfKey(key))[0] == leader)
            .ElementAt(number));
}

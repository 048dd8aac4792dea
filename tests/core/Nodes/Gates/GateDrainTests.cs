using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>A draining gate hands over what it leads, and goes on answering.</summary>
public sealed class GateDrainTests
{
    private static readonly Duration Soon = Duration.FromMilliseconds(300);

    private readonly GateTrio _trio = new(groups: 6);

    [Fact]
    public void Others_lead_long_before_a_silent_gate_would_be_noticed()
    {
        var gate = _trio.PrimaryOf(0);
        Order(gate, gate, isDraining: true);
        _trio.Pass(Soon);

        Assert.Empty(_trio.GateOf(gate).LedGroups);
        Assert.Equal(6, GateTrio.Gates.Sum(other => _trio.GateOf(other).LedGroups.Count));
        Assert.Equal([new DrainingNode(gate, "")], Draining(gate));
        Assert.Equal([new DrainingNode(gate, "")], Draining(_trio.AnotherThan(gate)));
    }

    [Fact]
    public void Any_gate_passes_the_order_on_and_a_draining_gate_still_takes_submissions_for_the_others()
    {
        var gate = _trio.PrimaryOf(0);
        Order(_trio.AnotherThan(gate), gate, isDraining: true);
        _trio.Pass(Soon);

        var submission = _trio.Ask(gate, new ClientRequest.SubmitJob(Specs.Job()));
        _trio.Pass(Soon);
        Assert.IsType<ClientResponse.Accepted>(_trio.ReplyTo(submission));
        Assert.Empty(_trio.GateOf(gate).LedGroups);
    }

    [Fact]
    public void A_gate_that_others_need_waits_for_those_that_drain()
    {
        var (first, second) = (GateTrio.Gates[0], GateTrio.Gates[1]);
        Order(first, first, isDraining: true);
        _trio.Pass(Duration.FromSeconds(2));
        Order(second, second, isDraining: true);
        _trio.Pass(Duration.FromSeconds(2));

        Assert.Contains(
            new DrainingNode(second, "gate-a drains too, and the others are too few; undo one drain"),
            Draining(second));
    }

    [Fact]
    public void A_gate_that_others_need_waits_for_those_that_are_down()
    {
        var (down, gate) = (GateTrio.Gates[0], GateTrio.Gates[1]);
        _trio.Crash(down);
        _trio.Pass(Duration.FromSeconds(8));
        Order(gate, gate, isDraining: true);
        _trio.Pass(Soon);
        Assert.Equal(
            [new DrainingNode(gate, "the others cannot work without it until gate-a is up")], Draining(gate));

        _trio.Start(down);
        _trio.Pass(Duration.FromSeconds(2));
        Assert.Equal([new DrainingNode(gate, "")], Draining(gate));
        Assert.Empty(_trio.GateOf(gate).LedGroups);
    }

    [Fact]
    public void A_gate_leads_again_after_the_order_was_taken_back_and_the_others_drain()
    {
        var gate = _trio.PrimaryOf(0);
        Order(gate, gate, isDraining: true);
        _trio.Pass(Soon);
        Order(gate, gate, isDraining: false);
        foreach (var other in GateTrio.Gates.Where(other => other != gate))
            Order(other, other, isDraining: true);
        _trio.Pass(Duration.FromSeconds(5));

        Assert.Equal(2, Draining(gate).Count);
        var submission = _trio.Ask(gate, new ClientRequest.SubmitJob(Specs.Job()));
        _trio.Pass(Soon);
        Assert.IsType<ClientResponse.Accepted>(_trio.ReplyTo(submission));
    }

    [Fact]
    public void A_gate_without_others_ends_its_jobs_first_and_takes_no_new_ones()
    {
        var bench = new GateBench();
        bench.Submit(Specs.Job());
        bench.Forget();
        bench.When(new NodeInput.StopAsked(Duration.FromSeconds(5)));
        Assert.DoesNotContain(bench.History, effect => effect is NodeEffect.AllowStop);

        bench.Ask(new ClientRequest.SubmitJob(Specs.Job()));
        Assert.Equal(
            "gate-a drains, and nobody can take its place",
            Assert.IsType<ClientResponse.Unavailable>(Assert.Single(bench.Replies)).Reason);

        bench.Pass(Duration.FromSeconds(6));
        Assert.Single(bench.History, effect => effect is NodeEffect.AllowStop);
    }

    [Fact]
    public void A_watch_is_answered_when_its_gate_gives_up_the_lead()
    {
        var submitted = _trio.Ask(GateTrio.Gates[0], new ClientRequest.SubmitJob(Specs.Job()));
        var job = Assert.IsType<ClientResponse.Accepted>(_trio.ReplyTo(submitted)).Job;
        var gate = _trio.PrimaryOf(job.Group);
        var seen = (ClientResponse.Status)_trio.ReplyTo(_trio.Ask(gate, new ClientRequest.GetJob(job)));
        var watch = _trio.Ask(gate, new ClientRequest.WatchJob(job, seen.Job.Revision));

        Order(gate, gate, isDraining: true);
        _trio.Pass(Soon);

        Assert.IsType<ClientResponse.Status>(_trio.ReplyTo(watch));
    }

    private void Order(NodeId asked, NodeId node, bool isDraining) => _trio.Ask(
        asked, new ClientRequest.GetCluster(LocalOnly: false) { Drain = new DrainOrder(node, isDraining) });

    private IReadOnlyList<DrainingNode> Draining(NodeId gate)
    {
        var asked = _trio.Ask(gate, new ClientRequest.GetCluster(LocalOnly: false));
        // A gate that is down does not answer.
        _trio.Pass(GateConfig.Default.ForwardDeadline + Soon);
        return Assert.IsType<ClientResponse.Cluster>(_trio.ReplyTo(asked)).Draining;
    }
}

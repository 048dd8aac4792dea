using CsCheck;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

public sealed class EligibleDatacentersTests
{
    private static readonly DatacenterCandidate Near = RoutingSamples.Dc("near", rtt: 10);
    private static readonly DatacenterCandidate Far = RoutingSamples.Dc("far", rtt: 90);
    private static readonly DatacenterCandidate Full = RoutingSamples.Full("full");

    private static readonly DatacenterCandidate Degraded =
        RoutingSamples.Dc("degraded", health: DatacenterHealth.Degraded);

    private static readonly DatacenterCandidate Silent =
        RoutingSamples.Dc("silent", rtt: 1) with { IsHealthStale = true };

    [Fact]
    public void A_silent_datacenter_comes_after_all_that_are_heard() =>
        Assert.Equal("near far degraded full silent", Join(List([Silent, Degraded, Full, Far, Near]).All));

    [Fact]
    public void Refusers_come_later_by_the_age_of_their_refusal_and_too_small_ones_last() => Assert.Equal(
        "silent full far near",
        Join(List([Silent, Full, Far, Near with { IsTooSmall = true }], refusers: ["full", "far"]).All));

    [Fact]
    public void The_datacenter_of_another_slot_is_not_eligible() =>
        Assert.Equal("far", Join(List([Far, Near], taken: "near").All));

    [Fact]
    public void A_slot_moves_to_a_finding_or_a_missing_tool_only_if_no_other_datacenter_could_run_it()
    {
        DatacenterCandidate[] all = [RoutingSamples.Blamed(Near), Near with { MissingTool = "k6" }];
        foreach (var flawed in all)
        {
            Assert.Equal("full", Join(List([Full, flawed], refusers: ["full"]).ForMoves));
            Assert.Equal("near", Join(List([Full with { IsTooSmall = true }, flawed]).ForMoves));
        }
    }

    [Fact]
    public void A_new_job_may_try_a_silent_datacenter_but_no_slot_moves_there()
    {
        var list = List([Silent]);

        Assert.Equal("silent", list.First?.Name);
        Assert.Empty(list.ForMoves);
    }

    [Fact]
    public void A_datacenter_with_a_share_is_chosen_whatever_its_rank() =>
        Assert.Equal(["silent"], List([Near, Silent]).ChooseFirst(["silent"]));

    [Fact]
    public void The_list_does_not_depend_on_the_order_of_what_is_known() => RoutingSamples.Any.Sample(known =>
        Assert.Equal(List([.. known]).All, List([.. Enumerable.Reverse(known)]).All));

    private static string Join(IEnumerable<Destination> list) =>
        string.Join(' ', list.Select(one => one.Name));

    private static EligibleDatacenters List(
        DatacenterCandidate[] known, string taken = "", List<string>? refusers = null)
    {
        var config = GateConfig.Default;
        var decision = new GateJobManager(config.Routing, config.Capacity, [])
            .Preview(RoutingSamples.Request(), RoutingSamples.View(known), Instant.Zero);
        return new EligibleDatacenters(decision, [taken], refusers ?? []);
    }
}

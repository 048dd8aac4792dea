using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Gate;
using Hyperscale.Det.Sim.Search.Census;

namespace Hyperscale.Det.Tests.Sim.Search.Census;

public sealed class CensusTests
{
    private const string Case = "NodeInput.DiskSpaceChanged";

    private readonly TypeCensus _census = new();

    [Fact]
    public void A_case_is_a_gap_until_it_occurs_and_its_flag_until_it_varies()
    {
        Assert.Equal([Case], ListGapsAfter(new NodeInput.Shutdown()));
        Assert.Equal([$"{Case}.IsFull"], ListGapsAfter(new NodeInput.DiskSpaceChanged(true)));
        Assert.Empty(ListGapsAfter(new NodeInput.DiskSpaceChanged(false)));
    }

    [Fact]
    public void A_machine_that_nobody_steps_lacks_all_its_verdicts()
    {
        _census.Expect(typeof(GateNode));

        Assert.Equal(Enum.GetValues<NodeVerdict>().Length, _census.ListGaps().Count);
    }

    [Fact]
    public void An_exception_holds_for_its_world_and_must_be_needed()
    {
        var allowed = new AllowedGaps("# A reason.\nkeys: A.* Gone (Rare)\nvsr: B");

        Assert.Equal(
            ["keys: B never occurs", $"keys: Gone is no gap; remove it from {AllowedGaps.File}"],
            allowed.ListFaults("keys", [new("A.One", "never occurs"), new("B", "never occurs")]));
    }

    [Fact]
    public void An_exception_needs_a_reason() => Assert.Throws<InvalidDataException>(
        () => new AllowedGaps("# A reason.\nkeys: A\n\nkeys: B").ListFaults("keys", []));

    private List<string> ListGapsAfter(NodeInput input)
    {
        _census.Record(typeof(GateNode), input, NodeVerdict.Accepted);
        var names = _census.ListGaps().Select(gap => gap.Name);
        return [.. names.Where(name => name.StartsWith(Case, StringComparison.Ordinal))];
    }
}

using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Tests.Sim.Search.Small;

public sealed class SmallWorldTests
{
    public static TheoryData<string> Profiles => [.. SmallProfile.All.Select(profile => profile.Name)];

    [Theory]
    [MemberData(nameof(Profiles))]
    public void A_written_plan_runs_as_its_seed_does(string name)
    {
        var plan = AllProfiles.Named(name)!.Draw(seed: 7);

        var read = AllProfiles.ReadPlan(plan.Write(), out var fault);

        Assert.Equal("", fault);
        var (first, second) = (plan.Run(), read!.Run());
        Assert.Equal((first.Hash, first.Events), (second.Hash, second.Events));
    }

    [Theory]
    [InlineData("""{ "format": 1, "profile": "cores", "seed": 1, "moves": ["dance"] }""", "'dance'; use one")]
    [InlineData("""{ "format": 2, "profile": "cores", "seed": 1, "moves": [] }""", "this build reads 1")]
    [InlineData("""{ "format": 1, "profile": "cores", "seed": 1 }""", "moves")]
    [InlineData("""{ "format": 1, "profile": "core", "seed": 1, "moves": [] }""", "no small world 'core'")]
    [InlineData("{ \"profile\": \"cores\",\n\"moves\": [\"a\" \"b\"] }", "line 2 is not valid JSON")]
    public void A_wrong_plan_is_refused_with_the_reason(string text, string reason)
    {
        Assert.Null(AllProfiles.ReadPlan(text, out var fault));
        Assert.Contains(reason, fault, StringComparison.Ordinal);
    }

    [Fact]
    public void A_failure_shrinks_to_the_moves_that_it_needs()
    {
        var profile = new SmallProfile("count", "", ["below-three"], (_, rules) => new Counter(rules));

        var small = profile.Draw(seed: 1).Shrink(TimeSpan.FromMinutes(1))!;

        Assert.Equal("below-three", small.Failure.Checker);
        Assert.Equal(["up", "up", "up"], ((SmallPlan)small.Plan).Moves);
    }

    private sealed class Counter : SmallWorld
    {
        private int _count;

        public Counter(Rules rules)
            : base(rules)
        {
            Offer("up", 1, _ => rules.Require("below-three", ++_count < 3, () => "it is 3"));
            Offer("down", 1, () => _count > 0, _ => _count--);
            Offer("rest", 5, _ => { });
        }

        public override int Length => 500;

        public override string Settings => "";

        public override Instant Now => Instant.Zero;

        public override void Finish() => _count = 0;

        public override void AddTo(ref Fingerprint fingerprint) => fingerprint.Add((long)_count);
    }
}

using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RouteLearning;

namespace Hyperscale.Det.Tests.Core.Decisions.RouteLearning;

/// <summary>What people read about routing decisions.</summary>
public sealed class RoutingTextsTests
{
    [Fact]
    public void Every_reason_has_its_own_words()
    {
        AssertDistinct(Enum.GetValues<RoutingReason>().Select(RoutingTexts.Of));
        AssertDistinct(Enum.GetValues<HealthReason>().Select(RoutingTexts.Of));
        AssertDistinct(Enum.GetValues<SpilloverReason>().Select(RoutingTexts.Of));
        AssertDistinct(Enum.GetValues<ExclusionReason>()
            .Select(reason => RoutingTexts.Of(new Exclusion("a", reason, HealthReason.NoWorker))));
    }

    private static void AssertDistinct(IEnumerable<string> texts) =>
        Assert.All(texts.GroupBy(text => text), same => Assert.Single(same));
}

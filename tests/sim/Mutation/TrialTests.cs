using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Search.Profiles;

namespace Hyperscale.Det.Tests.Sim.Mutation;

public sealed class TrialTests
{
    // Some of them were found at night, and are larger than 32 bits.
    [Fact]
    public void Scores_and_coverage_take_every_seed_of_CI() =>
        Assert.Equal(AllProfiles.InCi.SelectMany(set => set.Seeds), Trial.OfCi.Select(trial => trial.Seed));

    [Fact]
    public void Every_rare_seed_has_a_profile_that_CI_runs() =>
        Assert.Empty(
            AllProfiles.RareSeeds.ExceptBy(AllProfiles.InCi.Select(set => set.Profile), one => one.Profile));
}

using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>Each process hashes strings differently. Two runs in one process would not show that.</summary>
public sealed class SameHashTests
{
    [Fact]
    public async Task A_seed_has_one_hash_in_three_processes()
    {
        string[] replay = ["replay", "--seed", "3", "--profile", "harsh"];
        var others = Task.WhenAll(SimProcess.Run(replay), SimProcess.Run(replay));

        var own = PlanRunner.Run(PlanGenerator.Generate(3, Profile.Harsh));

        Assert.True(own.Figures.Attempts > 0);
        Assert.All(
            await others,
            other => Assert.Contains($"hash {own.Hash:x16}", other.Output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Hashes_are_listed_in_one_order_with_the_same_line_ends_on_every_system()
    {
        var others = AllProfiles.List.Select(profile => profile.Name).Except(["smoke", "ledgers"]);
        var listed = SimProcess.Run(["hashes", "--seeds", "3", "--jobs", "3", "--without", .. others]);

        var expected = Line(Profile.Smoke, 1) + Line(Profile.Ledgers, 1) + Line(Profile.Smoke, 2);

        Assert.Equal((0, expected), await listed);

        static string Line(Profile profile, ulong seed)
        {
            var run = PlanRunner.Run(PlanGenerator.Generate(seed, profile));
            return $"{profile.Name} seed {seed}: hash {run.Hash:x16}, {run.Events} events\n";
        }
    }
}

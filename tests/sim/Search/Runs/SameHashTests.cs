using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

/// <summary>Each process hashes strings differently. Two runs in one process would not show that.</summary>
[Slow]
public sealed class SameHashTests
{
    [Theory]
    [InlineData("smoke", 3)]
    [InlineData("harsh", 3, Explicit = true)]
    [InlineData("swarm", 5, Explicit = true)]
    [InlineData("load", 1, Explicit = true)]
    public async Task A_seed_has_the_same_hash_in_another_process(string profile, ulong seed)
    {
        var other = SimProcess.Run("replay", "--seed", $"{seed}", "--profile", profile);

        var own = AllProfiles.Named(profile)!.Draw(seed).Run();

        Assert.Contains($"hash {own.Hash:x16}", (await other).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hashes_are_listed_in_one_order_with_the_same_line_ends_on_every_system()
    {
        var others = AllProfiles.List.Select(profile => profile.Name).Except(["smoke", "ledgers"]);
        var listed = SimCall.Run(["hashes", "--seeds", "3", "--jobs", "3", "--without", .. others]);

        var expected = Line(Profile.Smoke, 1) + Line(Profile.Ledgers, 1) + Line(Profile.Smoke, 2);

        Assert.Equal((0, expected), await listed);

        static string Line(Profile profile, ulong seed)
        {
            var run = PlanRunner.Run(PlanGenerator.Generate(seed, profile));
            return $"{profile.Name} seed {seed}: hash {run.Hash:x16}, {run.Events} events\n";
        }
    }
}

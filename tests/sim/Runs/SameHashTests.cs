using Hyperscale.Det.Sim.Plans;
using Hyperscale.Det.Sim.Runs;

namespace Hyperscale.Det.Tests.Sim.Runs;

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
}

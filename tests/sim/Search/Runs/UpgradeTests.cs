using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;
using Hyperscale.Det.Sim.Cluster.Versions;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

public sealed class UpgradeTests
{
    [Theory]
    [InlineData("upgrade", 5, false, Explicit = true)]
    [InlineData("rollback", 1, true, Explicit = true)]
    public void Every_rule_holds_while_two_builds_work_together(string name, int builds, bool goesBack)
    {
        var profile = Profile.Named(name)!;
        var earlier = new HashSet<string?>();
        var (mixedJobs, returns) = (0, 0);
        for (var seed = 1UL; seed <= 16; seed++)
        {
            SkipWithoutHistory(profile.VariantOf(seed).Build!);
            var world = new World(PlanGenerator.Generate(seed, profile), AllCheckers.Create());
            earlier.Add(world.Plan.Build);
            var nodes = world.Hosts.Where(host => host.Place.HasDisk).ToList();
            var upgraded = new HashSet<SimHost>();
            while (!world.IsHealed)
            {
                var started = world.Processes.StartedCount;
                world.Step();
                upgraded.UnionWith(nodes.Where(node => node.IsRunning && !node.IsOtherBuild));
                returns += upgraded.RemoveWhere(node => node.IsOtherBuild);
                if (upgraded.Count > 0 && nodes.Any(node => node.IsOtherBuild))
                    mixedJobs += world.Processes.StartedCount - started;
            }

            world.Run();
            Assert.DoesNotContain(nodes, node => node.IsOtherBuild);
        }

        Assert.Equal(builds, earlier.Count);
        Assert.NotEqual(0, mixedJobs);
        Assert.Equal(goesBack, returns > 0);
    }

    [Fact]
    public void An_unknown_commit_is_named_with_what_to_do()
    {
        var missing = Assert.Throws<MissingBuildException>(() => CoreBuild.Named("no-such-commit"));

        Assert.Matches("(?s)no-such-commit.*git fetch --unshallow", missing.Message);
    }

    private static void SkipWithoutHistory(string commit)
    {
        try
        {
            CoreBuild.Named(commit);
        }
        catch (MissingBuildException missing)
        {
            Assert.Skip(missing.Message);
        }
    }
}

using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

public sealed class ArchiveTests
{
    [Fact]
    public void Every_rule_holds_while_ended_jobs_move_to_files()
    {
        var files = 0;
        for (var seed = 1UL; seed <= 10; seed++)
        {
            var world = new World(PlanGenerator.Generate(seed, Profile.Archive), AllCheckers.Create());
            world.Run();
            files += world.Hosts.Sum(host => host.Files.Kept.Count(file => file.IsArchive));
        }

        Assert.NotEqual(0, files);
    }
}

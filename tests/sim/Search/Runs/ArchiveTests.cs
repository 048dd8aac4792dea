using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Plans;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

public sealed class ArchiveTests
{
    [Fact]
    public void Ended_jobs_move_to_files_in_the_profile_for_it() => Assert.Contains(
        Enumerable.Range(1, 10),
        seed =>
        {
            var world = new World(PlanGenerator.Generate((ulong)seed, Profile.Archive), checkers: []);
            world.Run();
            return world.Hosts.Any(host => host.Files.Kept.Any(file => file.IsArchive));
        });
}

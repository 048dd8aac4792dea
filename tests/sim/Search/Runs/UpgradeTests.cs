using Hyperscale.Det.Sim.Cluster.Versions;

namespace Hyperscale.Det.Tests.Sim.Search.Runs;

public sealed class UpgradeTests
{
    [Fact]
    public void An_unknown_commit_is_named_with_what_to_do()
    {
        var missing = Assert.Throws<MissingBuildException>(() => CoreBuild.Named("no-such-commit"));

        Assert.Matches("(?s)no-such-commit.*git fetch --unshallow", missing.Message);
    }
}

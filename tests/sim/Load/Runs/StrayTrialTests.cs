using Hyperscale.Det.Sim.Load.Browsing;
using Hyperscale.Det.Sim.Load.Runs;

namespace Hyperscale.Det.Tests.Sim.Load.Runs;

public sealed class StrayTrialTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Load_and_secrets_go_only_where_the_job_says(ulong seed)
    {
        var result = LoadRunner.Run(StrayTrial.Draw(seed));

        Assert.Null(result.Failure?.Message);
        Assert.InRange(result.Judged[HostsChecker.Rule], 60, 600);
    }
}

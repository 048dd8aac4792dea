using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;

namespace Hyperscale.Det.Tests.Sim.Checkers;

public sealed class AllCheckersTests
{
    [Fact]
    public void Every_checker_watches_every_run()
    {
        var checkers = typeof(Checker).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Checker)) && !type.IsAbstract)
            // These have no rule: they only record a run, for its page, planted bugs and monitors.
            .Where(type => type.Name is not ("ToldEvents" or "PromiseWatcher" or "RetryWatcher"))
            // They only sum up what users see of a mutant, or of a crowd.
            .Where(type => type.Name is not ("SeenAnswers" or "ToldWaits"))
            // It needs an earlier cluster.
            .Where(type => type.Name != "RebuildKeepsJobs");

        Assert.Empty(checkers.Except(AllCheckers.Create().Select(checker => checker.GetType())));
    }
}

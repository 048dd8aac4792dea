using Hyperscale.Det.Sim.Checkers;

namespace Hyperscale.Det.Tests.Sim.Checkers;

public sealed class AllCheckersTests
{
    [Fact]
    public void Every_checker_watches_every_run()
    {
        var checkers = typeof(Checker).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(Checker)) && !type.IsAbstract)
            // This one has no rule: it only records a run for its page.
            .Where(type => type.Name != "WorldWatcher");

        Assert.Empty(checkers.Except(AllCheckers.Create().Select(checker => checker.GetType())));
    }
}

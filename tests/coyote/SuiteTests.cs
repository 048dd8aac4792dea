using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Search.Coyote;
using Hyperscale.Det.Sim.Search.Small;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>How the suites search. <c>hyperscale-sim ci</c> runs them at length.</summary>
public sealed class SuiteTests
{
    [Fact]
    public void Even_a_short_search_visits_every_world_of_its_suite()
    {
        var batches = SuiteRunner.BatchesOf(Suite.Failures, schedules: 20, seed: 1).ToList();

        Assert.Equal(20, batches.Sum(batch => batch.Schedules));
        Assert.Equal(
            Suite.Failures.Clusters.Select(cluster => cluster.Name).Concat(Suite.Failures.Parts).Order(),
            batches.Select(batch => batch.Worlds.Name).Distinct().Order());
    }

    [Fact]
    public void The_result_does_not_depend_on_the_number_of_threads()
    {
        var batches =
            SuiteRunner.BatchesOf(Suite.DuplicateSubmissions, 100, seed: 1, bug: PlantedBug.HastyGate);

        var (one, three) = (SuiteRunner.Run(batches, jobs: 1), SuiteRunner.Run(batches, jobs: 3));

        Assert.Equal((one.Schedules, one.Broken!.Write()), (three.Schedules, three.Broken!.Write()));
    }

    [Fact]
    public void A_cluster_has_formed_when_its_first_job_comes()
    {
        foreach (var setup in Suite.All.SelectMany(suite => suite.Clusters))
        {
            var world = new World(setup.PlanOf(seed: 1), AllCheckers.Create());

            world.RunUntil(Instant.Zero + ClusterSetup.Formed + Duration.FromMilliseconds(100));

            Assert.True(world.Clients.Accepted.Count > 0, setup.Name);
        }
    }

    [Fact]
    public void A_complete_search_tries_each_fault_before_each_move_once()
    {
        List<string> schedules = [];
        var worlds = new SmallProfile("three", "", [], (_, rules) => new ThreeSteps(rules, schedules));

        var result = new Batch(worlds, Strategy.DepthFirst, Seed: 1, int.MaxValue, Faults: 1).Run();

        Assert.Null(result.Failure);
        Assert.Equal(
            ["...", "..a.", "..b.", ".a..", ".b..", "a...", "b..."], schedules.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_complete_search_finds_a_bug_that_needs_one_repeat()
    {
        var bug = PlantedBug.HastyGate;

        var result = SuiteRunner.Complete(Suite.DuplicateSubmissions, faults: 1, seed: 1, bug).Run();

        Assert.Contains(result.Failure?.Checker, bug.Breaks);
    }

    private sealed class ThreeSteps : SmallWorld
    {
        private readonly List<string> _schedules;
        private string _made = "";

        public ThreeSteps(Rules rules, List<string> schedules)
            : base(rules)
        {
            _schedules = schedules;
            Offer("go on", 1, _ => _made += ".");
            OfferFault("a", 1, () => true, _ => _made += "a");
            OfferFault("b", 1, () => true, _ => _made += "b");
        }

        public override int Length => 10;

        public override bool IsDone => _made.Count('.') == 3;

        public override string Settings => "";

        public override Instant Now => Instant.Zero;

        public override void Finish() => _schedules.Add(_made);

        public override void AddTo(ref Fingerprint fingerprint) => fingerprint.Add(_made);
    }
}

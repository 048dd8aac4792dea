using System.Reflection;
using Hyperscale.Det.Sim.Checkers;
using Hyperscale.Det.Sim.Cluster;
using Hyperscale.Det.Sim.Cluster.Disk;
using Hyperscale.Det.Sim.Load.Runs;
using Hyperscale.Det.Sim.Mutation;
using Hyperscale.Det.Sim.Search.Profiles;
using Hyperscale.Det.Sim.Search.Runs;
using Hyperscale.Det.Sim.Search.Small;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Hyperscale.Det.Tests.Sim.Mutation;

public sealed class MutantTests
{
    private static string CoreTests =>
        Path.Combine(AppContext.BaseDirectory, "Hyperscale.Det.Tests.Core.dll");

    [Fact]
    public void Every_mutant_changes_its_file_in_exactly_one_place_and_stays_readable() =>
        Assert.All(MutantShelf.All, mutant =>
        {
            Assert.True(MutantShelf.Sources.TryGetValue(mutant.File, out var source), mutant.File);
            var changed = mutant.Apply(source!, out var fault);
            Assert.Equal("", fault);
            var faults = CSharpSyntaxTree.ParseText(changed!).GetDiagnostics();
            Assert.DoesNotContain(faults, one => one.Severity == DiagnosticSeverity.Error);
        });

    [Fact]
    public void Every_mutant_has_a_name_of_its_own_and_is_in_the_folder_that_it_changes()
    {
        var files = MutantShelf.Names("mutants/").ToList();

        Assert.All(
            MutantShelf.All, mutant => Assert.Contains($"mutants/{mutant.Folder}/{mutant.Name}", files));
        Assert.Distinct(MutantShelf.All.Select(mutant => mutant.Name));
    }

    [Fact]
    public void Every_mutant_names_checkers_that_exist()
    {
        var names = AllCheckers.Create().Select(checker => checker.Name).Concat(LoadCheckers.Names)
            .Concat(SmallProfile.All.SelectMany(profile => profile.Counted))
            .Concat(["no-exception", ClusterRebuild.Rule, StruckRepair.Rule]).ToList();

        Assert.All(
            MutantShelf.All,
            mutant => Assert.All(mutant.Checkers, checker => Assert.Contains(checker, names)));
    }

    // Otherwise nobody knows whether the rule can fail.
    [Fact]
    public void Every_rule_has_a_mutant() => Assert.Empty(
        AllCheckers.Create().Where(checker => checker.IsRule).Select(checker => checker.Name)
            .Except(MutantShelf.All.SelectMany(mutant => mutant.Checkers)));

    [Fact]
    public void Every_mutant_names_a_test_that_exists() => Assert.Empty(
        from mutant in MutantShelf.All
        where mutant.Test is not null && MutatedTest.Find(Assembly.LoadFrom(CoreTests), mutant.Test) is null
        select mutant.Name);

    [Fact]
    public void Every_mutant_names_a_profile_that_exists() => Assert.All(
        MutantShelf.All.Select(mutant => mutant.Profile).OfType<string>(),
        profile => Assert.NotNull(AllProfiles.Named(profile)));

    [Fact(Explicit = true)]
    public void Nearly_all_mutants_compile_into_one_core_whose_switches_work()
    {
        var switched = new List<string>();

        var core = MutantCompiler.Compile(MutantShelf.All, switched, out var fault);

        Assert.True(fault.Length == 0, fault);
        Assert.InRange(switched.Count, MutantShelf.All.Count * 9 / 10, MutantShelf.All.Count);
        var mutated =
            new MutatedSimulator(core).SwitchTo(switched.IndexOf("a-throttle-is-only-said-to-end") + 1);
        Assert.Equal("resource-guards", mutated.FirstFailure("guards", from: 1, count: 30)?.Checker);
    }

    [Fact(Explicit = true)]
    public void A_hunt_turns_on_one_mutant_at_a_time()
    {
        var bySeed = MutantShelf.Named("answer-before-durable")!;
        var byTest = MutantShelf.All.First(mutant => mutant.Test is not null);
        Mutant[] mutants =
        [
            bySeed, byTest,
            byTest with { Name = "harmless", Replace = $"{byTest.Find}/* the same */" },
            byTest with { Name = "untested", Test = "Kernel.InstantTests.Time_goes_backwards" },
            new(
                "broken", "core/Nodes/Client/ClientNode.cs", "=> _pending.Count;", "=> _missing.Count;",
                ["invariants"], "about"),
        ];

        var verdicts = new MutantHunt("smoke", From: 1, Seeds: 200, CoreTests)
            .Run(mutants, jobs: 1, _ => { });

        Assert.Equal([true, true, false, false, false], verdicts.Select(verdict => verdict.IsAsExpected));
        Assert.Null(verdicts[2].Fault);
        Assert.StartsWith("mutant broken does not compile", verdicts[4].Fault, StringComparison.Ordinal);
        Assert.EndsWith("core has no such test", verdicts[3].Fault, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_mutant_is_noticed_by_a_checker_or_by_a_test() => Assert.All(
        MutantShelf.All,
        mutant => Assert.True(mutant.Test is null
            ? mutant is { Seeds: null or > 0, Checkers.Count: > 0 }
            : mutant is { Seeds: null, Checkers.Count: 0 }));

    [Fact]
    public void There_are_mutants_of_ledgers_nodes_replica_and_log() => Assert.All(
        new[] { "core/Jobs/", "core/Nodes/", "core/Foundations/", "core/Decisions/" },
        folder => Assert.Contains(
            MutantShelf.All, mutant => mutant.File.StartsWith(folder, StringComparison.Ordinal)));

    [Theory]
    [InlineData("int a;", 0)]
    [InlineData("int b; int b;", 2)]
    public void A_text_that_is_not_there_once_is_an_error(string source, int times)
    {
        var mutant = new Mutant("m", "core/A.cs", "int b;", "int c;", ["invariants"], "about");

        Assert.Null(mutant.Apply(source, out var fault));
        Assert.Contains($"{times} times", fault, StringComparison.Ordinal);
    }

    [Fact]
    public void A_file_that_is_no_mutant_is_refused_with_a_reason()
    {
        Assert.False(Mutant.TryRead("m", "file: a\n--- find\nx\n--- replace\ny\n", out _, out var noChecker));
        Assert.False(Mutant.TryRead("m", "about: a\nfile: b\nchecker: c\n", out _, out var noText));

        Assert.Contains("'checker:'", noChecker, StringComparison.Ordinal);
        Assert.Contains("'--- find'", noText, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task A_planted_bug_is_found_and_replayed_in_another_process()
    {
        const string name = "answer-before-durable";
        var mutant = MutantShelf.Named(name)!;
        var verdict = new MutantHunt("smoke", From: 1, Seeds: 200).Run(mutant);

        Assert.Null(verdict.Fault);
        Assert.True(verdict.IsAsExpected, $"{name}: {verdict.Death}");
        var line = FailureLine.Of(verdict.Death!.Seed, "smoke", name);
        var (exitCode, output) = await SimProcess.Run(line.Split(' ')[1..]);

        Assert.Equal(1, exitCode);
        Assert.Contains($"hash {verdict.Death.Hash:x16}", output, StringComparison.Ordinal);
        Assert.Contains(verdict.Death.Message, output, StringComparison.Ordinal);
    }
}

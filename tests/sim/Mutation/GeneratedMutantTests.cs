using Hyperscale.Det.Sim.Mutation;
using Microsoft.CodeAnalysis.CSharp;

namespace Hyperscale.Det.Tests.Sim.Mutation;

public sealed class GeneratedMutantTests
{
    [Theory]
    [InlineData("return a < b;", "return a <= b;")]
    [InlineData("return a > 1;", "return a > 2;")]
    [InlineData("return x && y;", "return y;")]
    [InlineData("if (x) return y; return x;", "{ } return x;")]
    [InlineData("writer.Number(1, a); return x;", "{ } return x;")]
    [InlineData("return F(a, b);", "return F(b, a);")]
    [InlineData("return Math.Min(a, b);", "return Math.Max(a, b);")]
    public void A_slip_is_among_the_mutants(string body, string slip) =>
        Assert.Contains(Source(slip), MutantsOf(body).Select(mutant => mutant.Apply(Source(body), out _)));

    [Fact]
    public void Assertions_are_not_changed() => Assert.Empty(MutantsOf("Invariant.Holds(a < b);"));

    [Fact]
    public void A_mutant_keeps_its_name_when_other_code_changes() => Assert.Subset(
        MutantsOf("Go(); return a < b;").Select(mutant => mutant.Name).ToHashSet(),
        MutantsOf("return a < b;").Select(mutant => mutant.Name).ToHashSet());

    [Fact(Explicit = true)]
    public void A_sample_has_equally_many_of_each_folder_and_depends_on_its_seed()
    {
        var sample = MutantSample.Draw(4, seed: 1, ["RetriesAndBestEffort", "Scheduling"]);

        Assert.Equal([2, 2], sample.CountBy(mutant => mutant.Folder).Select(folder => folder.Value));
        Assert.All(sample, mutant => Assert.Equal(mutant.About, MutantShelf.Named(mutant.Name)!.About));
        Assert.NotEqual(sample[0].Name, MutantSample.Draw(1, seed: 2, ["RetriesAndBestEffort"])[0].Name);
    }

    [Theory]
    [InlineData("Decisions", "core/Decisions/SloHealth/TDigest.cs", true)]
    [InlineData("SloHealth", "core/Decisions/SloHealth/TDigest.cs", true)]
    [InlineData("Generator", "shell/Load/Generator/Loop/Link.cs", true)]
    [InlineData("Load", "shell/Load/Generator/Loop/Link.cs", false)]
    [InlineData("Gate", "core/Nodes/Ledgers/Gate/JobLedger.cs", false)]
    public void A_user_names_a_room_or_a_folder(string name, string file, bool isIn)
    {
        Assert.Contains(name, SourceFolders.Names);
        Assert.Equal(isIn, SourceFolders.Have([name], file));
    }

    [Fact]
    public void Every_mutant_that_is_listed_as_harmless_exists() =>
        Assert.DoesNotContain(MutantShelf.Harmless, name => MutantSample.Named(name) is null);

    // It compiles core, and runs all of Coyote's suites.
    [Fact(Explicit = true)]
    public void A_score_tells_a_catch_from_a_mutant_that_changes_nothing()
    {
        var wrong = MutantShelf.Named("a-known-key-is-free")!;
        var same = wrong with { Name = "same", Replace = $"{wrong.Find}/* the same */" };

        var scores = new MutantScoring([TrialKind.Coyote], TimeSpan.FromSeconds(5), tests: null, jobs: 1)
            .Run([wrong, same], _ => { });

        Assert.Equal([true, false], scores.Select(score => score.IsCaught));
    }

    private static string Source(string body) => $"class C {{ bool M() {{ {body} }} }}";

    private static List<Mutant> MutantsOf(string body) =>
        [.. MutantSites.In(CSharpSyntaxTree.ParseText(Source(body), path: "core/A/C.cs"))];
}

using Hyperscale.Det.Sim.Mutation;

namespace Hyperscale.Det.Tests.Sim.Mutation;

public sealed class CompiledMutantsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_mutant_is_found_by_its_name_and_those_of_other_builds_go()
    {
        var ofOtherBuild = Path.Combine(_folder, "other-build.dll");
        File.WriteAllText(ofOtherBuild, "");

        Assert.Null(new CompiledMutants(_folder).Keep("a/b: c", [1, 2]));

        Assert.Equal([1, 2], new CompiledMutants(_folder).Find("a/b: c"));
        Assert.Null(new CompiledMutants(_folder).Find("another"));
        Assert.False(File.Exists(ofOtherBuild));
    }
}

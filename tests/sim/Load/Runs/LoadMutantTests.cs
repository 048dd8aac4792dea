using Hyperscale.Det.Sim.Mutation;

namespace Hyperscale.Det.Tests.Sim.Load.Runs;

public sealed class LoadMutantTests
{
    [Fact(Explicit = true)]
    public async Task A_bug_in_the_generator_prints_its_rule_its_command_and_a_small_job_file()
    {
        var mutant = MutantShelf.Named("one-address-gets-all-connections")!;

        var (exitCode, output) = await SimProcess.Run(
            "run", "--profile", "load", "--seeds", "20", "--twice-every", "0", "--mutant", mutant.Name);

        Assert.StartsWith("shell/Load/Generator/", mutant.File, StringComparison.Ordinal);
        Assert.Equal(1, exitCode);
        Assert.Matches(
            $@"(?m)^shape: .*\nhyperscale-sim replay --seed \d+ --profile load --mutant {mutant.Name}\r?\n"
            + @"\d+ requests and troubles became \d+, in \d+ runs:\r?\n  \{\s*""name""",
            output);
    }
}

using Hyperscale.Det.Sim.Cli;

namespace Hyperscale.Det.Tests.Sim.Cli;

public sealed class PathArgumentTests
{
    [Theory]
    [InlineData("out/plan-1.json", false, "out/plan-1.json")]
    [InlineData("my $HOME/plan.json", false, "'my $HOME/plan.json'")]
    [InlineData("Ann's.json", false, @"'Ann'\''s.json'")]
    [InlineData(@"a\b.json", false, @"'a\b.json'")]
    [InlineData("-plan.json", false, "./-plan.json")]
    [InlineData(@"C:\runs\plan.json", true, @"C:\runs\plan.json")]
    [InlineData(@"C:\R&D (old)\plan.json", true, "\"C:\\R&D (old)\\plan.json\"")]
    public void A_printed_path_is_one_argument(string path, bool isWindows, string printed) =>
        Assert.Equal(printed, PathArgument.Of(path, isWindows));
}

using Hyperscale.Det.Shell.Platform.Portable;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Tests.Shell.Platform;

public sealed class BatchFileTests
{
    [Theory]
    [InlineData("--json", "--json")]
    [InlineData("", "\"\"")]
    [InlineData("a&calc", "\"a&calc\"")]
    [InlineData("a\"&calc", "\"a\"\"&calc\"")]
    [InlineData(@"C:\my jobs\", @"""C:\my jobs\\""")]
    public void An_argument_stays_text_for_cmd(string argument, string quoted) => Assert.Equal(
        $"/d /v:off /s /c \"run.cmd {quoted}\"", BatchFile.StartOf("run.cmd", [argument]).Arguments);

    [Theory]
    [InlineData("%PATH%")]
    [InlineData("a\nb")]
    public void An_argument_that_cmd_would_change_is_refused(string argument) =>
        Assert.Throws<ProgramStartException>(() => BatchFile.StartOf("run.cmd", [argument]));
}

using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Workloads;

public sealed class WorkloadEnvironmentTests
{
    // Names that no runtime knows, as other tests start processes at the same time.
    private static readonly string[] Settings = ["DOTNET_ofATest", "COMPlus_ofATest", "CORECLR_ofATest"];

    [Fact]
    public async Task Runtime_settings_reach_the_command_of_a_user_and_no_process_of_ours()
    {
        foreach (var name in Settings) Environment.SetEnvironmentVariable(name, "1");
        try
        {
            var own = WorkloadConfigs.OwnEnvironment();
            Assert.DoesNotContain(own, variable => variable.Contains("ofATest", StringComparison.Ordinal));
            Assert.Contains("DOTNET_gcServer=0", own);
            Assert.Contains(own, variable => variable.StartsWith("PATH=", StringComparison.Ordinal));

            await using var attempts = new Attempts();
            var exited = await attempts.RunAsync(
                Attempts.Shell("echo $DOTNET_ofATest $COMPlus_ofATest $CORECLR_ofATest $DOTNET_gcServer"));
            Assert.Equal("1 1 1\n", Attempts.Text(exited));
        }
        finally
        {
            foreach (var name in Settings) Environment.SetEnvironmentVariable(name, null);
        }
    }

    [Fact]
    public void Our_processes_find_the_runtime_where_the_user_has_it()
    {
        const string Name = "DOTNET_ROOT_OFATEST";
        Environment.SetEnvironmentVariable(Name, "/somewhere");
        Assert.Contains($"{Name}=/somewhere", WorkloadConfigs.OwnEnvironment());
        Environment.SetEnvironmentVariable(Name, null);
    }
}

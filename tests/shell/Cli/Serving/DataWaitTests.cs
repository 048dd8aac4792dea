using System.Runtime.InteropServices;
using Hyperscale.Det.Tests.Shell.Cli.Bundles;

namespace Hyperscale.Det.Tests.Shell.Cli.Serving;

[NeedsLinux]
[Slow]
public sealed class DataWaitTests : IDisposable
{
    private readonly SetupFolder _folder = new();

    private string Config => Path.Combine(_folder.Host, "gate-1.json");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_node_waits_while_it_is_held_and_then_until_its_disk_is_recovered()
    {
        await _folder.SetUpAsync(_folder.Local(3, 1, 0));
        var hold = new FileInfo($"{_folder.Node("gate-1").DataDirectory}.hold");
        hold.Directory!.Create();
        hold.Create().Close();
        await using var gate = Start();

        await gate.ErrorAsync("it is held for a repair");
        hold.Delete();
        await gate.ErrorAsync($"run 'hyperscale recover --config {Config}' here");
        SetupFolder.Passed(await SetupFolder.RunAsync("recover", "--config", Config));

        await gate.LineAsync("gate-1: ready");
    }

    [Fact]
    public async Task A_node_that_waits_stops_on_a_signal_and_has_made_no_directory()
    {
        await _folder.SetUpAsync(_folder.Local(1, 1, 0));
        await using var gate = Start();
        await gate.ErrorAsync("waits to start");

        gate.Signal(PosixSignal.SIGTERM);

        Assert.Equal(0, (await gate.EndAsync()).Code);
        Assert.False(Directory.Exists(_folder.Node("gate-1").DataDirectory));
    }

    private CliProcess Start() =>
        CliProcess.StartWith(("HYPERSCALE_WAIT_FOR_DATA", "true"), "gate", "--config", Config);
}

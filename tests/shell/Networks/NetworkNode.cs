using System.Runtime.InteropServices;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Networks;

/// <summary>A node of a <see cref="NetworkCluster"/>, alone on its host.</summary>
/// <param name="Datacenter">Empty for a gate.</param>
/// <param name="File">Its node file.</param>
internal sealed record NetworkNode(string Id, string Role, string Datacenter, TestHost Host, string File)
{
    private CliProcess? _process;

    /// <summary>The process that was started last.</summary>
    public CliProcess Process => _process ?? throw new InvalidOperationException($"{Id} was not started");

    /// <param name="variables">Settings, each as NAME=VALUE.</param>
    /// <param name="program">Another build; null for this one.</param>
    public async Task StartAsync(IEnumerable<string>? variables = null, string? program = null)
    {
        await KillAsync();
        _process = Host.Start(variables ?? [], [Role, "--config", File], program);
        await _process.LineAsync("ready");
    }

    /// <summary>Asks it to end, and starts this build.</summary>
    public async Task ReplaceAsync()
    {
        Process.Signal(PosixSignal.SIGTERM);
        await Process.EndAsync();
        await StartAsync();
    }

    /// <summary>Ends its processes at once, and gives their log to the test's output.</summary>
    public async Task KillAsync()
    {
        if (_process is not { } process) return;
        _process = null;
        await process.DisposeAsync();
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', process.ErrorLines));
    }
}

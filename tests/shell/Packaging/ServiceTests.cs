using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Cli.Bundles;

namespace Hyperscale.Det.Tests.Shell.Packaging;

/// <summary>What the units of the Debian package expect of the program. <c>tests/deployments/debian</c> runs
/// them under a real systemd.</summary>
[NeedsNative]
public sealed class ServiceTests : IDisposable
{
    private readonly SetupFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact(Explicit = true)]
    public async Task Nodes_tell_that_they_are_ready_and_ask_for_their_drain_but_commands_get_no_socket()
    {
        await _folder.SetUpAsync(_folder.Local(1, 1, 1) + "settings: { DRAIN_TIMEOUT_SECONDS: 600 }");
        var name = $"hyperscale-test-{Guid.NewGuid()}";
        using var systemd = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint($"\0{name}"));
        await using var host = CliProcess.StartWith(
            ("NOTIFY_SOCKET", $"@{name}"), "up", _folder.Host, "--init");

        Assert.Contains("READY=1", await MessageWithAsync(systemd, "STATUS=ready"));
        await _folder.AskAsync("watch", await _folder.SubmitAsync("look", "! printenv NOTIFY_SOCKET"));
        host.Signal(PosixSignal.SIGTERM);

        Assert.Contains("EXTEND_TIMEOUT_USEC=630000000", await MessageWithAsync(systemd, "STOPPING=1"));
        Assert.Equal(0, (await host.EndAsync()).Code);
    }

    [Theory]
    [InlineData("no-such-user", true)]
    [InlineData("nobody", false)]
    public async Task The_check_warns_of_a_user_that_this_host_lacks(string user, bool isMissing)
    {
        await _folder.SetUpAsync(_folder.Local(1, 1, 1, commands: $"user: {user}"));

        var result = await SetupFolder.RunAsync(
            ["config", "check", .. Directory.GetFiles(_folder.Host, "*.json")]);

        Assert.Equal(0, result.Code);
        Assert.Equal(isMissing, result.Error.Contains($"has no user '{user}'", StringComparison.Ordinal));
    }

    private static async Task<string[]> MessageWithAsync(Socket socket, string line)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var buffer = new byte[4096];
        while (true)
        {
            var count = await socket.ReceiveAsync(buffer, late.Token);
            var lines = Encoding.UTF8.GetString(buffer, 0, count).Split('\n');
            if (lines.Contains(line)) return lines;
        }
    }
}

using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>The computer that this process runs on.</summary>
/// <param name="lookUp">Null asks the system's resolver.</param>
internal class SystemHost(Func<string, CancellationToken, Task<IPAddress[]>>? lookUp = null) : ILoadHost
{
    public ISockets Sockets => Os.Sockets;

    // The stopwatch reads the monotonic clock in nanoseconds on Linux.
    public long Nanoseconds => Os.IsNative ? Stopwatch.GetTimestamp() : Os.Clock.GetTimestamp();

    public WallTime Wall => new(DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());

    public long? OpenFilesMax => Os.Process.OpenFilesMax;

    public virtual int Processors => Os.Process.CpuTimes().UsableProcessors;

    public virtual IDisposable Follow(string name, Func<IPAddress[], Duration> take)
    {
        var following = new Following();
        var end = following.End;
        _ = Task.Run(() => FollowAsync(name, take, end));
        return following;
    }

    public byte[]? ReadFile(string? directory, string name) =>
        directory is not null && Path.Combine(directory, name) is var path && File.Exists(path)
            ? File.ReadAllBytes(path)
            : null;

    public void FillRandom(Span<byte> bytes) => RandomNumberGenerator.Fill(bytes);

    private async Task FollowAsync(string name, Func<IPAddress[], Duration> take, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            var found = await LookUpAsync(name, end);
            if (end.IsCancellationRequested) return;
            await Task.Delay(TimeSpan.FromMilliseconds(take(found).Milliseconds), end)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<IPAddress[]> LookUpAsync(string name, CancellationToken end)
    {
        try
        {
            var found = await (lookUp ?? Dns.GetHostAddressesAsync)(name, end);
            // Both loopback addresses are called so, whatever the hosts file says (RFC 6761, 6.3).
            return name == "localhost"
                ? [.. found.Union([IPAddress.IPv6Loopback, IPAddress.Loopback])]
                : found;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException or ArgumentException)
        {
            // Not every system knows that these names are loopback too.
            return $".{name.TrimEnd('.')}".EndsWith(".localhost", StringComparison.Ordinal)
                ? [IPAddress.Loopback, IPAddress.IPv6Loopback]
                : [];
        }
    }

    private sealed class Following : IDisposable
    {
        private readonly CancellationTokenSource _end = new();

        public CancellationToken End => _end.Token;

        public void Dispose()
        {
            _end.Cancel();
            _end.Dispose();
        }
    }
}

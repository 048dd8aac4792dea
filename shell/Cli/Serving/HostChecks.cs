using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Shell.Platform;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Shell.Cli.Serving;

/// <summary>Looks at what a node needs of its host, and says what to do where that is missing.</summary>
/// <remarks>Each check changes nothing that stays.</remarks>
internal static class HostChecks
{
    private const long Megabyte = 1024 * 1024;
    private const long FreeMin = 512 * Megabyte;
    private const int Syncs = 20;
    private const double SyncMillisecondsMax = 20;
    private const double ClockSecondsMax = 2;
    private const long OpenFilesMin = 16_384;
    private const int PortsMin = 20_000;

    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(3);

    /// <param name="node">Null if no configuration file is given.</param>
    public static async Task<IReadOnlyList<HostCheckJson>> LookAsync(
        NodeSettings? node, IReadOnlyList<Uri> gates, GateTrust trust, CancellationToken cancellation)
    {
        var checks = new List<HostCheckJson>();
        if (node is { DataDirectory.Length: > 0 }) checks.AddRange(Disk(node.DataDirectory));
        if (OperatingSystem.IsLinux()) checks.AddRange(OpenFiles(), OutgoingPorts());
        foreach (var address in new[] { node?.Listen, node?.HttpListen })
            if (address is { Port: > 0 }) checks.Add(Listen(address));
        if (node?.Tls is not null) checks.Add(Certificate(node));
        if (node is not null) checks.AddRange(await PeerChecks.LookAsync(node, cancellation));
        foreach (var gate in gates) checks.Add(await ClockAsync(gate, trust, cancellation));
        return checks;
    }

    private static IEnumerable<HostCheckJson> Disk(string directory)
    {
        // Before the first start it does not exist.
        while (!Directory.Exists(directory)) directory = Path.GetDirectoryName(directory)!;
        var free = new DriveInfo(directory).AvailableFreeSpace;
        yield return Of(
            "disk", $"{free / Megabyte} MiB free for {directory}",
            free < FreeMin ? $"free some space: a gate or manager needs {FreeMin / Megabyte} MiB" : null);
        yield return Sync(directory);
    }

    private static HostCheckJson Sync(string directory)
    {
        var path = Path.Combine(directory, $".hyperscale-doctor-{Environment.ProcessId}");
        try
        {
            var usual = TimeSyncs(path).Order().ElementAt(Syncs / 2);
            return Of(
                "fsync", string.Create(CultureInfo.InvariantCulture, $"{usual:0.0} ms for a write to disk"),
                usual > SyncMillisecondsMax
                    ? "put the data directory on a faster disk, such as a local SSD: new jobs wait for it"
                    : null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Fail(
                "fsync", $"cannot write to {directory}: {e.Message}",
                "let this user write there, and check the disk");
        }
    }

    /// <returns>In milliseconds.</returns>
    private static List<double> TimeSyncs(string path)
    {
        var times = new List<double>();
        var block = new byte[4096];
        var file = Os.Files.CreateFile(path);
        try
        {
            for (var i = 0; i < Syncs; i++)
            {
                var began = Stopwatch.GetTimestamp();
                Os.Files.Write(file, path, (long)i * block.Length, block);
                Os.Files.SyncData(file, path);
                times.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
            }

            return times;
        }
        finally
        {
            Os.Files.Close(file, path);
            Os.Files.Delete(path);
        }
    }

    [SupportedOSPlatform("linux")]
    private static HostCheckJson OpenFiles()
    {
        var line = Array.Find(
            File.ReadAllLines("/proc/self/limits"),
            line => line.StartsWith("Max open files", StringComparison.Ordinal));
        // The first number is the limit in force.
        var isLimited = long.TryParse(
            line?.Split(' ', StringSplitOptions.RemoveEmptyEntries).ElementAtOrDefault(3), NumberStyles.None,
            CultureInfo.InvariantCulture, out var limit);
        return Of(
            "open files", isLimited ? $"at most {limit}" : "no limit",
            isLimited && limit < OpenFilesMin
                ? $"allow {OpenFilesMin} or more, with LimitNOFILE of systemd or with ulimit -Hn: each "
                    + "connection of a load test is one"
                : null);
    }

    [SupportedOSPlatform("linux")]
    private static HostCheckJson OutgoingPorts()
    {
        var range = File.ReadAllText("/proc/sys/net/ipv4/ip_local_port_range")
            .Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)
            .Select(text => int.Parse(text, CultureInfo.InvariantCulture)).ToList();
        var count = range[1] - range[0] + 1;
        return Of(
            "outgoing ports", $"{count} for connections to one target",
            count < PortsMin ? "widen them: sysctl net.ipv4.ip_local_port_range='10240 65535'" : null);
    }

    private static HostCheckJson Listen(IPEndPoint address)
    {
        try
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            socket.Bind(address);
            return Of("address", $"{address} is free", null);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return Of(
                "address", $"{address} is in use",
                "this is right if the node runs; else stop the other program or change the port");
        }
        catch (SocketException e)
        {
            return Fail(
                "address", $"{address} cannot be used: {e.Message}", "use an address of this host");
        }
    }

    private static HostCheckJson Certificate(NodeSettings node)
    {
        const string renew = "make new ones with 'hyperscale certs --renew'";
        try
        {
            var held = CertificateJson.Of(
                NodeCertificates.Of(node, TimeProvider.System, NullLogger.Instance)!.Report());
            return Of(
                "certificate", $"{node.Tls!.Certificate} is valid until {CertificateFaults.Date(held.End)}",
                held.Problem == CertificateJson.AuthorityEnds
                    ? $"a CA certificate expires on {CertificateFaults.Date(held.AuthorityEnd)}; replace it"
                    : held.Problem is null ? null : renew);
        }
        catch (ConfigException e)
        {
            return Fail("certificate", e.Message.ReplaceLineEndings(" "), renew);
        }
    }

    private static async Task<HostCheckJson> ClockAsync(
        Uri gate, GateTrust trust, CancellationToken cancellation)
    {
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = trust.Options() })
        {
            Timeout = AnswerMax,
        };
        try
        {
            using var answer = await http.GetAsync(new Uri(gate, "/livez"), cancellation);
            if (answer.Headers.Date is not { } date)
                return Fail("clock", $"{gate} reports no time", "check that the URL is that of a gate");
            // The answer has whole seconds, so the middle of the second is meant.
            var ahead = (DateTimeOffset.UtcNow - date).TotalSeconds - 0.5;
            return Of(
                "clock",
                Math.Abs(ahead) <= ClockSecondsMax
                    ? $"as that of {gate}"
                    : string.Create(
                        CultureInfo.InvariantCulture,
                        $"{Math.Abs(ahead):0} s {(ahead > 0 ? "ahead of" : "behind")} that of {gate}"),
                Math.Abs(ahead) <= ClockSecondsMax
                    ? null
                    : "set the clocks of all hosts by NTP, for example with chrony");
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            return Fail("clock", $"{gate} does not answer", "check the URL, and that the gate runs");
        }
    }

    public static HostCheckJson Fail(string name, string finding, string advice) =>
        new(name, finding, advice) { IsFailed = true };

    private static HostCheckJson Of(string name, string finding, string? advice) =>
        new(name, finding, advice);
}

using System.Collections.Concurrent;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>The addresses of a node's peers: what its file says now.</summary>
/// <remarks>It reads the file every few seconds, because not every file system reports changes. All other
/// fields count from the next start.</remarks>
internal sealed partial class AddressWatch : IDisposable
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly object _gate = new();
    private readonly ConcurrentDictionary<NodeId, PeerAddress> _addresses;
    private readonly string _file;
    private readonly NodeSettings _node;
    private readonly ILogger _logger;
    private readonly Timer _timer;
    private string? _seen;

    /// <param name="node">What <paramref name="file"/> said at the start.</param>
    public AddressWatch(string file, NodeSettings node, ILogger logger)
    {
        (_file, _node, _logger) = (file, node, logger);
        _addresses = new ConcurrentDictionary<NodeId, PeerAddress>(node.Addresses);
        _timer = new Timer(_ => Look(), null, Interval, Interval);
    }

    /// <summary>The node's settings, with addresses that follow the file.</summary>
    public NodeSettings Settings => _node with { Addresses = _addresses };

    /// <summary>Takes over the addresses that are new in the file, and says why when it cannot.</summary>
    public void Look()
    {
        lock (_gate)
        {
            try
            {
                if (TryRead() is not { } text || !IsNews(text)) return;
                Take(NodeSettingsReader.Read(_file));
            }
            catch (ConfigException e)
            {
                Kept(_logger, _node.Id, e.Message.ReplaceLineEndings("; "));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                if (IsNews(e.Message)) Kept(_logger, _node.Id, e.Message);
            }
        }
    }

    /// <summary>Takes over the new addresses of known peers.</summary>
    public static void Follow(
        ConcurrentDictionary<NodeId, PeerAddress> addresses, NodeSettings now, ILogger logger)
    {
        foreach (var (peer, address) in now.Addresses)
        {
            if (!addresses.TryGetValue(peer, out var known) || known == address) continue;
            addresses[peer] = address;
            Moved(logger, now.Id, peer, address);
        }
    }

    public void Dispose() => _timer.Dispose();

    /// <summary>Null for a pipe, which can be read only once.</summary>
    private string? TryRead()
    {
        if (new FileInfo(_file).Length == 0) return null;
        using var reader = new StreamReader(_file);
        return reader.BaseStream.CanSeek ? reader.ReadToEnd() : null;
    }

    private bool IsNews(string seen) => Interlocked.Exchange(ref _seen, seen) != seen;

    private void Take(NodeSettings now)
    {
        if (now.Topology.ClusterId != _node.Topology.ClusterId)
        {
            Kept(_logger, _node.Id, $"{_file} is now for cluster '{now.Topology.ClusterId}'");
            return;
        }

        Follow(_addresses, now, _logger);
    }

    [LoggerMessage(70, LogLevel.Information, "{Node}: the address of {Peer} is now {Address}")]
    private static partial void Moved(ILogger logger, NodeId node, NodeId peer, PeerAddress address);

    [LoggerMessage(71, LogLevel.Warning,
        "{Node}: cannot use its node file, and keeps the addresses that it has: {Reason}")]
    private static partial void Kept(ILogger logger, NodeId node, string reason);
}

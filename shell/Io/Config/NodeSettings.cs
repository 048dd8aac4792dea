using System.Globalization;
using System.Net;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Io.Config;

/// <summary>What a configuration file says about one node and the cluster it belongs to.</summary>
/// <param name="Datacenter">Empty on gates.</param>
/// <param name="Listen">Where peers connect; null on workers that only dial.</param>
/// <param name="HttpListen">Where clients connect. Managers and workers serve only probes and
/// metrics there, and need none.</param>
/// <param name="DataDirectory">Absolute path of the log's directory; empty on workers.</param>
/// <param name="Cores">Cores that a worker offers; 0 on other nodes.</param>
public sealed record NodeSettings(
    NodeId Id,
    NodeRole Role,
    string Datacenter,
    IPEndPoint? Listen,
    IPEndPoint? HttpListen,
    string DataDirectory,
    int Cores,
    Topology Topology,
    IReadOnlyDictionary<NodeId, PeerAddress> Addresses,
    ReadSettings Settings)
{
    /// <summary>What files and directories of a node are called in bundles.</summary>
    public static string FileNameOf(string nodeId) => nodeId.Replace('/', '.');

    /// <summary>The files of the node's TLS; null without TLS.</summary>
    public TlsFiles? Tls { get; init; }

    /// <summary>How workers join with a token; null if this node takes no part in that.</summary>
    public JoinSettings? Join { get; init; }

    /// <summary>Whether its ports without TLS or tokens serve everybody, and not only its own user.</summary>
    public bool IsOpen { get; init; }

    /// <summary>Absolute path of the file with the tokens that a gate accepts; null if it asks for
    /// none.</summary>
    public string? TokensFile { get; init; }

    /// <summary>Whether clients of this gate need a token.</summary>
    public bool AsksForTokens => TokensFile is not null;

    /// <summary>Where jobs may send load; null for everywhere.</summary>
    public AllowedTargets? AllowedTargets { get; init; }

    /// <summary>Which commands of jobs a worker runs, and how; null if its operator has not said.</summary>
    public CommandRules? Commands { get; init; }

    /// <summary>Whether the node is part of <c>run</c> or <c>dev</c>, and so has no file.</summary>
    public bool IsEmbedded { get; init; }
}

/// <summary>Where a peer is dialled: a host name or IP address and a port.</summary>
public sealed record PeerAddress(string Host, int Port)
{
    /// <summary>What <see cref="TryParse"/> accepts, for error messages.</summary>
    public const string Grammar =
        "host:port with a host name or IP address (IPv6 in brackets) and a port from 1 to 65535";

    /// <summary>The IP address; null if the host is a name that has to be looked up.</summary>
    public IPAddress? Ip =>
        Host == "localhost" ? IPAddress.Loopback : IPAddress.TryParse(Host, out var ip) ? ip : null;

    /// <summary>Whether only its own machine can reach it.</summary>
    public bool IsLoopback => Ip is { } ip && IPAddress.IsLoopback(ip);

    public static bool TryParse(string text, out PeerAddress address)
    {
        address = null!;
        var colon = text.LastIndexOf(':');
        if (colon <= 0) return false;
        var host = text[..colon];
        var digits = text.AsSpan(colon + 1);
        var isPort = ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var port);
        if (!isPort) return false;
        var isBracketed = host.StartsWith('[') && host.EndsWith(']');
        if (isBracketed) host = host[1..^1];
        var kind = Uri.CheckHostName(host);
        if (port == 0 || kind == UriHostNameType.Unknown) return false;
        if (isBracketed != (kind == UriHostNameType.IPv6)) return false;
        address = new PeerAddress(host, port);
        return true;
    }

    public static PeerAddress Of(IPEndPoint endpoint) => new(endpoint.Address.ToString(), endpoint.Port);

    public override string ToString() => Host.Contains(':', StringComparison.Ordinal)
        ? string.Create(CultureInfo.InvariantCulture, $"[{Host}]:{Port}")
        : string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}

/// <summary>A configuration that cannot be used; the message names the file, every fault in it and what is
/// allowed.</summary>
public sealed class ConfigException(string message) : Exception(message);

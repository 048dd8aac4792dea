using System.Net;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;

namespace Hyperscale.Det.Shell.Load.Generator;

/// <summary>What the generator does with a request. Code that checks or converts a job asks here, so that
/// both agree.</summary>
public static class RequestRules
{
    /// <inheritdoc cref="Origin.HostHeader"/>
    public static string HostHeader(Uri uri) => Origin.HostHeader(uri);

    /// <inheritdoc cref="RequestTarget.Encoded"/>
    public static string EncodedTarget(string target) => RequestTarget.Encoded(target);

    /// <inheritdoc cref="TargetAddresses.IsAllowed"/>
    public static bool IsAllowed(AllowedTargets? allowed, string host, IPAddress address, int port) =>
        TargetAddresses.IsAllowed(allowed, host, address, port);

    /// <summary>Reads the files for TLS. Returns when the client's certificate is valid; null without
    /// one.</summary>
    /// <exception cref="InvalidDataException">A file cannot be used; the message says why.</exception>
    public static (DateTimeOffset From, DateTimeOffset Until)? CheckTls(
        TlsSpec tls, Func<string, string> pathOf) => new TlsSettings(tls, pathOf).OwnValidity;
}

using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <summary>Decides which gates' certificates to trust: those of one file's authorities, or of the
/// system's.</summary>
internal sealed class GateTrust
{
    public const string Variable = "HYPERSCALE_CA";

    private readonly X509Certificate2Collection? _authorities;

    // Their file; without one, the option that would name it.
    private readonly string _source;

    private GateTrust(X509Certificate2Collection? authorities, string source) =>
        (_authorities, _source) = (authorities, source);

    /// <summary>Trusts whom the system trusts.</summary>
    public static GateTrust OfSystem { get; } = new(null, ClientWords.CommandLine.Authority);

    /// <param name="file">Of <c>--ca</c>; null where it is not given.</param>
    /// <exception cref="Shell.Io.Config.ConfigException">The file cannot be used.</exception>
    public static GateTrust Of(string? file, ClientWords? words = null)
    {
        file ??= Environment.GetEnvironmentVariable(Variable)?.Trim();
        return string.IsNullOrEmpty(file)
            ? new GateTrust(null, (words ?? ClientWords.CommandLine).Authority)
            : new GateTrust(LoadedCertificate.Certificates(TlsTexts.Read(file), file), file);
    }

    public SslClientAuthenticationOptions Options() => new()
    {
        CertificateChainPolicy = _authorities is null ? null : CertificateFaults.PolicyOf(_authorities),
        RemoteCertificateValidationCallback = Judge,
    };

    /// <summary>Why a request could not be sent, for the user.</summary>
    public static string Describe(HttpRequestException fault)
    {
        var cause = fault.InnerException ?? fault;
        // Windows has a long sentence for it, in the user's language.
        if (cause is SocketException { SocketErrorCode: SocketError.ConnectionRefused })
            return "Connection refused";
        if (fault.HttpRequestError != HttpRequestError.SecureConnectionError) return cause.Message;
        return cause is UntrustedGateException
            ? cause.Message
            : $"no HTTPS there ({cause.GetBaseException().Message}); if the gate has no \"tls\" in its file, "
                + "use http://";
    }

    private bool Judge(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        var host = ((SslStream)sender).TargetHostName;
        var fault = CertificateFaults.Of(certificate, chain, errors, host);
        // An exception reaches the user with its message; a plain refusal would not say why.
        if (fault is not null) throw new UntrustedGateException(Advise(fault));
        // A worker can have the host of a gate. The certificate of a load balancer names no node.
        if (CertificateNames.NodesOf((X509Certificate2)certificate!) is { Count: > 0 } nodes
            && !nodes.Any(CertificateNames.IsGate))
            throw new UntrustedGateException(
                $"it is not a gate; its certificate is for {CertificateNames.List(nodes)}");
        return errors == SslPolicyErrors.None;
    }

    private string Advise(string fault)
    {
        if (!fault.Contains("another CA", StringComparison.Ordinal)) return fault;
        return _authorities is null
            ? $"{fault}; name the ca.crt of the cluster with {_source} or {Variable}"
            : $"{fault}, not from {_source}";
    }
}

/// <summary>The certificate of a gate is not accepted; the message says why.</summary>
internal sealed class UntrustedGateException(string message) : AuthenticationException(message);

using System.Net;
using System.Net.Http.Json;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Node.Joining;

/// <summary>Asks one gate for a worker's certificate. The secret goes only to a gate of the authority that
/// the token names.</summary>
internal static class JoinClient
{
    public const string Path = "/v1/join";

    private const int AnswerBytesMax = 1024 * 1024;

    private static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(15);

    /// <param name="known">The authorities from an earlier answer; null before the first.</param>
    /// <exception cref="JoinException">The gate gave no certificate.</exception>
    public static async Task<JoinGrant> AskAsync(
        Uri gate, JoinSecret token, string? known, JoinRequest request, CancellationToken cancellation)
    {
        try
        {
            var trusted = known is null
                ? await PinnedAsync(gate, token, cancellation)
                : LoadedCertificate.Certificates(known, "the gate's CA");
            using var client = ClientOf(CertificateFaults.PolicyOf(trusted), IsGate);
            client.DefaultRequestHeaders.Authorization = new("Bearer", token.Secret);
            using var answer = await client.PostAsJsonAsync(
                new Uri(gate, Path), request, JoinJson.Default.JoinRequest, cancellation);
            await CheckAsync(answer, cancellation);
            return await answer.Content.ReadFromJsonAsync(JoinJson.Default.JoinGrant, cancellation)
                ?? throw new JsonException("it is null");
        }
        catch (HttpRequestException e)
        {
            throw e.InnerException as JoinException ?? new JoinException(
                e.HttpRequestError == HttpRequestError.SecureConnectionError
                    ? $"no HTTPS there: {e.GetBaseException().Message}"
                    : e.GetBaseException().Message,
                isRefusal: false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new JoinException($"no answer within {AnswerWithin.TotalSeconds:0} s", isRefusal: false);
        }
        catch (Exception e) when (e is JsonException or ConfigException or InvalidOperationException)
        {
            throw new JoinException($"the response is not from a gate: {e.Message}", isRefusal: true);
        }
    }

    /// <summary>Fetches the authority from a server that is not trusted yet. Only the pin makes it
    /// count.</summary>
    private static async Task<X509Certificate2Collection> PinnedAsync(
        Uri gate, JoinSecret token, CancellationToken cancellation)
    {
        using var client = ClientOf(CertificateFaults.PolicyOf([]), (_, shown, _, _) => shown is not null);
        using var answer = await client.GetAsync(new Uri(gate, Path), cancellation);
        await CheckAsync(answer, cancellation);
        var offer = await answer.Content.ReadFromJsonAsync(JoinJson.Default.JoinOffer, cancellation);
        var offered = LoadedCertificate.Certificates(offer?.Authority ?? "", "the response");
        return offered.Any(token.Pins)
            ? [.. offered.Where(token.Pins)]
            : throw Untrusted("the token is for a cluster with another certificate authority");
    }

    private static bool IsGate(object tls, X509Certificate? shown, X509Chain? chain, SslPolicyErrors errors)
    {
        // An exception reaches the user with its message; a plain refusal would not say why.
        if (CertificateFaults.Of(shown, chain, errors, ((SslStream)tls).TargetHostName) is { } fault)
            throw Untrusted(fault);
        return CertificateNames.NodesOf((X509Certificate2)shown!).Any(CertificateNames.IsGate)
            ? errors == SslPolicyErrors.None
            : throw Untrusted("its certificate is not that of a gate");
    }

    private static JoinException Untrusted(string fault) =>
        new($"{fault}; the token was not sent", isRefusal: true);

    private static HttpClient ClientOf(X509ChainPolicy policy, RemoteCertificateValidationCallback judge) =>
        new(new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            SslOptions = new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = policy,
                RemoteCertificateValidationCallback = judge,
                AllowTlsResume = false,
            },
        })
        {
            Timeout = AnswerWithin,
            MaxResponseContentBufferSize = AnswerBytesMax,
        };

    private static async Task CheckAsync(HttpResponseMessage answer, CancellationToken cancellation)
    {
        if (answer.IsSuccessStatusCode) return;
        if (answer.StatusCode == HttpStatusCode.NotFound)
            throw new JoinException("no worker can join there; the gate's file needs \"join\"", true);
        var reason = $"status {(int)answer.StatusCode}";
        if (answer.Content.Headers.ContentType?.MediaType == "application/problem+json")
        {
            using var problem = JsonDocument.Parse(await answer.Content.ReadAsByteArrayAsync(cancellation));
            if (problem.RootElement.TryGetProperty("detail", out var detail)) reason = $"{detail}";
        }

        throw new JoinException(reason, answer.StatusCode < HttpStatusCode.InternalServerError);
    }
}

/// <summary>A worker got no certificate; the message says why.</summary>
internal sealed class JoinException(string message, bool isRefusal) : AuthenticationException(message)
{
    /// <summary>Whether somebody must change something first. Otherwise a later try may work.</summary>
    public bool IsRefusal { get; } = isRefusal;
}

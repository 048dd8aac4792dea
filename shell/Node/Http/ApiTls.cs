using System.Globalization;
using System.Net.Security;
using System.Security.Authentication;
using System.Text;
using System.Text.Json;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Node.Json;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>HTTPS for the API, with the certificate that the gate has at that moment.</summary>
/// <remarks>A request in plain HTTP gets an answer in plain HTTP: the client should use HTTPS.</remarks>
internal static class ApiTls
{
    // The first byte of every TLS connection.
    private const byte Handshake = 0x16;

    // Clients can be older than nodes, so TLS 1.2 is allowed here.
    private const SslProtocols Protocols = SslProtocols.Tls12 | SslProtocols.Tls13;

    /// <param name="within">How long a client may take to begin, and for the TLS handshake.</param>
    public static void Protect(ListenOptions listen, NodeCertificates certificates, TimeSpan within)
    {
        listen.Use(next => async connection =>
        {
            if (await IsTlsAsync(connection, within)) await next(connection);
        });
        listen.UseHttps(new TlsHandshakeCallbackOptions
        {
            HandshakeTimeout = within,
            OnConnection = _ => ValueTask.FromResult(new SslServerAuthenticationOptions
            {
                ServerCertificateContext = certificates.Current.Context,
                EnabledSslProtocols = Protocols,
            }),
        });
    }

    private static async Task<bool> IsTlsAsync(ConnectionContext connection, TimeSpan within)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(connection.ConnectionClosed);
        late.CancelAfter(within);
        var input = connection.Transport.Input;
        try
        {
            var begun = await input.ReadAsync(late.Token);
            if (begun.Buffer.IsEmpty) return false;
            var isTls = begun.Buffer.FirstSpan[0] == Handshake;
            input.AdvanceTo(isTls ? begun.Buffer.Start : begun.Buffer.End);
            if (!isTls) await connection.Transport.Output.WriteAsync(Refusal(), late.Token);
            return isTls;
        }
        // The client said nothing or is gone.
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return false;
        }
    }

    private static byte[] Refusal()
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(Problems.NeedsHttps(), ApiJson.Compact.ProblemJson);
        var head = string.Create(
            CultureInfo.InvariantCulture,
            $"HTTP/1.1 400 Bad Request\r\nContent-Type: {ProblemJson.ContentType}\r\n"
            + $"Content-Length: {body.Length}\r\nConnection: close\r\n\r\n");
        return [.. Encoding.ASCII.GetBytes(head), .. body];
    }
}

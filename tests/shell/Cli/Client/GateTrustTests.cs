using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Tests.Shell.Io.Security;

namespace Hyperscale.Det.Tests.Shell.Cli.Client;

/// <summary>The command line says why it does not trust a gate.</summary>
public sealed class GateTrustTests : IDisposable
{
    private const string Name = "hyperscale:test/gate/gate-1";

    private readonly CertificateFolder _folder = new();

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("127.0.0.1", "foreign", "from another CA, 'CN=hyperscale authority of test'")]
    [InlineData("127.0.0.1", "expired", "its certificate expired on 20")]
    [InlineData("localhost", "good", "its certificate is not for 'localhost'; it is for 127.0.0.1")]
    [InlineData("127.0.0.1", "worker", "it is not a gate; its certificate is for hyperscale:test/worker/a")]
    [InlineData("127.0.0.1", "none", "if the gate has no \"tls\" in its file, use http://")]
    public async Task A_gate_that_is_not_trusted_is_named_with_the_reason(
        string host, string certificate, string reason)
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var serving = ServeAsync(listener, certificate switch
        {
            "foreign" => CertificateFolder.Foreign.Issue(
                Name, [host], DateTimeOffset.UtcNow, TimeSpan.FromDays(1)),
            "expired" => _folder.IssueExpired(Name),
            "good" => _folder.Issue(Name),
            "worker" => _folder.Issue("hyperscale:test/worker/a"),
            _ => null,
        });
        var url = new Uri($"https://{host}:{((IPEndPoint)listener.LocalEndpoint).Port}");
        using var client = new GateClient(
            [url], TimeProvider.System, GateTrust.Of(_folder.Write(Name).Authority));

        var fault = await Assert.ThrowsAsync<CliException>(() => client.ListAsync(1, Cancellation));

        Assert.Equal(ExitCode.Unreachable, fault.Code);
        var gate = GateClient.Name(url);
        Assert.StartsWith($"no cluster reachable: {gate}: ", fault.Message, StringComparison.Ordinal);
        Assert.Contains(reason, fault.Message, StringComparison.Ordinal);
        await serving;
    }

    private static async Task ServeAsync(TcpListener listener, NodePem? shown)
    {
        using var client = await listener.AcceptTcpClientAsync(Cancellation);
        if (shown is null)
        {
            await client.GetStream().WriteAsync("HTTP/1.1 400 Bad Request\r\n\r\n"u8.ToArray(), Cancellation);
            return;
        }

        await using var tls = new SslStream(client.GetStream());
        using var certificate = X509Certificate2.CreateFromPem(shown.Certificate, shown.Key);
        try
        {
            await tls.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions
                {
                    ServerCertificateContext =
                        SslStreamCertificateContext.Create(certificate, null, offline: true),
                },
                Cancellation);
            await tls.ReadExactlyAsync(new byte[1], Cancellation);
        }
        // The client does not trust this server.
        catch (Exception e) when (e is IOException or System.Security.Authentication.AuthenticationException)
        {
        }
    }
}

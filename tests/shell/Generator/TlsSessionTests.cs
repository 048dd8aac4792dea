using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Sockets;
using static Hyperscale.Det.Tests.Shell.Generator.TlsServer;

namespace Hyperscale.Det.Tests.Shell.Generator;

/// <summary>What holds for both kinds of sessions.</summary>
public abstract class TlsSessionTests(bool isDirect) : IDisposable
{
    private const string Failed = RequestErrors.TlsFailed;
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    private readonly string _files = Directory.CreateTempSubdirectory("tls-").FullName;
    private readonly X509Certificate2 _root = Issue(null, days: 20);
    private readonly Clock _clock = new();

    [Theory]
    [InlineData("localhost", "localhost", "")]
    [InlineData("localhost", "LocalHost.", "")]
    [InlineData("localhost", "other", Failed)]
    [InlineData("localhost", "127.0.0.1", Failed)]
    [InlineData("localhost", "", Failed)]
    [InlineData("127.0.0.1", "127.0.0.1", "")]
    [InlineData("127.0.0.1", "127.0.0.2", Failed)]
    [InlineData("::1", "::1", "")]
    [InlineData("*.shop.test", "a.shop.test", "")]
    [InlineData("*.shop.test", "a.b.shop.test", Failed)]
    [InlineData("*.shop.test", "shop.test", Failed)]
    [InlineData("a_b.shop.test", "a_b.shop.test", "")]
    [InlineData("bücher.test", "bücher.test", "")]
    public void The_certificate_must_have_the_name(string certified, string asked, string error)
    {
        using var server = new TlsServer(Issue(certified, _root));
        Assert.Equal(error, server.Visit(Settings(), asked));
    }

    [Theory]
    [InlineData("shop.test", "shop.test")]
    [InlineData("127.0.0.1", "")]
    public void The_server_is_told_a_name_but_no_address(string asked, string told)
    {
        using var server = new TlsServer(Issue(asked, _root));
        Assert.Equal("", server.Visit(Settings(), asked));
        Assert.Equal(told, server.ServerName);
    }

    [Theory]
    [InlineData("expired")]
    [InlineData("unknown authority")]
    [InlineData("wrong name")]
    [InlineData("for clients")]
    [InlineData("issuer not sent")]
    [InlineData("issuer is no authority")]
    public void A_bad_certificate_fails_after_a_good_one_unless_unchecked(string fault)
    {
        var settings = Settings();
        var between = Issue(null, _root);
        using var server = new TlsServer(Issue("localhost", between), between);
        Assert.Equal("", server.Visit(settings));

        var plain = Issue("other", _root);
        server.Show(
            fault switch
            {
                "expired" => Issue("localhost", _root, days: -1),
                "unknown authority" => Issue("localhost", Issue(null)),
                "wrong name" => plain,
                "for clients" => Issue("localhost", _root, use: ClientUse),
                "issuer not sent" => Issue("localhost", Issue(null, _root)),
                _ => Issue("localhost", plain),
            },
            plain);
        Assert.Equal(Failed, server.Visit(settings));
        Assert.Equal(Failed, server.Visit(settings));
        Assert.Equal("", server.Visit(Settings(new TlsSpec(null, null, null, IsUnchecked: true))));
    }

    [Fact]
    public void A_chain_that_passed_for_one_name_fails_for_another()
    {
        var settings = Settings();
        using var server = new TlsServer(Issue("localhost", _root));
        Assert.Equal("", server.Visit(settings));
        Assert.Equal(Failed, server.Visit(settings, "other"));
    }

    [Fact]
    public void Neither_a_checked_chain_nor_a_session_outlasts_the_first_certificate_to_expire()
    {
        var (settings, between) = (Settings(), Issue(null, _root, days: 2));
        using var server = new TlsServer(Issue("localhost", between), between);
        using var ticket = new TlsTicket();
        Assert.Equal("", server.Visit(settings, ticket: ticket));
        Assert.Equal("", server.Visit(settings, ticket: ticket));
        _clock.Ahead = TimeSpan.FromDays(3);
        Assert.Equal(Failed, server.Visit(settings, ticket: ticket));
    }

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public void A_client_shows_its_certificate_with_its_issuer(SslProtocols version)
    {
        var between = Issue(null, _root);
        var own = Issue("anna", between, use: ClientUse);
        Write("own.pem", $"{own.ExportCertificatePem()}\n{between.ExportCertificatePem()}");
        Write("own.key", own.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        using var server = new TlsServer(Issue("localhost", _root));
        server.Options.EnabledSslProtocols = version;
        server.Options.ClientCertificateRequired = true;
        server.Options.CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { _root },
        };

        Assert.NotEqual("", server.Visit(Settings()));
        Assert.Equal("", server.Visit(Settings(new TlsSpec("ca.pem", "own.pem", "own.key", false))));
    }

    [Fact]
    public void A_server_that_refuses_HTTP2_is_named()
    {
        using var server = new TlsServer(Issue("localhost", _root));
        server.Options.ApplicationProtocols = [SslApplicationProtocol.Http11];
        Assert.Equal(RequestErrors.NoHttp2, server.Visit(Settings(), offer: HttpOffer.Http2));
        Assert.Equal("", server.Visit(Settings(), offer: HttpOffer.Both));
    }

    [Fact]
    public void More_bytes_than_a_socket_holds_pass_both_ways()
    {
        using var server = new TlsServer(Issue("localhost", _root));
        Assert.Equal("", server.Visit(Settings(), bytes: 5_000_001));
    }

    public void Dispose()
    {
        _root.Dispose();
        Directory.Delete(_files, recursive: true);
        GC.SuppressFinalize(this);
    }

    private void Write(string name, string text) => File.WriteAllText(Path.Combine(_files, name), text);

    private TlsSettings Settings(TlsSpec? tls = null)
    {
        Write("ca.pem", _root.ExportCertificatePem());
        tls ??= new TlsSpec("ca.pem", null, null, IsUnchecked: false);
        return new TlsSettings(tls, name => Path.Combine(_files, name), isDirect, _clock);
    }

    public sealed class BySslStream() : TlsSessionTests(isDirect: false);

    [NeedsNative]
    public sealed class Direct() : TlsSessionTests(isDirect: true)
    {
        [Fact]
        public void A_chain_is_checked_once_for_many_connections()
        {
            var settings = Settings();
            using var server = new TlsServer(Issue("localhost", _root));
            for (var i = 0; i < 3; i++) Assert.Equal("", server.Visit(settings));
            Assert.Equal(1, settings.Checks);
        }

        // Only a full handshake shows a certificate, which the second settings would have to check.
        [Theory]
        [InlineData(SslProtocols.Tls12)]
        [InlineData(SslProtocols.Tls13)]
        public void A_session_is_resumed_only_with_its_ticket(SslProtocols version)
        {
            var (first, second) = (Settings(), Settings());
            using var server = new TlsServer(Issue("localhost", _root));
            server.Options.EnabledSslProtocols = version;
            using var ticket = new TlsTicket();
            Assert.Equal("", server.Visit(first, ticket: ticket));
            Assert.Equal("", server.Visit(second, ticket: ticket));
            Assert.Equal(0, second.Checks);
            Assert.Equal("", server.Visit(second));
            Assert.Equal(1, second.Checks);
        }
    }

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;
    }
}

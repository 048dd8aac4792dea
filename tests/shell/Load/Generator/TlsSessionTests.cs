using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using static Hyperscale.Det.Tests.Shell.Load.Generator.TlsServer;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

/// <summary>What holds for both kinds of sessions.</summary>
public abstract class TlsSessionTests(bool isDirect) : IDisposable
{
    private const string ClientUse = "1.3.6.1.5.5.7.3.2";

    private readonly string _files = Directory.CreateTempSubdirectory("tls-").FullName;
    private readonly X509Certificate2 _root = Issue(null, days: 20);
    private readonly Clock _clock = new();

    [Theory]
    [InlineData("localhost", "localhost", "")]
    [InlineData("localhost", "LocalHost.", "")]
    [InlineData("localhost", "other", TlsErrors.WrongName)]
    [InlineData("localhost", "127.0.0.1", TlsErrors.WrongName)]
    [InlineData("localhost", "", TlsErrors.WrongName)]
    [InlineData("127.0.0.1", "127.0.0.1", "")]
    [InlineData("127.0.0.1", "127.0.0.2", TlsErrors.WrongName)]
    [InlineData("::1", "::1", "")]
    [InlineData("*.shop.test", "a.shop.test", "")]
    [InlineData("*.shop.test", "a.b.shop.test", TlsErrors.WrongName)]
    [InlineData("*.shop.test", "shop.test", TlsErrors.WrongName)]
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
    [InlineData("expired", TlsErrors.Expired)]
    [InlineData("unknown authority", TlsErrors.UnknownAuthority)]
    [InlineData("wrong name", TlsErrors.WrongName)]
    [InlineData("for clients", TlsErrors.NotForServers)]
    [InlineData("issuer not sent", TlsErrors.UnknownAuthority)]
    [InlineData("issuer is no authority", TlsErrors.InvalidCertificate)]
    public void A_bad_certificate_fails_after_a_good_one_unless_unchecked(string fault, string error)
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
        Assert.Equal(error, server.Visit(settings));
        Assert.Equal(error, server.Visit(settings));
        Assert.Equal("", server.Visit(Settings(new TlsSpec(null, null, null, IsUnchecked: true))));
    }

    [Fact]
    public void A_chain_that_passed_for_one_name_fails_for_another()
    {
        var settings = Settings();
        using var server = new TlsServer(Issue("localhost", _root));
        Assert.Equal("", server.Visit(settings));
        Assert.Equal(TlsErrors.WrongName, server.Visit(settings, "other"));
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
        Assert.Equal(TlsErrors.Expired, server.Visit(settings, ticket: ticket));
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

    [Theory]
    [InlineData("issuer", "")]
    [InlineData("own", "")]
    [InlineData("sibling", TlsErrors.UnknownAuthority)]
    public void The_authority_need_not_be_a_root(string trusted, string error)
    {
        var issuer = Issue(null, _root);
        var own = Issue("localhost", issuer);
        var pem = (trusted == "issuer" ? issuer : trusted == "own" ? own : Issue(null, _root))
            .ExportCertificatePem();
        // As two files of Windows that were joined.
        var other = Issue(null).ExportCertificatePem();
        Write("part.pem", $"\uFEFF{other}\n\uFEFF{pem}".ReplaceLineEndings("\r\n"));
        var settings = Settings(new TlsSpec("part.pem", null, null, false));
        using var server = new TlsServer(own, issuer);
        Assert.Equal(error, server.Visit(settings));
    }

    [Fact]
    public void An_authority_that_is_no_root_vouches_only_for_what_it_has_signed()
    {
        var issuer = Issue(null, _root);
        var trust = new TlsTrust([issuer], _clock);
        var (names, good) = (ServerNames.Of("a", "localhost"), Issue("localhost", issuer).RawData);
        byte[] forged = [.. good[..^1], (byte)(good[^1] ^ 1)];

        Assert.Null(trust.Check(names, [good]).Fault);
        Assert.NotNull(trust.Check(names, [forged, issuer.RawData]).Fault);
        Assert.Equal(TlsErrors.Expired, trust.Check(names, [Issue("localhost", issuer, -1).RawData]).Fault);
        Assert.Equal(
            TlsErrors.NotForServers, trust.Check(names, [Issue("a", issuer, use: ClientUse).RawData]).Fault);
    }

    [Theory]
    [InlineData("own.key", "own.pem", "own.key", "tls.ca: own.key has no certificate")]
    [InlineData("ca.pem", "own.key", "own.key", "tls.certificate: own.key has no certificate")]
    [InlineData("ca.pem", "own.pem", "own.pem", "tls.key: own.pem has no private key")]
    [InlineData("ca.pem", "own.pem", "locked.key", "tls.key: locked.key is encrypted with a password")]
    [InlineData("ca.pem", "own.pem", "other.key", "tls.key: other.key does not fit")]
    [InlineData("ca.pem", "own.pem", "rsa.key", "tls.key: rsa.key does not fit")]
    public void A_file_that_cannot_work_is_named(string ca, string certificate, string key, string message)
    {
        var own = Issue("anna", _root);
        var locking = new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);
        using var rsa = RSA.Create(key == "rsa.key" ? 2048 : 512);
        Write("own.pem", own.ExportCertificatePem());
        Write("own.key", own.GetECDsaPrivateKey()!.ExportECPrivateKeyPem());
        Write("locked.key", own.GetECDsaPrivateKey()!.ExportEncryptedPkcs8PrivateKeyPem("word", locking));
        Write("other.key", _root.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem());
        Write("rsa.key", rsa.ExportRSAPrivateKeyPem());

        var refusal = Assert.Throws<InvalidDataException>(() => Settings(new(ca, certificate, key, false)));

        Assert.StartsWith(message, refusal.Message, StringComparison.Ordinal);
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

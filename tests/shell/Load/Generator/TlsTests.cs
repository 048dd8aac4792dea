using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Tests.Shell.Load.Targets;
using Hyperscale.Det.Tests.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

public sealed class TlsTests
{
    private const string TrustedFile = "SSL_CERT_FILE";

    [Theory]
    [InlineData("https://localhost", "", Explicit = true)]
    [InlineData("https://127.0.0.1", "tls failed: certificate is for another name")]
    public async Task A_trusted_certificate_of_the_right_name_is_needed(string url, string error)
    {
        using var certificate = NewCertificate();
        using var target = new ScriptedTarget(
            request => request.Number == 2
                ? ScriptedResponse.Status(200, new string('x', 1_000_000))
                : ScriptedResponse.OkAndClose,
            certificate: certificate);
        var trusted = Path.GetTempFileName();
        await File.WriteAllTextAsync(
            trusted, certificate.ExportCertificatePem(), TestContext.Current.CancellationToken);
        Environment.SetEnvironmentVariable(TrustedFile, trusted);
        try
        {
            // A process of its own, as the trusted certificates are read once.
            await using var attempts = new Attempts();
            var exited = await attempts.RunAsync(Attempts.Counted($"{url}:{target.Port}/", 4, vus: 1));
            Assert.Null(exited.Fault);
            Assert.Equal(4, exited.Stats.Requests);
            Assert.Equal(error == "" ? "" : $"{error} 4", Loads.Errors(exited.Stats));
            Assert.Equal(error == "" ? 4 : 0, target.Requests.Count);
            if (error == "") Assert.Equal(1_000_006, exited.Stats.BytesReceived);
        }
        finally
        {
            Environment.SetEnvironmentVariable(TrustedFile, null);
            File.Delete(trusted);
        }
    }

    [Theory]
    [InlineData("{ \"ca\": \"ca.pem\" }", "")]
    [InlineData("{ \"unchecked\": true }", "")]
    [InlineData("{ \"unchecked\": false }", "tls failed: certificate of an unknown authority")]
    public async Task A_job_says_which_servers_it_trusts(string tls, string error)
    {
        using var certificate = NewCertificate();
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok, certificate: certificate);
        var files = Directory.CreateTempSubdirectory("tls-").FullName;
        await File.WriteAllTextAsync(
            Path.Combine(files, "ca.pem"), certificate.ExportCertificatePem(),
            TestContext.Current.CancellationToken);
        try
        {
            var stats = await Loads.RunAsync(Loads.Counted(target.Url, 2, vus: 2) with
            {
                FilesDirectory = files,
                Scenario = $$"""
                    { "http": { "tls": {{tls}} }, "steps": [{ "url": "https://localhost:{{target.Port}}/" }] }
                    """,
            });

            Assert.Equal(error == "" ? "" : $"{error} 2", Loads.Errors(stats));
            Assert.Equal(error == "" ? 2 : 0, target.Requests.Count);
        }
        finally
        {
            Directory.Delete(files, recursive: true);
        }
    }

    internal static X509Certificate2 NewCertificate()
    {
        // Other systems serve TLS only with a key from a key store.
        Needs.Linux();
        using var key = RSA.Create(2048);
        var request = new CertificateRequest(
            "CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("localhost");
        request.CertificateExtensions.Add(names.Build());
        var now = DateTimeOffset.UtcNow;
        return request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }
}

using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Node.Joining;
using Hyperscale.Det.Tests.Shell.Cli.Bundles;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Node.Joining;

/// <summary>Whom a gate gives a certificate, and what a manager accepts from the gates' authority.</summary>
public sealed class AdmissionTests : IAsyncLifetime
{
    private const string Tokens = """
        joinedFor: 3d
        clientHosts: [10.0.0.9]
        joinTokens: { fleet: { datacenter: east }, other: { datacenter: east } }
        """;

    private readonly SetupFolder _folder = new();

    public async ValueTask InitializeAsync() => await _folder.SetUpAsync(_folder.Local(1, 1, 0) + Tokens);

    public ValueTask DisposeAsync()
    {
        _folder.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public void A_worker_gets_only_its_own_name_whatever_its_request_asks_for()
    {
        var granted = Assert.IsType<Admitted.Granted>(Admit("fleet", Request("../Manager-1"), days: 0));

        using var certificate = X509Certificate2.CreateFromPem(granted.Grant.Certificate);
        Assert.Matches("^east/---manager-1-[0-9a-f]{16}$", granted.Id.Name);
        Assert.Equal([$"hyperscale:test/worker/{granted.Id}"], CertificateNames.NodesOf(certificate));
        Assert.Equal([NodeHosts.OfJoined], CertificateNames.HostsOf(certificate));
        Assert.Null(Refusal("east.manager-1", certificate));
        Assert.Contains("another CA", Refusal("gate-1", certificate), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("::ffff:10.0.0.5", "10.0.0.5")]
    [InlineData("10.0.0.9", null)]
    public void A_worker_gets_its_address_unless_clients_reach_a_gate_there(string from, string? named)
    {
        var gate = Gate(days: 0);

        var admitted = gate.Admit(gate.Find(SecretOf("fleet").Secret)!, Request("a"), IPAddress.Parse(from));

        using var made = X509Certificate2.CreateFromPem(((Admitted.Granted)admitted).Grant.Certificate);
        Assert.Equal(named, CertificateNames.HostsOf(made).SingleOrDefault(one => one != NodeHosts.OfJoined));
        var ofClients = LoadedCertificate.Certificates(_folder.TextOf("clients/admin/ca.crt"), "");
        Assert.False(ClusterAuthority.IsIssuedBy(ofClients, made, DateTimeOffset.UtcNow));
    }

    [Fact]
    public async Task An_expired_token_renews_a_certificate_of_the_authority_that_is_replaced()
    {
        var request = Request("a");
        var first = Assert.IsType<Admitted.Granted>(Admit("fleet", request, days: 0));

        for (var step = 1; step <= 2; step++) SetupFolder.Passed(await _folder.ReplaceAsync("--force"));

        var renewed = Assert.IsType<Admitted.Granted>(
            Admit("fleet", request with { Certificate = first.Grant.Certificate }, days: 2));
        Assert.Equal(first.Id, renewed.Id);
        Assert.NotEqual(first.Grant.WorkerAuthority, renewed.Grant.WorkerAuthority);
    }

    [Fact]
    public void Two_workers_with_one_name_get_two_ids() => Assert.NotEqual(
        Assert.IsType<Admitted.Granted>(Admit("fleet", Request(new string('a', 99)), days: 0)).Id,
        Assert.IsType<Admitted.Granted>(Admit("fleet", Request(new string('a', 99)), days: 0)).Id);

    [Fact]
    public void An_expired_token_renews_only_a_valid_certificate_of_the_same_key_and_token()
    {
        var request = Request("a");
        var first = Assert.IsType<Admitted.Granted>(Admit("fleet", request, days: 0));
        var renewal = request with { Certificate = first.Grant.Certificate };

        Assert.Equal(first.Id, Assert.IsType<Admitted.Granted>(Admit("fleet", renewal, days: 2)).Id);
        Assert.IsType<Admitted.Refused>(Admit("fleet", request, days: 2));
        Assert.IsType<Admitted.Refused>(Admit("fleet", renewal, days: 4));
        Assert.IsType<Admitted.Refused>(Admit("other", renewal, days: 2));
        Assert.IsType<Admitted.Refused>(Admit("fleet", renewal with { Certificate = "damaged" }, days: 2));
        Assert.IsType<Admitted.Refused>(
            Admit("fleet", Request("a") with { Certificate = renewal.Certificate }, days: 2));
    }

    [Fact]
    public void A_request_without_a_key_is_malformed() =>
        Assert.IsType<Admitted.Malformed>(Admit("fleet", new JoinRequest("a", "no key"), days: 0));

    [Fact]
    public async Task A_gate_forgets_a_revoked_token_and_learns_a_new_one_without_a_restart()
    {
        var (gate, file) = (Gate(days: 0), Path.Combine(_folder.Host, "gate-1.json"));

        await SetupFolder.RunAsync("join-token", "fleet", "--revoke", "--config", file);
        var made = await SetupFolder.RunAsync("join-token", "new", "--datacenter", "east", "--config", file);

        Assert.Null(gate.Find(SecretOf("fleet").Secret));
        Assert.Equal("new", gate.Find(JoinSecret.Parse(made.Out)!.Secret)!.Name);
        Assert.Equal(SecretOf("fleet").Pin, JoinSecret.Parse(made.Out)!.Pin);
    }

    [Theory]
    [InlineData("gate/gate-1", "east", "is not for one worker")]
    [InlineData("manager/east/manager-2", "east", "is not for one worker")]
    [InlineData("manager/worker/x", "east", "is not for one worker")]
    [InlineData("worker/west/x", "west", "it joined datacenter 'west', not 'east'")]
    public void The_key_on_a_gate_makes_no_other_node(string name, string datacenter, string fault)
    {
        var join = _folder.Node("gate-1").Join!;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);

        using var made = ClusterAuthority.Read(join.Authority, join.Key).Sign(
            new PublicKey(key), $"hyperscale:test/{name}", [], datacenter, DateTimeOffset.UtcNow,
            TimeSpan.FromDays(1));

        Assert.Contains(fault, Refusal("east.manager-1", made), StringComparison.Ordinal);
    }

    [Fact]
    public void A_gate_does_not_sign_with_the_authority_of_the_cluster()
    {
        var gate = _folder.Node("gate-1");
        var key = _folder.PathOf("private/ca.key");
        var join = gate.Join! with { Authority = gate.Tls!.Authority, Key = key };

        var fault = Assert.Throws<ConfigException>(
            () => WorkerAdmission.Of(gate with { Join = join }, TimeProvider.System));

        Assert.Contains("can make gates and managers", fault.Message, StringComparison.Ordinal);
    }

    private static JoinRequest Request(string name)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=gate-1", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddUri(new Uri("hyperscale:test/gate/gate-1"));
        request.CertificateExtensions.Add(names.Build());
        return new JoinRequest(name, request.CreateSigningRequestPem());
    }

    private WorkerAdmission Gate(int days) =>
        WorkerAdmission.Of(_folder.Node("gate-1"), new LaterTime(days))!;

    private JoinSecret SecretOf(string token) => JoinSecret.Parse(_folder.TextOf($"join/{token}.token"))!;

    private Admitted Admit(string token, JoinRequest request, int days) =>
        Gate(days).Admit(Gate(days).Find(SecretOf(token).Secret)!, request);

    private string? Refusal(string node, X509Certificate2 peer)
    {
        var own = NodeCertificates.Of(_folder.Node(node), TimeProvider.System, NullLogger.Instance)!.Current;
        using var chain = new X509Chain { ChainPolicy = own.PeerPolicy() };
        return chain.Build(peer) ? own.Overreach(peer, chain) : CertificateFaults.Of(peer, chain);
    }
}

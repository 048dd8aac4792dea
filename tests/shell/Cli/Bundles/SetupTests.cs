using Hyperscale.Det.Shell.Cli.Bundles;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Tests.Shell.Docs;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Cli.Bundles;

public sealed class SetupTests : IDisposable
{
    private const string Cluster = """
        clusterId: shop
        cores: 2
        settings: { RETRY_BUDGET_DEFAULT: 5 }
        gates: { gate-1: g.example }
        datacenters:
          east:
            managers: { manager-1: 10.0.1.1 }
            workers: { a: 10.0.1.1, b: { host: "fd00::2", cores: 8 } }

        """;

    private readonly SetupFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_example_gives_each_node_a_protected_file_and_a_certificate_that_it_accepts()
    {
        await _folder.SetUpAsync(File.ReadAllText(Path.Combine(Examples.Directory, "cluster/cluster.yaml")));

        var files = Directory.GetDirectories(_folder.PathOf("hosts")).SelectMany(Bundle.NodeFilesIn).ToList();
        SetupFolder.Passed(await SetupFolder.RunAsync(["config", "check", .. files]));
        Assert.Equal(12, files.Count);
        foreach (var node in files.Select(NodeSettingsReader.Read))
        {
            Assert.Empty(Exposure.ListFaults(node));
            Assert.NotNull(NodeCertificates.Of(node, TimeProvider.System, NullLogger.Instance));
        }
    }

    [Fact]
    public async Task A_host_gets_no_secret_that_its_nodes_do_not_need()
    {
        await _folder.SetUpAsync(Cluster);

        var keys = _folder.Files().Where(file => file.Key.StartsWith("hosts/", StringComparison.Ordinal))
            .Where(file => file.Value.Contains("PRIVATE KEY", StringComparison.Ordinal)
                || file.Value.Contains(_folder.TextOf("private/tokens/admin"), StringComparison.Ordinal));
        Assert.Equal(
            [
                "hosts/10.0.1.1/tls/nodes/east.a.key", "hosts/10.0.1.1/tls/nodes/east.manager-1.key",
                "hosts/fd00__2/tls/nodes/east.b.key", "hosts/g.example/join/workers.key",
                "hosts/g.example/tls/nodes/gate-1.key",
            ],
            keys.Select(file => file.Key).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Adding_a_worker_changes_no_file_of_another_node()
    {
        await _folder.SetUpAsync(Cluster);
        var before = _folder.Files();
        before.Remove("private/made.txt");

        var told = await _folder.SetUpAsync(Changed("{ a:", "{ first: 10.0.1.9, a:"));

        Assert.Empty(before.Except(_folder.Files()));
        Assert.Contains("10.0.1.9 (east/first): new", told, StringComparison.Ordinal);
        Assert.Contains("g.example (gate-1): unchanged", told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_gate_that_moves_keeps_its_key_and_its_old_host_keeps_only_the_data()
    {
        await _folder.SetUpAsync(Cluster);
        var key = _folder.TextOf("hosts/g.example/tls/nodes/gate-1.key");
        Directory.CreateDirectory(_folder.PathOf("hosts/g.example/data"));

        await _folder.SetUpAsync(Changed("g.example", "h.example"));

        Assert.Equal(key, _folder.TextOf("hosts/h.example/tls/nodes/gate-1.key"));
        var certificate = _folder.TextOf("hosts/h.example/tls/nodes/gate-1.crt");
        var hosts = CertificateNames.HostsOf(LoadedCertificate.Certificates(certificate, "")[0]);
        Assert.Contains("h.example", hosts);
        Assert.Equal(
            [_folder.PathOf("hosts/g.example/data")],
            Directory.GetFileSystemEntries(_folder.PathOf("hosts/g.example")));
    }

    [Fact]
    public async Task Certificates_near_their_end_are_renewed_for_the_same_keys()
    {
        await _folder.SetUpAsync(Cluster);
        var before = _folder.Files();

        var told = await _folder.SetUpAsync(Cluster, new LaterTime(days: 300));

        var changed = _folder.Files().Except(before).Select(file => file.Key).ToList();
        Assert.Equal(8, changed.Count);
        Assert.All(changed, file => Assert.Matches("nodes/.*crt$", file));
        Assert.Contains("no restart is needed", told, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_worker_that_begins_to_serve_probes_gets_its_own_host_and_no_name_of_a_gate()
    {
        await _folder.SetUpAsync(Cluster);

        await _folder.SetUpAsync($"{Changed("cores: 8", "httpPort: 8401")}clientHosts: [gates.example]");

        var certificate = _folder.TextOf("hosts/fd00__2/tls/nodes/east.b.crt");
        Assert.Equal(
            [NodeHosts.OfNodes, "fd00::2"],
            CertificateNames.HostsOf(LoadedCertificate.Certificates(certificate, "")[0]));
    }

    [Fact]
    public async Task A_token_that_was_removed_does_not_come_back_with_its_name()
    {
        await _folder.SetUpAsync($"{Cluster}tokens: {{ ci: submit }}");
        var first = _folder.TextOf("clients/ci/env");

        var told = await _folder.SetUpAsync(Cluster);
        await _folder.SetUpAsync($"{Cluster}tokens: {{ ci: submit }}");

        Assert.Contains("token ci: is revoked", told, StringComparison.Ordinal);
        Assert.NotEqual(first, _folder.TextOf("clients/ci/env"));
    }

    [Fact]
    public async Task A_second_cluster_file_does_not_take_over_the_bundles_but_a_new_id_does()
    {
        await _folder.SetUpAsync(Cluster);
        var other = _folder.PathOf("../staging.yaml");
        File.WriteAllText(other, Changed("shop", "staging"));

        var ended = await SetupFolder.RunAsync("setup", other);

        Assert.Contains("has the bundles of cluster 'shop'", ended.Error, StringComparison.Ordinal);
        await _folder.SetUpAsync(Changed("shop", "shop-2"));
    }

    [Theory]
    [InlineData("private/ca.key")]
    [InlineData("private/ca.crt")]
    public async Task It_makes_no_second_authority_for_a_cluster(string lost)
    {
        await _folder.SetUpAsync(Cluster);
        File.Delete(_folder.PathOf(lost));
        var before = _folder.Files();

        var ended = await _folder.TrySetUpAsync(Cluster);

        Assert.Equal(2, ended.Code);
        Assert.Contains($"{lost} does not exist", ended.Error, StringComparison.Ordinal);
        Assert.Equal(before, _folder.Files());
    }

    [Theory]
    [InlineData("cores: 2", "core: 2", "$.core: is unknown")]
    [InlineData("cores: 2", "", "in the file of east/a: $.cores: is missing")]
    [InlineData("{ gate-1: g.example }", "[g.example]", "$.gates: is a list; write each gate by its name")]
    [InlineData("{ gate-1: g.example }", "{}", "$.gates: is empty")]
    [InlineData("gate-1:", "../gate:", "'../gate' is not allowed")]
    [InlineData("g.example", "../g", "$.gates.gate-1: '../g' is not allowed")]
    [InlineData("g.example", "g, gate-2: 'g:7102'", "gate-1 uses port 8400 of g too")]
    [InlineData("{ a:", "{ manager-1:", "'east/manager-1' is already used")]
    [InlineData("g.example", "10.0.0.300", "'10.0.0.300' is not allowed")]
    [InlineData("g.example", "10.77.1", "'10.77.1' is not allowed")]
    [InlineData("g.example", "127.0.0.1", "east/manager-1 cannot reach 127.0.0.1")]
    [InlineData("workers:", "worker:", "$.datacenters.east.worker: is unknown")]
    [InlineData("b: {", "a: {", "has a name twice")]
    [InlineData("cores: 8", "tls: {}", "workers.b.tls: cannot be set for one node")]
    [InlineData("DEFAULT: 5", "DEFAULTS: 5", "RETRY_BUDGET_DEFAULTS")]
    [InlineData("cores: 2", "tokens: { ci: boss }", "$.tokens.ci.role: 'boss' is not a role")]
    [InlineData("cores: 2", "joinTokens: { x: { datacenter: west } }", "'west' is not one of east")]
    public async Task A_fault_is_told_once_and_nothing_is_written(string old, string wrong, string fault)
    {
        var ended = await _folder.TrySetUpAsync(Changed(old, wrong));

        Assert.Equal(2, ended.Code);
        Assert.Contains(fault, Assert.Single(ended.Error.Trim().Split('\n')), StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder.PathOf("")));
    }

    [Theory]
    [InlineData("{}", false)]
    [InlineData("{ allowed: [k6] }", false)]
    [InlineData("{ allowed: [k6], mayReadKeys: false }", false)]
    [InlineData("{ allowed: [k6], user: root }", false)]
    [InlineData("{ allowed: [k6], mayReadKeys: true }", true)]
    [InlineData("{ allowed: [k6], user: loadtest }", true)]
    [InlineData("{ allowed: [] }", true)]
    public async Task Commands_run_beside_the_keys_of_a_manager_only_if_the_file_says_so(
        string commands, bool isAccepted)
    {
        var ended = await _folder.TrySetUpAsync($"{Cluster}commands: {commands}");

        Assert.Equal(isAccepted ? 0 : 2, ended.Code);
        // Only the worker a shares its host.
        if (!isAccepted)
            Assert.Contains(
                "workers.a: commands of jobs would run as the user who has the keys of east/manager-1",
                Assert.Single(ended.Error.Trim().Split('\n')), StringComparison.Ordinal);
        else
            Assert.DoesNotContain(
                _folder.Files(), file => file.Value.Contains("mayReadKeys", StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_manual_has_every_field_of_a_cluster_file()
    {
        var ended = await _folder.TrySetUpAsync($"{Cluster}unknown: 1");

        new ReferencePage("docs/cluster.md").Names(
            "The cluster file", ended.Error.Trim().Split("allowed here: ")[1].Split(", "));
    }

    private static string Changed(string old, string text) =>
        Cluster.Replace(old, text, StringComparison.Ordinal);
}

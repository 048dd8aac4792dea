using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Tests.Shell.Cli;
using Hyperscale.Det.Tests.Shell.Cli.Bundles;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Packaging;

/// <summary>What Helm makes of a cluster file. <c>tests/deployments</c> runs it.</summary>
[NeedsLinux]
[Slow]
public sealed class ChartTests : IDisposable
{
    internal static readonly string Chart = Path.Combine(Examples.Directory, "../packaging/helm/hyperscale");

    private static readonly string Cluster =
        File.ReadAllText(Path.Combine(Examples.Directory, "kubernetes/cluster.yaml"));

    private readonly SetupFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("gate", "gate-2", "gate-0.key gate-1.key gate-2.key workers.key")]
    [InlineData("manager", "east/manager-2", "east.manager-0.key east.manager-1.key east.manager-2.key")]
    public async Task A_pod_can_start_with_its_volume_which_has_only_the_keys_of_its_role(
        string role, string id, string keys)
    {
        var all = await RenderAsync(Cluster);
        var volume = all.OfType<V1StatefulSet>().Single(set => set.Metadata.Name == role)
            .Spec.Template.Spec.Volumes[0].Secret;
        var secret = all.OfType<V1Secret>().Single(one => one.Metadata.Name == volume.SecretName);
        foreach (var item in volume.Items)
        {
            var file = new FileInfo(_folder.PathOf($"pod/{item.Path}"));
            file.Directory!.Create();
            File.WriteAllBytes(file.FullName, secret.Data[item.Key]);
        }

        var node = NodeSettingsReader.Read(_folder.PathOf($"pod/{role}-2.json"));
        Assert.Equal(id, node.Id.Name);
        Assert.NotNull(NodeCertificates.Of(node, TimeProvider.System, NullLogger.Instance));
        Assert.Contains(
            node.Addresses[node.Id].Host, all.OfType<V1Service>().Select(one => $"{one.Name()}.hyperscale"));
        Assert.Equal(
            keys.Split(' '),
            volume.Items.Select(item => Path.GetFileName(item.Path))
                .Where(name => Path.GetExtension(name) == ".key").Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("tokens: { admin: operate, ci: submit }", "")]
    [InlineData("allowedTargets: [shop.example]", "gate worker")]
    [InlineData("settings: { DRAIN_TIMEOUT_SECONDS: 10m }", "gate manager worker")]
    public async Task A_change_replaces_only_the_pods_that_read_it_at_their_start(string line, string roles)
    {
        var before = PodsIn(await RenderAsync(Cluster));

        var changed = PodsIn(await RenderAsync(Cluster + line)).Except(before);

        Assert.Equal(roles, string.Join(' ', changed.Select(pod => pod.Role)));
    }

    [Theory]
    [InlineData("--namespace=other", "add --namespace hyperscale")]
    [InlineData("--set=image.repository=host:5000/hyperscale:1", "use image.tag")]
    [InlineData("--set=workers.replica=3", "replica")]
    [InlineData("--set=bundles.datacenters.west.managers.pods=1", "east and west in different namespaces")]
    public async Task Helm_refuses_values_that_cannot_work(string option, string fault)
    {
        var ended = await TryRenderAsync(Cluster, option);

        Assert.Equal(1, ended.Code);
        Assert.Contains(fault, ended.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("  west: { managers: { pods: 3 } }", "$.datacenters.west.managers.domain: is missing")]
    [InlineData("  west: { managers: { pods: 0, domain: west } }", "pods: is the number 0")]
    [InlineData("  west: { managers: { pods: 1, domain: hyperscale } }", "domain: east has it too")]
    [InlineData("    workers: { pods: 2 }", "set workers.replicas in the Helm chart")]
    public async Task Setup_refuses_pods_that_cannot_work(string line, string fault)
    {
        var ended = await _folder.TrySetUpAsync(Cluster + line);

        Assert.Equal(2, ended.Code);
        Assert.Contains(fault, ended.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_manifests_are_what_the_chart_makes()
    {
        var plain = Path.Combine(Chart, "../../kubernetes");
        var fresh = Directory.CreateDirectory(_folder.PathOf("")).FullName;

        SetupFolder.Passed(await RunAsync(Path.Combine(plain, "render"), fresh));

        Assert.All(["gates.yaml", "managers.yaml", "workers.yaml"], file => Assert.Equal(
            _folder.TextOf(file), File.ReadAllText(Path.Combine(plain, "cluster", file)).Trim()));
    }

    [Fact]
    public async Task Pods_take_labels_and_keep_their_role()
    {
        var roles = (string[])["gate", "manager", "worker"];
        var text = SetupFolder.Passed(await TryRenderAsync(Cluster,
            [.. roles.Select(role => $"--set={role}s.podLabels.team=qa,{role}s.podLabels.hyperscale=x")]));

        var pods = PodsIn(KubernetesYaml.LoadAllFromString(text, null, strict: true)).ToList();

        Assert.Equal(roles, pods.Select(pod => pod.Role).Order());
        Assert.All(pods, pod => Assert.Contains("\"team\":\"qa\"", pod.Text, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Monitoring_scrapes_each_role_and_has_the_shipped_alerts()
    {
        var text = SetupFolder.Passed(await TryRenderAsync(Cluster, "--set=monitoring.enabled=true"));

        Assert.Equal(3, text.AsSpan().Count("kind: PodMonitor"));
        Assert.Contains("alert: HyperscaleGateDown", text, StringComparison.Ordinal);
        // A chart cannot read a file outside of its folder.
        Assert.Equal(
            File.ReadAllText(Path.Combine(Chart, "../../alerts.yml")),
            File.ReadAllText(Path.Combine(Chart, "alerts.yml")));
    }

    private static IEnumerable<(string Role, string Text)> PodsIn(List<object> all) =>
        all.OfType<V1StatefulSet>().Select(set => set.Spec.Template)
            .Concat(all.OfType<V1Deployment>().Select(set => set.Spec.Template))
            .Select(pod => (pod.Metadata.Labels["hyperscale"], KubernetesJson.Serialize(pod)));

    private async Task<List<object>> RenderAsync(string cluster) => KubernetesYaml.LoadAllFromString(
        SetupFolder.Passed(await TryRenderAsync(cluster)), null, strict: true);

    private async Task<CliResult> TryRenderAsync(string cluster, params string[] options)
    {
        await _folder.SetUpAsync(cluster);
        var values = string.Join(',', Directory.GetFiles(_folder.PathOf("helm"), "*.json"));
        return await RunAsync(
            "helm", ["template", Chart, "--namespace=hyperscale", "--values", values, .. options]);
    }

    private static async Task<CliResult> RunAsync(string program, params string[] arguments)
    {
        Missing.SkipWhen(ProgramSearch.Find("helm") is null, "Helm is not installed");
        await using var process = CliProcess.StartBuild(program, arguments);
        return await process.EndAsync();
    }
}

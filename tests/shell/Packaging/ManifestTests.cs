using System.Text.Json;
using Hyperscale.Det.Tests.Shell.Cli;
using k8s;
using k8s.Models;

namespace Hyperscale.Det.Tests.Shell.Packaging;

/// <summary>The manifests for Kubernetes in <c>shell/packaging</c>.</summary>
public sealed class ManifestTests
{
    private static readonly string Folder = Path.Combine(
        Examples.Directory, "..", "packaging", "kubernetes", "cluster");

    [Fact]
    public void Kubernetes_knows_every_field_of_the_manifests() =>
        Assert.Equal(3, Read().OfType<V1StatefulSet>().Count());

    [Fact]
    public void Each_pod_has_the_node_file_that_it_starts_with()
    {
        var pods = Read().OfType<V1StatefulSet>()
            .SelectMany(set => Enumerable.Range(0, set.Spec.Replicas!.Value), (set, i) =>
                (Name: $"{set.Metadata.Name}-{i}", Role: set.Spec.Template.Spec.Containers[0].Args[0]))
            .Order().ToList();

        Assert.Equal(pods, NodeFiles().Select(file => (
            Path.GetFileNameWithoutExtension(file), RoleIn(file))));
    }

    [Fact]
    public void The_map_of_node_files_is_complete()
    {
        var map = File.ReadAllLines(Path.Combine(Folder, "kustomization.yaml"))
            .Where(line => line.Contains("- nodes/", StringComparison.Ordinal))
            .Select(line => Path.GetFileName(line.Trim()));
        Assert.Equal(NodeFiles().Select(Path.GetFileName), map);
    }

    [Fact]
    public void The_chart_and_the_manifests_name_the_image_of_this_version()
    {
        var version = typeof(ManifestTests).Assembly.GetName().Version!.ToString(3);
        var chart = File.ReadAllLines(Path.Combine(ChartTests.Chart, "Chart.yaml"));

        Assert.Contains($"version: {version}", chart);
        Assert.Contains($"appVersion: {version}", chart);
        Assert.Contains($"    newTag: {version}", File.ReadLines(Path.Combine(Folder, "kustomization.yaml")));
    }

    private static IEnumerable<object> Read() =>
        Directory.EnumerateFiles(Folder, "*.yaml")
            .Where(file => Path.GetFileName(file) != "kustomization.yaml")
            .SelectMany(file => KubernetesYaml.LoadAllFromString(File.ReadAllText(file), null, strict: true));

    private static string RoleIn(string file)
    {
        using var node = JsonDocument.Parse(File.ReadAllText(file));
        return node.RootElement.GetProperty("role").GetString()!;
    }

    private static IEnumerable<string> NodeFiles() =>
        Directory.EnumerateFiles(Path.Combine(Folder, "nodes")).Order(StringComparer.Ordinal);
}

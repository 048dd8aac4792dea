using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Node.Access;

namespace Hyperscale.Det.Shell.Cli.Bundles;

/// <summary>Packs the bundles of pods into values for the Helm chart.</summary>
/// <remarks>Each set of pods has its own file, so a datacenter never gets the keys of the gates.</remarks>
/// <param name="files">The texts of all bundles, by their paths.</param>
internal sealed class HelmValues(ClusterFile cluster, IReadOnlyDictionary<string, string> files)
{
    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static string FileOf(PodSet pods) =>
        pods.Role == NodeRole.Gate ? "helm/gates.json" : $"helm/datacenter-{pods.Datacenter}.json";

    public string TextOf(PodSet pods)
    {
        var nodes = cluster.NodesOf(pods).ToList();
        var replicas = Shared(nodes[0], nodes.Select(node => node.FileText));
        (replicas["pods"], replicas["domain"], replicas["files"]) = (pods.Count, pods.Domain, Files(pods));
        var bundles = pods.Role == NodeRole.Gate
            ? new JsonObject { ["gates"] = replicas }
            : new JsonObject
            {
                ["datacenters"] = new JsonObject
                {
                    [pods.Datacenter] =
                        new JsonObject { ["managers"] = replicas, ["workers"] = Workers(pods) },
                },
            };
        return new JsonObject { ["bundles"] = bundles }.ToJsonString(Indented);
    }

    /// <param name="readOnce">What the pods read only when they start. A change replaces them.</param>
    private static JsonObject Shared(PlannedNode node, IEnumerable<string> readOnce) => new()
    {
        ["configuration"] = AccessToken.HashOf(string.Join('\n', readOnce)),
        ["drainSeconds"] = (long)node.Settings.Settings.Drain.Timeout.Milliseconds / 1000,
    };

    private JsonObject Files(PodSet pods)
    {
        var packed = new JsonObject();
        foreach (var (node, pod) in cluster.NodesOf(pods).Zip(pods.Names))
        {
            packed[$"{pod}.json"] = node.FileText;
            var folder = $"{BundleWriter.FolderOf(node.Host)}/";
            foreach (var path in files.Keys.Where(path => path.StartsWith(folder, StringComparison.Ordinal)))
                if (path[folder.Length..] is var inner && inner.Contains('/')) packed[inner] = files[path];
        }

        return packed;
    }

    // A worker gets its node file from a gate.
    private JsonObject Workers(PodSet managers)
    {
        var gate = cluster.Nodes.First(node => node.Settings.Role == NodeRole.Gate);
        var workers = Shared(
            gate,
            [cluster.Name, gate.Settings.Join!.WorkerFields, .. managers.Names.Select(managers.HostOf)]);
        workers["gates"] = new JsonArray([.. cluster.GateUrls.Select(url => JsonValue.Create(url))]);
        workers["token"] = files[$"join/{managers.WorkersToken.Name}.token"];
        return workers;
    }
}

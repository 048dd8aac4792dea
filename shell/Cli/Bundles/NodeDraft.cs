using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Shell.Cli.Bundles;

/// <summary>One node of a cluster file, before its node file is checked.</summary>
/// <param name="HttpPort">0 for none.</param>
/// <param name="Place">Its path in the cluster file.</param>
/// <param name="Own">Fields of a node file that the cluster file gives for this node alone.</param>
internal sealed record NodeDraft(
    string Id, NodeRole Role, string Datacenter, PeerAddress Address, int HttpPort, string Place,
    JsonObject Own)
{
    /// <summary>The fields that must fit the other nodes or the bundle.</summary>
    public static readonly string[] Fixed =
        ["clusterId", "nodeId", "role", "datacenter", "tls", "tokens", "join", "topology"];

    public JsonObject Member => new() { ["id"] = Id, ["address"] = $"{Address}" };

    /// <param name="shared">The fields of the cluster file that count for all nodes.</param>
    public JsonObject FileOf(string cluster, JsonObject shared, string data, JsonObject topology)
    {
        var name = NodeSettings.FileNameOf(Id);
        var file = new JsonObject { ["clusterId"] = cluster, ["nodeId"] = Id, ["role"] = Role.Word() };
        if (Role != NodeRole.Gate) file["datacenter"] = Datacenter;
        if (Role != NodeRole.Worker)
        {
            file["listen"] = Listen(Address.Port);
            // For Linux, wherever this runs.
            file["dataDirectory"] = data is "" or [.., '/'] ? data + name : $"{data}/{name}";
            file["join"] = JoinOf(shared);
        }

        if (HttpPort > 0) file["httpListen"] = Listen(HttpPort);
        if (HttpPort > 0 || Own.ContainsKey("httpListen")) file["tokens"] = Bundle.Tokens;
        if (Role != NodeRole.Manager) Copy(shared, file, "allowedTargets");
        if (Role == NodeRole.Worker) Copy(shared, file, "cores", "commands");
        Copy(shared, file, "settings");
        file["tls"] = new JsonObject
        {
            ["certificate"] = Bundle.CertificateOf(name),
            ["key"] = Bundle.KeyOf(name),
            ["authority"] = Bundle.Authority,
        };
        foreach (var (field, value) in Own)
        {
            if (field == "settings" && value is JsonObject own && file[field] is JsonObject common)
                Copy(own, common, [.. own.Select(setting => setting.Key)]);
            else file[field] = value?.DeepClone();
        }

        file["topology"] = topology.DeepClone();
        return file;
    }

    private JsonObject JoinOf(JsonObject shared)
    {
        var join = new JsonObject { ["authority"] = Bundle.WorkerAuthority };
        if (Role != NodeRole.Gate) return join;
        (join["key"], join["tokens"]) = (Bundle.WorkerAuthorityKey, Bundle.JoinTokens);
        Copy(shared, join, "commands");
        if (shared["joinedFor"] is { } time) join["validFor"] = time.DeepClone();
        return join;
    }

    /// <summary>A host often does not have the address under which others reach it. So a node listens on all
    /// its addresses, unless it is meant for this machine alone.</summary>
    private string Listen(int port)
    {
        var ip = Address.Ip;
        var all = ip?.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
        return new IPEndPoint(Address.IsLoopback ? ip! : all, port).ToString();
    }

    private static void Copy(JsonObject from, JsonObject to, params string[] fields)
    {
        foreach (var field in fields.Where(from.ContainsKey)) to[field] = from[field]?.DeepClone();
    }
}

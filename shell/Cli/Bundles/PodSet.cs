using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Joining;

namespace Hyperscale.Det.Shell.Cli.Bundles;

/// <summary>Gates, or the managers of a datacenter, that the Helm chart runs.</summary>
/// <param name="Domain">Ends their host names: a namespace, or a domain that other clusters know.</param>
internal sealed record PodSet(NodeRole Role, string Datacenter, int Count, string Domain)
{
    private const int CountMax = 64;
    private const string DomainGrammar = "their namespace, or a domain such as load.example.com";

    public IEnumerable<string> Names => Enumerable.Range(0, Count).Select(at => $"{Role.Word()}-{at}");

    /// <summary>The token of the datacenter's workers. Pods can restart at any time, so it lasts as long as
    /// a token can. The dot keeps its name apart from those that users choose.</summary>
    public PlannedJoinToken WorkersToken => new($"{Datacenter}.pods", Datacenter, JoinToken.ValidForMax);

    /// <summary>A node can have the name "pods", but its host is no number.</summary>
    public static bool IsMeantBy(JsonElement nodes) => nodes.ValueKind == JsonValueKind.Object
        && nodes.TryGetProperty("pods", out var count) && double.TryParse($"{count}", out _);

    public static PodSet Read(StrictObject fields, NodeRole role, string datacenter)
    {
        var count = fields.Integer("pods", 1, CountMax, null);
        var domain = fields.Text("domain", isRequired: true, DomainGrammar).ToLowerInvariant();
        if (domain.Length > 0 && Uri.CheckHostName(domain) != UriHostNameType.Dns)
            fields.Fault("domain", $"'{domain}' is not allowed; use {DomainGrammar}");
        fields.Done();
        return new PodSet(role, datacenter, count, domain);
    }

    public string HostOf(string service) => $"{service}.{Domain}";

    public IEnumerable<NodeDraft> Drafts(int port, int httpPort, string place) => Names.Select(name =>
        new NodeDraft(
            Role == NodeRole.Gate ? name : $"{Datacenter}/{name}", Role, Datacenter,
            new PeerAddress(HostOf(name), port), httpPort, place,
            new JsonObject { ["dataDirectory"] = "/var/lib/hyperscale/data" }));
}

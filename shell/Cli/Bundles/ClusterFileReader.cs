using System.Net;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Joining;

namespace Hyperscale.Det.Shell.Cli.Bundles;

/// <summary>Reads a cluster file and reports every fault at once.</summary>
/// <remarks>Nodes have names and not positions, so removing one gives no other node its key or data. The
/// reader of node files checks the fields that are only passed on.</remarks>
internal sealed class ClusterFileReader
{
    private const int GatePort = 7101;
    private const int ManagerPort = 7201;
    private const int HttpPort = 8400;
    private const int NameLengthMax = 31;
    private const string NameGrammar = "a name of 1 to 31 characters of a-z 0-9 - _";
    private const string HostGrammar = "a host name or an IP address, with a port or without";

    private static readonly JsonSerializerOptions Indented =
        new() { WriteIndented = true, NewLine = "\n", Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private readonly List<string> _faults = [];
    private readonly List<NodeDraft> _drafts = [];
    private readonly List<PodSet> _pods = [];

    /// <exception cref="ConfigException">The file cannot be used.</exception>
    public static ClusterFile Read(string file)
    {
        byte[] saved;
        try
        {
            saved = File.ReadAllBytes(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ConfigException($"{file} cannot be read: {e.Message}");
        }

        using var document = Parse(saved, out var fault) ?? throw new ConfigException($"{file} {fault}");
        var reader = new ClusterFileReader();
        var cluster = reader.ReadCluster(document.RootElement);
        return cluster is not null && reader._faults.Count == 0
            ? cluster
            : throw new ConfigException(string.Join('\n', reader._faults.Select(one => $"{file}: {one}")));
    }

    private static JsonDocument? Parse(byte[] saved, out string fault)
    {
        var text = SavedText.ToUtf8(saved, out _) is { } utf8 ? Encoding.UTF8.GetString(utf8.Span) : "{";
        if (text.AsSpan().TrimStart() is ['{' or '/', ..])
            return JsonText.Parse(saved, out fault, allowDuplicates: false);
        if (YamlReader.Read(text, out fault) is not { } node) return null;
        if (YamlJson.Of(node, null, out fault) is not { } json) return null;
        // The JSON is our own, so only a name that is given twice can be wrong with it.
        var document = JsonText.Parse(json, out fault, allowDuplicates: false);
        fault = fault.Replace("is not valid JSON", "has a name twice", StringComparison.Ordinal);
        return document;
    }

    private ClusterFile? ReadCluster(JsonElement root)
    {
        if (StrictObject.Open(root, "$", _faults) is not { } fields) return null;
        var name = fields.Text("clusterId", isRequired: true, "a string of 1 to 64 characters");
        var topology = Taken(fields, "ledgerGroups", "replicasPerGroup");
        topology["gates"] = Nodes(fields, "gates", NodeRole.Gate, "");
        var datacenters = Names(fields, "datacenters", isRequired: true, "each datacenter by its name");
        topology["datacenters"] = new JsonArray([.. datacenters.Select(Datacenter)]);
        var shared = Taken(fields, "settings", "allowedTargets", "commands", "cores", "joinedFor");
        var data = fields.Text("dataDirectory", isRequired: false, "a directory's path");
        var hosts = fields.Texts("clientHosts", "a list of host names or IP addresses") ?? [];
        foreach (var host in hosts.Where(host => Uri.CheckHostName(host) == UriHostNameType.Unknown))
            fields.Fault("clientHosts", $"'{host}' is not a host name or an IP address");
        var tokens = Tokens(fields);
        var joinTokens = JoinTokens(fields, [.. datacenters.Select(datacenter => datacenter.Name)]);
        fields.Done();
        CheckLoopback();
        if (_faults.Count > 0) return null;
        var nodes = Check(draft => draft.FileOf(name, shared, data is "" ? "data" : data, topology));
        var pods = _pods.ToLookup(set => set.Role);
        return new ClusterFile(
            name, nodes, [.. hosts, .. pods[NodeRole.Gate].Select(set => set.HostOf("api"))], tokens,
            [.. joinTokens, .. pods[NodeRole.Manager].Select(set => set.WorkersToken)], _pods);
    }

    private JsonObject Datacenter((string Name, string Path, JsonElement Element) given)
    {
        if (StrictObject.Open(given.Element, given.Path, _faults) is not { } fields) return [];
        var managers = Nodes(fields, "managers", NodeRole.Manager, given.Name);
        Nodes(fields, "workers", NodeRole.Worker, given.Name);
        fields.Done();
        return new JsonObject { ["name"] = given.Name, ["managers"] = managers };
    }

    private JsonArray Nodes(StrictObject parent, string field, NodeRole role, string datacenter)
    {
        var example = $"each {role.Word()} by its name, such as {role.Word()}-1: 10.0.0.1";
        var drafts = (PodSet.IsMeantBy(parent.Peek(field))
            ? Pods(parent, field, role, datacenter)
            : Names(parent, field, role != NodeRole.Worker, example)
                .Select(node => Node(node, role, datacenter)).OfType<NodeDraft>()).ToList();
        _drafts.AddRange(drafts);
        return new JsonArray([.. drafts.Select(draft => draft.Member)]);
    }

    private IEnumerable<NodeDraft> Pods(StrictObject parent, string field, NodeRole role, string datacenter)
    {
        var fields = StrictObject.Open(parent.Take(field)!.Value, parent.PathOf(field), _faults)!;
        if (role == NodeRole.Worker)
        {
            parent.Fault(field, "workers in pods join by themselves; set workers.replicas in the Helm chart");
            return [];
        }

        var pods = PodSet.Read(fields, role, datacenter);
        if (pods.Domain != "" && _pods.Find(set => set.Role == role && set.Domain == pods.Domain) is { } twin)
            fields.Fault("domain", $"{twin.Datacenter} has it too; give each datacenter its own namespace");
        _pods.Add(pods);
        return pods.Drafts(role == NodeRole.Gate ? GatePort : ManagerPort, HttpPort, parent.PathOf(field));
    }

    private NodeDraft? Node((string Name, string Path, JsonElement Element) given, NodeRole role, string home)
    {
        var (host, http, own) = ($"{given.Element}", role == NodeRole.Gate ? HttpPort : 0, new JsonObject());
        if (given.Element.ValueKind != JsonValueKind.String)
        {
            if (StrictObject.Open(given.Element, given.Path, _faults) is not { } fields) return null;
            host = fields.Text("host", isRequired: true, HostGrammar);
            http = fields.Integer("httpPort", 1, ushort.MaxValue, http);
            own = fields.TakeRest();
            foreach (var field in NodeDraft.Fixed.Where(own.ContainsKey))
                fields.Fault(field, "cannot be set for one node; remove this field");
            if (host.Length == 0) return null;
        }

        var port = role == NodeRole.Gate ? GatePort : ManagerPort;
        host = host.ToLowerInvariant();
        var isAddress = PeerAddress.TryParse(host, out var address)
            || PeerAddress.TryParse($"{host}:{port}", out address)
            || PeerAddress.TryParse($"[{host}]:{port}", out address);
        if (isAddress && !IsMistypedNumber(address.Host))
        {
            var id = home.Length == 0 ? given.Name : $"{home}/{given.Name}";
            return new NodeDraft(id, role, home, address, http, given.Path, own);
        }

        _faults.Add($"{given.Path}: '{host}' is not allowed; use {HostGrammar}");
        return null;
    }

    private List<(string Name, JsonObject Fields)> Tokens(StrictObject cluster)
    {
        var tokens = new List<(string, JsonObject)>();
        foreach (var (name, path, element) in Names(cluster, "tokens", false, "each role by a user's name"))
        {
            var fields = StrictObject.NodeOf(element) as JsonObject ?? new() { ["role"] = $"{element}" };
            var probe = Bundle.TokensText([(name, fields, "")]);
            _faults.AddRange(FaultsOf(() => TokensFile.Parse(Encoding.UTF8.GetBytes(probe), ""))
                .Select(fault => fault.Replace(": $.tokens[0]", path, StringComparison.Ordinal)));
            tokens.Add((name, fields));
        }

        return tokens.Count > 0 ? tokens : [("admin", new JsonObject { ["role"] = "operate" })];
    }

    private List<PlannedJoinToken> JoinTokens(StrictObject cluster, List<string> datacenters)
    {
        var tokens = new List<PlannedJoinToken>();
        foreach (var (name, path, element) in Names(cluster, "joinTokens", false, "each token by its name"))
        {
            if (StrictObject.Open(element, path, _faults) is not { } fields) continue;
            var home = fields.Text("datacenter", isRequired: true, "a datacenter's name");
            if (home.Length > 0 && !datacenters.Contains(home))
                fields.Fault("datacenter", $"'{home}' is not one of {string.Join(", ", datacenters)}");
            tokens.Add(new PlannedJoinToken(
                name, home,
                JoinSettings.Time(fields, "validFor", TimeSpan.FromSeconds(1), JoinToken.ValidForMax)));
            fields.Done();
        }

        return tokens;
    }

    /// <summary>Reads each node file as its node will. A fault that several nodes share is told
    /// once.</summary>
    private List<PlannedNode> Check(Func<NodeDraft, JsonObject> fileOf)
    {
        var nodes = new List<PlannedNode>();
        var told = new HashSet<string>();
        var ports = new Dictionary<(string Host, int Port), string>();
        foreach (var draft in _drafts)
        {
            var file = fileOf(draft);
            if (CommandsBesideKeys.Check(draft, file, _drafts) is { } exposed) _faults.Add(exposed);
            var (text, host) = (file.ToJsonString(Indented), draft.Address.Host);
            var faults = FaultsOf(() => nodes.Add(new PlannedNode(
                host, text, NodeSettingsReader.Parse(Encoding.UTF8.GetBytes(text), "", "/", []))));
            _faults.AddRange(faults.Where(told.Add).Select(fault => $"in the file of {draft.Id}{fault}"));
            if (faults.Length > 0) continue;
            foreach (var used in new[] { nodes[^1].Settings.Listen, nodes[^1].Settings.HttpListen })
                if (used is not null && !ports.TryAdd((host, used.Port), draft.Id))
                    _faults.Add(
                        $"{draft.Place}: {ports[(host, used.Port)]} uses port {used.Port} of {host} too; "
                        + "give one of them another port, with host:port or httpPort");
        }

        return nodes;
    }

    private IReadOnlyList<(string Name, string Path, JsonElement Element)> Names(
        StrictObject parent, string field, bool isRequired, string needed)
    {
        var named = parent.Named(field, isRequired, needed);
        foreach (var (name, path, _) in named)
            if (name.Length is 0 or > NameLengthMax || !name.All(IsOfName))
                _faults.Add($"{path}: '{name}' is not allowed; use {NameGrammar}");
        if (isRequired && named.Count == 0 && !_faults.Any(fault => fault.StartsWith(
            $"{parent.PathOf(field)}:", StringComparison.Ordinal)))
            parent.Fault(field, $"is empty; write {needed}");
        return named;
    }

    /// <summary>Nodes on other hosts cannot reach a gate or manager at such an address.</summary>
    private void CheckLoopback()
    {
        if (_drafts.Find(draft => !draft.Address.IsLoopback) is not { } remote) return;
        _faults.AddRange(
            from draft in _drafts
            where draft.Role != NodeRole.Worker && draft.Address.IsLoopback
            select $"{draft.Place}: {remote.Id} cannot reach {draft.Address.Host}; use the host's address");
    }

    // The system would take 10.0.1 for 10.0.0.1, and look 10.0.0.300 up as a name.
    private static bool IsMistypedNumber(string host) => host.All(c => c is (>= '0' and <= '9') or '.')
        && !(IPAddress.TryParse(host, out var address) && address.ToString() == host);

    private static bool IsOfName(char c) => c is (>= 'a' and <= 'z') or (>= '0' and <= '9') or '-' or '_';

    private static JsonObject Taken(StrictObject fields, params string[] names)
    {
        var taken = new JsonObject();
        foreach (var name in names)
            if (fields.Take(name) is { } value) taken[name] = StrictObject.NodeOf(value);
        return taken;
    }

    private static string[] FaultsOf(Action read)
    {
        try
        {
            read();
            return [];
        }
        catch (ConfigException e)
        {
            return e.Message.Split('\n');
        }
    }
}

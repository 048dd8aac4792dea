using System.Net;
using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Settings;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Io.Config;

/// <summary>Reads a node's configuration file strictly and reports every fault at once.</summary>
public sealed class NodeSettingsReader
{
    private const int GroupsMax = ProtocolLimits.GroupsMax;
    private const int ClusterIdMax = 64;
    private const string NodeName = "a node name of 1 to 64 characters of a-z 0-9 - _ . /";
    private const string Roles = "gate, manager or worker";
    private const string ListenAddress =
        "an IP address and port such as 127.0.0.1:7101, [::1]:7101 or 0.0.0.0:7101 (port 0 picks a free one)";

    private readonly List<string> _faults = [];
    private readonly Dictionary<NodeId, PeerAddress> _addresses = [];
    private readonly Dictionary<NodeId, string> _idPaths = [];
    private readonly Dictionary<PeerAddress, string> _addressPaths = [];

    private readonly GivenSettings _settings;

    private NodeSettingsReader(GivenSettings settings) => _settings = settings;

    /// <summary>Reads a file, and the settings of this process's environment beside it; paths in the file are
    /// relative to its own directory.</summary>
    /// <exception cref="ConfigException">The file cannot be used.</exception>
    public static NodeSettings Read(string file)
    {
        byte[] bytes;
        try
        {
            bytes = File.ReadAllBytes(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new ConfigException($"{file} cannot be read: {e.Message}");
        }

        return Parse(
            bytes, file, Path.GetDirectoryName(Path.GetFullPath(file))!, GivenSettings.OfProcess());
    }

    /// <param name="saved">The file's bytes, as an editor saves it.</param>
    /// <param name="file">Name for error messages.</param>
    /// <param name="directory">What relative paths are relative to.</param>
    /// <param name="environment">Settings that count before those of the file.</param>
    /// <exception cref="ConfigException">The text or a setting cannot be used.</exception>
    public static NodeSettings Parse(
        ReadOnlyMemory<byte> saved,
        string file,
        string directory,
        IReadOnlyList<GivenSetting> environment)
    {
        // On Windows, "/" lacks its drive.
        directory = Path.GetFullPath(directory);
        var reader = new NodeSettingsReader(new GivenSettings(environment));
        using var document = JsonText.Parse(saved, out var fault, allowDuplicates: false)
            ?? throw new ConfigException($"{file} {fault}");
        var settings = reader.ReadNode(document.RootElement, directory);
        if (settings is not null && reader._faults.Count == 0) return settings;
        throw new ConfigException(string.Join('\n', reader._faults.Select(fault => $"{file}: {fault}")));
    }

    private NodeSettings? ReadNode(JsonElement root, string directory)
    {
        if (StrictObject.Open(root, "$", _faults) is not { } fields) return null;
        var cluster = fields.Text("clusterId", isRequired: true, "a string of 1 to 64 characters");
        if (cluster.Length > ClusterIdMax) fields.Fault("clusterId", "is longer than 64 characters");
        var id = Name(fields, "nodeId");
        var role = Role(fields);
        var hasData = role is NodeRole.Gate or NodeRole.Manager;
        var hasDatacenter = role is NodeRole.Manager or NodeRole.Worker;
        var datacenter = fields.Text("datacenter", hasDatacenter, "a datacenter's name");
        var listen = Listen(fields, "listen", isRequired: hasData);
        var http = Listen(fields, "httpListen", isRequired: role is NodeRole.Gate);
        var data = fields.Text("dataDirectory", hasData, "a directory's path");
        var cores = role is NodeRole.Worker ? fields.Integer("cores", 1, JobLimits.CoresMax, null) : 0;
        var tokens = fields.Text("tokens", isRequired: false, "the path of a file with tokens");
        var targets = Targets(fields);
        var commands = Commands(fields);
        var topology = ReadTopology(fields, cluster);
        var tls = ReadTls(fields, directory);
        var join = ReadJoin(fields, root, role, directory);
        var isOpen = ReadIsOpen(fields);
        if (fields.Take("settings") is { } given) _settings.Add(given, _faults);
        var settings = _settings.Read(_faults);
        fields.Done();
        if (id is null || role is null || topology is null) return null;
        var node = new NodeSettings(
            id.Value, role.Value, datacenter, listen, http,
            data.Length == 0 ? "" : Path.GetFullPath(data, directory), cores, topology, _addresses,
            settings)
        {
            Tls = tls is null ? null : tls.TrustingWorkersOf(join, role.Value, datacenter),
            Join = join,
            IsOpen = isOpen,
            TokensFile = tokens.Length == 0 ? null : Path.GetFullPath(tokens, directory),
            AllowedTargets = targets,
            Commands = commands,
        };
        CheckPlace(fields, node);
        return node;
    }

    private TlsFiles? ReadTls(StrictObject node, string directory)
    {
        if (node.Take("tls") is not { } element) return null;
        if (StrictObject.Open(element, "$.tls", _faults) is not { } fields) return null;
        var files = new TlsFiles(
            PathOf("certificate", "gate-1.crt"), PathOf("key", "gate-1.key"), PathOf("authority", "ca.crt"));
        fields.Done();
        return files;

        string PathOf(string name, string example)
        {
            var path = fields.Text(name, isRequired: true, $"a PEM file's path such as {example}");
            return path.Length == 0 ? "" : Path.GetFullPath(path, directory);
        }
    }

    private JoinSettings? ReadJoin(StrictObject node, JsonElement root, NodeRole? role, string directory)
    {
        if (node.Take("join") is not { } element) return null;
        if (role is NodeRole.Worker)
            node.Fault("join", "only gates and managers let workers join; remove this field");
        else if (!root.TryGetProperty("tls", out _))
            node.Fault("join", "workers can join only a cluster with certificates; add \"tls\"");
        if (StrictObject.Open(element, "$.join", _faults) is not { } fields) return null;
        var join = JoinSettings.Read(fields, root, role, directory, given => Commands(given));
        fields.Done();
        return join;
    }

    private static bool ReadIsOpen(StrictObject node)
    {
        var word = node.Text("security", isRequired: false, SecurityWord.Grammar);
        if (word.Length == 0) return SecurityWord.IsOpenInEnvironment();

        var isOpen = SecurityWord.IsOpen(word);
        if (isOpen is null) node.Fault("security", $"'{word}' is not allowed; use {SecurityWord.Grammar}");
        return isOpen ?? false;
    }

    private Topology? ReadTopology(StrictObject node, string cluster)
    {
        if (node.Take("topology") is not { } element)
        {
            node.Fault("topology", "is missing; an object with gates and datacenters is needed");
            return null;
        }

        if (StrictObject.Open(element, "$.topology", _faults) is not { } fields) return null;
        var gates = Members(fields, "gates");
        var datacenters = new List<DatacenterTopology>();
        foreach (var (path, item) in fields.List("datacenters", "a list of {name, managers}"))
        {
            if (StrictObject.Open(item, path, _faults) is not { } datacenter) continue;
            var name = datacenter.Text(
                "name", isRequired: true, $"a name of 1 to {JobLimits.NameLengthMax} characters");
            if (name.Length > JobLimits.NameLengthMax)
                datacenter.Fault("name", $"is longer than {JobLimits.NameLengthMax} characters");
            if (name.Length > 0 && datacenters.Any(other => other.Name == name))
                datacenter.Fault("name", $"'{name}' is given twice; give every datacenter its own name");
            var managers = Members(datacenter, "managers");
            if (managers.Count > Topology.ReplicasMax)
                datacenter.Fault(
                    "managers", $"has {managers.Count} managers; at most {Topology.ReplicasMax} are allowed");
            datacenters.Add(new DatacenterTopology(name, managers));
            datacenter.Done();
        }

        var groups = fields.Integer("ledgerGroups", 1, GroupsMax, absent: 64);
        var replicas = fields.Integer("replicasPerGroup", 1, Topology.ReplicasMax, absent: 3);
        fields.Done();
        return new Topology(cluster, gates, datacenters, groups, replicas);
    }

    private List<NodeId> Members(StrictObject parent, string name)
    {
        var members = new List<NodeId>();
        foreach (var (path, item) in parent.List(name, "a list of {id, address}"))
        {
            if (StrictObject.Open(item, path, _faults) is not { } fields) continue;
            var id = Name(fields, "id");
            var text = fields.Text("address", isRequired: true, PeerAddress.Grammar);
            fields.Done();
            var isAddress = PeerAddress.TryParse(text, out var address);
            if (!isAddress && text.Length > 0)
                fields.Fault("address", $"'{text}' is not an address; use {PeerAddress.Grammar}");
            if (id is null || !isAddress) continue;
            if (!_idPaths.TryAdd(id.Value, fields.PathOf("id")))
                fields.Fault(
                    "id", $"'{id}' is already used at {_idPaths[id.Value]}; give every node its own id");
            if (!_addressPaths.TryAdd(address, fields.PathOf("address")))
                fields.Fault("address", $"'{address}' is already used at {_addressPaths[address]}");
            _addresses[id.Value] = address;
            members.Add(id.Value);
        }

        return members;
    }

    private static NodeId? Name(StrictObject fields, string field)
    {
        var text = fields.Text(field, isRequired: true, NodeName);
        if (text.Length == 0) return null;
        if (NodeId.IsValid(text)) return NodeId.Of(text);
        fields.Fault(field, $"'{text}' is not allowed; use {NodeName}");
        return null;
    }

    private static NodeRole? Role(StrictObject fields)
    {
        var text = fields.Text("role", isRequired: true, Roles);
        switch (text)
        {
            case "gate": return NodeRole.Gate;
            case "manager": return NodeRole.Manager;
            case "worker": return NodeRole.Worker;
            case "": return null;
            default:
                fields.Fault("role", $"'{text}' is not a role; use {Roles}");
                return null;
        }
    }

    private static IPEndPoint? Listen(StrictObject fields, string field, bool isRequired)
    {
        var text = fields.Text(field, isRequired, ListenAddress);
        if (text.Length == 0) return null;
        // A bare address parses too, as one with port 0, which nobody means.
        var port = text.LastIndexOf(':');
        if (port > text.LastIndexOf(']') && IPEndPoint.TryParse(text, out var endpoint)
            && endpoint.ToString() == text)
            return endpoint;
        fields.Fault(field, $"'{text}' is not an address to listen on; use {ListenAddress}");
        return null;
    }

    private static AllowedTargets? Targets(StrictObject fields)
    {
        if (fields.Texts("allowedTargets", "a list of strings") is not { } entries) return null;
        if (AllowedTargets.TryParse(entries, out var wrong) is { } targets) return targets;
        fields.Fault("allowedTargets", $"has '{wrong}'; use {AllowedTargets.Grammar}");
        return null;
    }

    private CommandRules? Commands(StrictObject node)
    {
        if (node.Take("commands") is not { } element) return null;
        if (StrictObject.Open(element, node.PathOf("commands"), _faults) is not { } fields) return null;
        var allowed = fields.Texts("allowed", "a list of programs");
        var user = fields.Text("user", isRequired: false, "a user's name");
        fields.Done();
        return new CommandRules(allowed, user.Length == 0 ? null : user);
    }

    private void CheckPlace(StrictObject fields, NodeSettings node)
    {
        var id = node.Id;
        var managers = node.Topology.Datacenter(node.Datacenter)?.Managers;
        var names = string.Join(", ", node.Topology.Datacenters.Select(dc => dc.Name));
        var isGate = node.Role is NodeRole.Gate;
        if (isGate && !node.Topology.Gates.Contains(id))
            fields.Fault("nodeId", $"gate '{id}' is not in $.topology.gates");
        if (isGate && node.Datacenter.Length > 0)
            fields.Fault("datacenter", "a gate is not in a datacenter; remove this field");
        if (!isGate && node.AsksForTokens && node.HttpListen is null)
            fields.Fault("tokens", "this node serves no HTTP; add httpListen, or remove this field");
        if (node.Role is NodeRole.Manager && node.AllowedTargets is not null)
            fields.Fault("allowedTargets", "only gates and workers check targets; remove this field");
        if (node.Role is not NodeRole.Worker && node.Commands is not null)
            fields.Fault("commands", "only workers run commands; remove this field");
        if (!isGate && managers is null && node.Datacenter.Length > 0)
            fields.Fault(
                "datacenter", $"'{node.Datacenter}' is not in $.topology.datacenters; use one of {names}");
        if (node.Role is NodeRole.Manager && managers is not null && !managers.Contains(id))
            fields.Fault("nodeId", $"manager '{id}' is not among the managers of '{node.Datacenter}'");
        if (node.Role is not NodeRole.Worker) return;
        if (node.DataDirectory.Length > 0)
            fields.Fault("dataDirectory", "a worker stores no data; remove this field");
        if (_idPaths.TryGetValue(id, out var path))
            fields.Fault("nodeId", $"'{id}' is already used at {path}; give every node its own id");
    }
}

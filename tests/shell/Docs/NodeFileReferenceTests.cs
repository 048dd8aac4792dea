using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>What <c>shell/docs/node-file.md</c> says of a node's file is what its reader does.</summary>
public sealed class NodeFileReferenceTests
{
    private static readonly string[] Roles = ["gate", "manager", "worker"];

    // Each table, and where its object stands in a node's file.
    private static readonly (string Table, string[] Places)[] Objects =
    [
        ("Node", [""]),
        ("tls", ["tls"]),
        ("topology", ["topology"]),
        ("datacenters", ["topology.datacenters.0"]),
        ("gates and managers", ["topology.gates.0", "topology.datacenters.0.managers.0"]),
    ];

    private const string Tls = """{ "certificate": "a.crt", "key": "a.key", "authority": "ca.crt" }""";

    private static readonly ReferencePage Page = new("docs/node-file.md");

    public static TheoryData<string> Tables => [.. Objects.Select(known => known.Table)];

    [Theory]
    [MemberData(nameof(Tables))]
    public void Every_field_that_the_reader_knows_is_in_its_table(string table)
    {
        const string Allowed = "allowed here: ";
        var known = Files(table)
            .Select(file => Assert.Single(file.FaultsWith("?", "1")))
            .SelectMany(fault => fault.Split(Allowed)[1].Split(", "));

        Page.Names(table, known.Distinct());
    }

    [Theory]
    [MemberData(nameof(Tables))]
    public void A_field_is_required_where_its_table_says_so(string table) => Page.HasNo(
        from row in Page.RowsBelow(table)
        from file in Files(table)
        let isRequired = file.FaultsWith(row.Name, null).Any(
            fault => fault.Contains($".{row.Name}: is missing", StringComparison.Ordinal))
        where isRequired != IsRequired(row.Cells[1], file.Role)
        select $"{row.Name} is {(isRequired ? "" : "not ")}required on {file.Role}s");

    [Theory]
    [MemberData(nameof(Tables))]
    public void A_wrong_value_is_refused_with_the_limits_of_the_table(string table) => Page.HasNo(
        from row in Page.RowsBelow(table)
        where row.Cells[2] is not ("" or "see below")
        where !Files(table).SelectMany(file => file.FaultsWith(row.Name, "[]"))
            .Any(fault => fault.Contains(row.Cells[2], StringComparison.Ordinal))
        select $"{row.Name} has other limits than {row.Cells[2]}");

    [Theory]
    [MemberData(nameof(Tables))]
    public void Every_example_in_a_table_is_valid(string table) => Page.HasNo(
        from row in Page.RowsBelow(table)
        where row.Cells[3].StartsWith('`')
        where Files(table).All(file => file.FaultsWith(row.Name, row.Cells[3].Trim('`')).Length > 0)
        select $"the example of {row.Name} is not valid");

    [Fact]
    public void The_defaults_of_a_topology_are_those_of_its_table()
    {
        var topology = new FileObject("gate", "topology");
        Page.HasNo(
            from row in Page.RowsBelow("topology")
            where char.IsAsciiDigit(row.Cells[1][0])
            where GroupsOf(topology.With(row.Name, row.Cells[1])) != GroupsOf(topology.With(row.Name, null))
            select $"{row.Name} has another default than {row.Cells[1]}");
    }

    [Fact]
    public void The_file_at_its_beginning_is_valid()
    {
        var lines = Page.Text.Split('\n').SkipWhile(line => line != "{").TakeWhile(line => line != "```");

        Assert.Equal("gate-1", Parse(string.Join('\n', lines)).Id.Name);
    }

    private static IEnumerable<FileObject> Files(string table) =>
        from role in Roles
        from place in Objects.Single(known => known.Table == table).Places
        select new FileObject(role, place);

    private static bool IsRequired(string absent, string role) =>
        absent == "required" || absent.Contains($"{role}s", StringComparison.Ordinal);

    private static (int Groups, int Replicas) GroupsOf(string file) =>
        (Parse(file).Topology.LedgerGroups, Parse(file).Topology.ReplicasPerGroup);

    private static NodeSettings Parse(string file) =>
        NodeSettingsReader.Parse(Encoding.UTF8.GetBytes(file), "node.json", "/", []);

    /// <summary>An object in the example file of a role.</summary>
    private sealed record FileObject(string Role, string Place)
    {
        /// <summary>The file with another value of one field. Null removes the field.</summary>
        public string With(string field, string? value)
        {
            var file = Path.Combine(Examples.Directory, "cluster", $"{Role}-1.json");
            var root = JsonNode.Parse(File.ReadAllText(file))!;
            root["tls"] = JsonNode.Parse(Tls);
            var at = root;
            foreach (var step in Place.Split('.', StringSplitOptions.RemoveEmptyEntries))
                at = int.TryParse(step, out var index) ? at[index]! : at[step]!;
            at.AsObject().Remove(field);
            if (value is not null) at[field] = JsonNode.Parse(value);
            return root.ToJsonString();
        }

        /// <summary>What is wrong with that file.</summary>
        public string[] FaultsWith(string field, string? value) =>
            Record.Exception(() => Parse(With(field, value))) is { } fault
                ? Assert.IsType<ConfigException>(fault).Message.Split('\n')
                : [];
    }
}

using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>What <c>shell/docs/cluster.md</c> says of a node's file is what its reader does.</summary>
public sealed class NodeFileReferenceTests
{
    private static readonly string[] Roles = ["gate", "manager", "worker"];

    private const string Table = "The node file";

    private const string Tls = """{ "certificate": "a.crt", "key": "a.key", "authority": "ca.crt" }""";

    private static readonly ReferencePage Page = new("docs/cluster.md");

    [Fact]
    public void Every_field_that_the_reader_knows_is_in_the_table() =>
        Page.Names(Table, FieldsAt("").Distinct());

    [Theory]
    [InlineData("tls")]
    [InlineData("topology")]
    [InlineData("topology.datacenters.0")]
    [InlineData("topology.gates.0")]
    [InlineData("topology.datacenters.0.managers.0")]
    public void Every_inner_field_is_in_the_example_or_the_text(string place) => Page.HasNo(
        from field in FieldsAt(place).Distinct()
        where !Page.Text.Contains($"\"{field}\":", StringComparison.Ordinal)
        where !Page.Text.Contains($"`{field}`", StringComparison.Ordinal)
        select $"it does not name {field} of {place}");

    [Fact]
    public void A_field_is_required_where_the_table_says_so() => Page.HasNo(
        from row in Page.RowsBelow(Table)
        from file in Files("")
        let isRequired = file.FaultsWith(row.Name, null).Any(
            fault => fault.Contains($".{row.Name}: is missing", StringComparison.Ordinal))
        where isRequired != IsRequired(row.Cells[0], file.Role)
        select $"{row.Name} is {(isRequired ? "" : "not ")}required on {file.Role}s");

    [Theory]
    [InlineData("ledgerGroups")]
    [InlineData("replicasPerGroup")]
    public void The_defaults_of_a_topology_are_those_of_the_page(string field)
    {
        var topology = new FileObject("gate", "topology");
        var row = Page.RowsBelow("The cluster file").Single(row => row.Name == field);

        Assert.Equal(
            GroupsOf(topology.With(field, null)),
            GroupsOf(topology.With(field, row.Cells[0].Split("default ")[1])));
    }

    [Fact]
    public void The_example_is_valid()
    {
        var lines = Page.Text.Split('\n').SkipWhile(line => line != "{").TakeWhile(line => line != "```");

        Assert.Equal("gate-1", Parse(string.Join('\n', lines)).Id.Name);
    }

    private static IEnumerable<FileObject> Files(string place) =>
        Roles.Select(role => new FileObject(role, place));

    private static IEnumerable<string> FieldsAt(string place) => Files(place)
        .SelectMany(file => Assert.Single(file.FaultsWith("?", "1")).Split("allowed here: ")[1].Split(", "));

    private static bool IsRequired(string roles, string role) =>
        roles == "all" || roles.Contains($"{role}s", StringComparison.Ordinal);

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

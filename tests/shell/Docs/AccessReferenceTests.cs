using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>What <c>shell/docs/access.md</c> says of its files is what their readers do.</summary>
public sealed class AccessReferenceTests
{
    private static readonly ReferencePage Page = new("docs/access.md");

    [Theory]
    [InlineData("Fields of a token")]
    [InlineData("Commands")]
    public void Every_field_that_the_reader_knows_is_in_its_table(string table)
    {
        const string Allowed = "allowed here: ";

        Page.Names(table, Assert.Single(FaultsWith(table, "?", "1")).Split(Allowed)[1].Split(", "));
    }

    [Theory]
    [InlineData("Fields of a token")]
    [InlineData("Commands")]
    public void Every_example_in_a_table_is_valid(string table) => Page.HasNo(
        from row in Page.RowsBelow(table)
        where row.Cells[3].StartsWith('`')
        where FaultsWith(table, row.Name, row.Cells[3].Trim('`')).Length > 0
        select $"the example of {row.Name} is not valid");

    [Fact]
    public void The_example_of_allowed_targets_is_valid()
    {
        var line = Page.Text.Split('\n').Single(
            line => line.StartsWith("\"allowedTargets\": ", StringComparison.Ordinal));

        Assert.Empty(FaultsOfWorker(file => file["allowedTargets"] = JsonNode.Parse(line.Split(": ", 2)[1])));
    }

    private static string[] FaultsWith(string table, string field, string value)
    {
        if (table == "Commands")
            return FaultsOfWorker(
                file => file["commands"] = new JsonObject { [field] = JsonNode.Parse(value) });
        var token = new JsonObject
        {
            ["name"] = "a",
            ["role"] = "read",
            ["sha256"] = AccessToken.HashOf("a"),
            [field] = JsonNode.Parse(value),
        };
        var text = new JsonObject { ["tokens"] = new JsonArray(token) }.ToJsonString();
        return Faults(() => TokensFile.Parse(Encoding.UTF8.GetBytes(text), "tokens.json"));
    }

    private static string[] FaultsOfWorker(Action<JsonNode> change)
    {
        var file = JsonNode.Parse(
            File.ReadAllText(Path.Combine(Examples.Directory, "cluster", "worker-1.json")))!;
        change(file);
        return Faults(() => NodeSettingsReader.Parse(
            Encoding.UTF8.GetBytes(file.ToJsonString()), "node.json", "/", []));
    }

    private static string[] Faults(Action read) => Record.Exception(read) is { } fault
        ? Assert.IsType<ConfigException>(fault).Message.Split('\n')
        : [];
}

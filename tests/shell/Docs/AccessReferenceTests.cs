using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>What <c>shell/docs/security.md</c> says of its files is what their readers do.</summary>
public sealed class AccessReferenceTests
{
    private static readonly ReferencePage Page = new("docs/security.md");

    [Fact]
    public void The_table_of_commands_has_every_field() => Page.Names("Commands", FieldsOf("Commands"));

    [Fact]
    public void The_table_of_a_token_has_every_limit() =>
        Page.Names("Limits of a token", FieldsOf("token").Except(["name", "role", "sha256"]));

    [Fact]
    public void The_example_of_allowed_targets_is_valid()
    {
        var line = Page.Text.Split('\n').Single(
            line => line.StartsWith("allowedTargets: ", StringComparison.Ordinal));

        Assert.Empty(FaultsOfWorker(file => file["allowedTargets"] = JsonNode.Parse(line.Split(": ", 2)[1])));
    }

    private static string[] FieldsOf(string table) =>
        Assert.Single(FaultsWith(table, "?", "1")).Split("allowed here: ")[1].Split(", ");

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

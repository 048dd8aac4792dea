using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary><c>shell/docs/openapi.json</c> is the reference of <c>report.json</c>.</summary>
public sealed class ResultReferenceTests
{
    private static readonly JsonNode Schemas =
        JsonNode.Parse(Manual.TextOf("openapi.json"))!["components"]!["schemas"]!;

    [Fact]
    public void Every_field_of_a_report_has_a_description() => Assert.Empty(
        from name in FindSchemas("Report", [])
        from field in Schemas[name]!["properties"]?.AsObject() ?? []
        where field.Value!["description"] is null
        select $"OpenApiDescriptions.json needs {name}.{field.Key}");

    /// <summary>A schema, and all that it refers to.</summary>
    private static HashSet<string> FindSchemas(string name, HashSet<string> found)
    {
        if (!found.Add(name)) return found;
        foreach (Match reference in Regex.Matches($"{Schemas[name]}", @"#/components/schemas/(\w+)"))
            FindSchemas(reference.Groups[1].Value, found);
        return found;
    }
}

using System.Reflection;
using Hyperscale.Det.Shell.Node.Http;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary><c>shell/docs/http-api.md</c> has all errors of the HTTP API.</summary>
public sealed class HttpReferenceTests
{
    private static readonly ReferencePage Page = new("docs/http-api.md");

    [Fact]
    public void Every_error_is_in_the_table_with_its_status()
    {
        var errors = typeof(Problems).GetMethods(BindingFlags.Public | BindingFlags.Static)
            .Where(method => method.ReturnType == typeof(ProblemJson))
            .Select(method => (ProblemJson)method.Invoke(null, [.. method.GetParameters().Select(SampleOf)])!)
            .ToLookup(error => error.Type.Split(':')[^1], error => $"{error.Status}");

        Page.Names("Errors", errors.Select(error => error.Key));
        Page.HasNo(
            from row in Page.RowsBelow("Errors")
            where !errors[row.Name].Intersect(row.Cells[0].Split(", ")).Any()
            select $"{row.Name} has the status {string.Join(", ", errors[row.Name])}");
    }

    // The web server chooses the status of a request that it cannot read: mostly this one.
    private static object SampleOf(ParameterInfo parameter) =>
        parameter.Name == "status" ? 400 : SampleValue.Of(parameter.ParameterType);
}

using System.Text;
using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile.Json;

public sealed class JsonLinesTests
{
    private const string File = """
        {
          "name": "x", // with a comment
          "workflows": [
            { "name": "a",
              "http": { "headers": {
                "X-A b": 1 } } },
            {
              "kind": "exec" }
          ],
          "name": "y"
        }
        """;

    [Theory]
    [InlineData("$", null)]
    [InlineData("$.slo", null)]
    [InlineData("$.name", 10)]
    [InlineData("$.workflows", 3)]
    [InlineData("$.workflows[0]", 4)]
    [InlineData("$.workflows[0].name", 4)]
    [InlineData("$.workflows[0].http.headers['X-A b']", 6)]
    [InlineData("$.workflows[0].http.url", 5)]
    [InlineData("$.workflows[1].name", 7)]
    [InlineData("$.workflows[1].kind", 8)]
    public void A_path_has_the_line_of_its_value_or_of_what_it_is_missing_in(string path, int? line)
    {
        Assert.Equal(line, JsonLines.LineOf(Encoding.UTF8.GetBytes(File), path));
        Assert.Equal(line, JsonLines.LineOf(Encoding.Unicode.GetBytes($"\uFEFF{File}"), path));
    }

    [Fact]
    public void What_is_not_json_has_no_lines() =>
        Assert.Null(JsonLines.LineOf("{\"a\": "u8.ToArray(), "$.a"));
}

using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs.JobFile.Parts;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Parts;

public sealed class WholeRowTests : IDisposable
{
    private readonly JobDesk _desk = new();

    public void Dispose() => _desk.Dispose();

    [Theory]
    [InlineData("/a?x=1,2\r\n\r\n/b\r\n", "", """["/a?x=1,2","/b"]""")]
    [InlineData("user1\nuser2", "", """["user1","user2"]""")]
    [InlineData("shoes\n\"hat, red\"", ", header: false", """["shoes","hat, red"]""")]
    [InlineData("email\na@b.test", ", header: true", """["a@b.test"]""")]
    [InlineData("""["a", "b"]""", "", """["a","b"]""")]
    [InlineData("{\"a\": [1]}\n{\"a\": null}", "", """[{"a":[1]},{"a":null}]""")]
    [InlineData(
        "Orders\nid;zip\n1;12345\n2;01234", "", """[{"id":1,"zip":"12345"},{"id":2,"zip":"01234"}]""")]
    public void The_name_of_data_is_its_whole_row(string text, string fields, string rows)
    {
        var (file, messages) = Check(text, fields, "${rows}");

        Assert.Empty(messages);
        var lines = Encoding.UTF8.GetString(Assert.Single(file.Files).Read()).TrimEnd().Split('\n');
        var values = lines.Select(line => JsonNode.Parse(line)![WholeRowsOrder.Column]!.DeepClone());
        JobDesk.AssertIs(rows, new JsonArray([.. values]));
    }

    [Fact]
    public void A_job_can_use_a_row_and_its_columns()
    {
        var (file, messages) = Check("id,first name\n7,Ann", "", "${rows} ${rows.first name}");

        Assert.Empty(messages);
        JobDesk.AssertIs(
            """{ "_row": { "id": 7, "first name": "Ann" }, "id": 7, "first name": "Ann" }""",
            JsonNode.Parse(file.Files[0].Read()));
    }

    [Theory]
    [InlineData("shoes\nhats", "${rows}", "can be a header or a value")]
    [InlineData("Smith, John\nDoe, Jane", "${rows}", "can be a header or a value")]
    [InlineData("\n", "${rows}", "has no rows")]
    [InlineData("[\"a\"]", "${rows.id}", "use the name of the data alone")]
    public void A_file_that_is_not_clear_is_refused(string text, string body, string reason) =>
        Assert.Contains(reason, Assert.Single(Check(text, "", body).Messages), StringComparison.Ordinal);

    private (Det.Shell.Cli.JobFiles.LocalJob File, List<string> Messages) Check(
        string text, string fields, string body)
    {
        _desk.Write("rows.txt", text);
        return _desk.Check(JobDesk.Start + $$"""
            [{ url: 'http://a.test/', body: '{{body}}', expect: 418 }] }
            data: { rows: { file: rows.txt{{fields}} } }
            """);
    }
}

using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Web;
using System.Xml.Linq;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Tests.Shell.Generator.Http;
using Hyperscale.Det.Tests.Shell.Targets;

namespace Hyperscale.Det.Tests.Shell.Generator.Steps;

/// <summary>Generated values and jobs, judged by what the framework's parsers read in the target's
/// log.</summary>
public sealed class ValueJudgeTests
{
    private const string Value = "${row.value}";

    private static readonly string[] Pieces =
        ["a", " b", "&", "=", "+", "%20", "\"", "'", "\\", "<", ">", "/", "?", "#", "é", "😀", "${x}"];

    private static readonly (string Name, object Step, Func<string, string, string?> Read)[] Places =
    [
        ("path", new { url = $"${{TARGET}}/{Value}/x" },
            (url, _) => Uri.UnescapeDataString(url.Split('/')[1])),
        ("query", new { url = $"${{TARGET}}/?v={Value}&w=1" }, (url, _) => Field(url.Split('?', 2)[1])),
        ("form", new { url = "${TARGET}/", form = new { v = Value } }, (_, body) => Field(body)),
        ("JSON object", new { url = "${TARGET}/", body = new { v = Value } }, (_, body) => Json(body)),
        ("JSON text", Typed("application/json", $$"""{"v": "{{Value}}"}"""), (_, body) => Json(body)),
        ("form text", Typed("application/x-www-form-urlencoded", $"w=1&v={Value}"), (_, body) => Field(body)),
        ("XML text", Typed("text/xml", $"<a><v>{Value}</v></a>"), (_, body) => Xml(body)?.Value),
        ("XML attribute", Typed("application/soap+xml", $"<a v='{Value}'/>"),
            (_, body) => Xml(body)?.Attribute("v")?.Value),
        ("plain text", Typed("text/plain", $"v={Value}"), (_, body) => body[2..]),
    ];

    [Fact]
    public async Task A_value_arrives_unchanged_in_every_place()
    {
        var rng = new Rng(1);
        var values = Enumerable.Range(0, 60)
            .Select(_ => $"x{string.Concat(Enumerable.Range(0, 4).Select(_ => rng.Pick(Pieces)))}").ToList();
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);

        await WholeJobs.RunAsync(
            WholeJobs.OncePerRow(Places.Select(place => place.Step)), target.Url,
            values.Select(value => new { value }));

        var inputs = (from value in values from place in Places select (value, place)).ToList();
        Assert.Equal(inputs.Count, target.Requests.Count);
        Cases.AssertSame(
            [.. inputs.Select(input => input.place.Name)],
            [.. inputs.Select(input => input.value)],
            [.. inputs.Zip(target.Requests, (input, request) => input.place.Read(
                request.Line.Split(' ')[1], BodyOf(request)) ?? "nothing")]);
    }

    [Theory]
    [InlineData("multipart/form-data")]
    [InlineData("multipart/related; boundary=other")]
    public async Task The_type_of_a_multipart_form_names_the_boundary_of_its_parts(string type)
    {
        using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);
        var headers = new JsonObject { ["Content-Type"] = type };
        var multipart = new[] { new { name = "v", text = Value } };
        var step = new { url = "${TARGET}/", headers, multipart };

        await WholeJobs.RunAsync(WholeJobs.OncePerRow([step]), target.Url, [new { value = "a" }]);

        var request = Assert.Single(target.Requests);
        var boundary = BodyOf(request).Split("\r\n")[0][2..];
        Assert.Equal($"{type.Split(';')[0]}; boundary={boundary}", request.Header("Content-Type"));
    }

    [Fact]
    public async Task No_row_counter_or_uuid_comes_twice_in_a_job_and_no_uuid_in_two_jobs()
    {
        var rng = new Rng(1);
        var uuids = new List<string>();
        for (var i = 0; i < 12; i++)
        {
            using var target = new ScriptedTarget(_ => ScriptedAnswer.Ok);
            var rows = (int)rng.Between(20, 60);

            var stats = await WholeJobs.RunAsync(
                SharingJob(rng), target.Url, Enumerable.Range(0, rows).Select(code => new { code }));

            var sent = target.Requests.Select(request => request.Line.Split(' ')[1].Split('/')).ToList();
            Assert.Equal((rows, rows), (sent.Count, stats.Requests));
            Assert.Equal(rows, sent.DistinctBy(path => path[1]).Count());
            Assert.Equal(rows, sent.DistinctBy(path => path[2]).Count());
            uuids.AddRange(sent.Select(path => path[3]));
        }

        Assert.Equal(uuids.Count, uuids.Distinct().Count());
    }

    private static object SharingJob(Rng rng) => new
    {
        name = "job",
        datacenters = new { count = rng.Between(1, 2) },
        variables = new { number = new { counter = 1 }, id = new { uuid = true } },
        data = new { row = new { file = "rows.jsonl", pick = "unique" } },
        workflows = Enumerable.Range(0, (int)rng.Between(1, 3)).Select(i => new
        {
            name = $"workflow {i}",
            kind = "http",
            duration = "25s",
            vus = rng.Between(2, 7),
            workers = rng.Between(1, 2),
            steps = new[] { new { url = "${TARGET}/${row.code}/${number}/${id}" } },
        }).ToList(),
    };

    private static object Typed(string type, string body) =>
        new { url = "${TARGET}/", headers = new JsonObject { ["Content-Type"] = type }, body };

    private static string BodyOf(ScriptedRequest request) =>
        Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(request.Text.Split("\r\n\r\n", 2)[1]));

    private static string? Field(string form) => HttpUtility.ParseQueryString(form)["v"];

    private static string? Json(string body) => JsonElement.Parse(body).GetProperty("v").GetString();

    private static XElement? Xml(string body)
    {
        try
        {
            return XElement.Parse(body);
        }
        catch (System.Xml.XmlException)
        {
            return null;
        }
    }
}

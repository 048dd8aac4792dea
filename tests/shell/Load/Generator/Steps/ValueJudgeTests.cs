using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Web;
using System.Xml.Linq;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Load.Generator.Steps;
using Hyperscale.Det.Shell.Load.Generator.Tables;
using Hyperscale.Det.Tests.Shell.Load.Generator.Http;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

/// <summary>Generated values and jobs, judged by what the framework's parsers read in the target's
/// log.</summary>
public sealed class ValueJudgeTests
{
    private const string Value = "${row.value}";
    private const string InJson = $"{{\"v\": \"{Value}\"}}";
    private const string InGraphQl = $"query {{ find(v: \"{Value}\") {{ id }} }}";

    private static readonly string[] Pieces =
    [
        "a", " b", "&", "=", "+", "%20", "\"", "'", "\\", "<", ">", "/", "?", "#", "é", "😀", "${x}",
        "\n", "\t", "]]>", ",", ";",
    ];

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
        ("JSON without quotes", Typed("APPLICATION/LD+JSON", $$"""{"v": {{Value}} }"""), (_, b) => Json(b)),
        ("JSON lines", Untyped($$"""{"a":1}{{'\n'}}{"v":"{{Value}}"}"""), (_, b) => Json(b.Split('\n')[1])),
        ("JSON in JSON", Untyped(new { v = InJson }), (_, body) => Json(Json(body)!)),
        ("JSON in a form", new { url = "${TARGET}/", form = new { v = InJson } }, (_, b) => Json(Field(b)!)),
        ("JSON in a query", new { url = $"${{TARGET}}/?v=%7B%22v%22:%22{Value}%22%7D" },
            (url, _) => Json(Field(url.Split('?', 2)[1])!)),
        ("JSON in a part",
            new { url = "${TARGET}/", multipart = new[] { new { name = "v", text = InJson } } },
            (_, body) => Json(body.Split("\r\n")[3])),
        ("JSON in a written part",
            Typed("multipart/mixed; boundary=b", $"--b\r\nContent-Type: a/json\r\n\r\n{InJson}\r\n--b--\r\n"),
            (_, body) => Json(body.Split("\r\n")[3])),
        ("GraphQL", Typed("application/graphql", InGraphQl), (_, body) => Argument(body)),
        ("GraphQL in JSON", Untyped(new { v = InGraphQl }), (_, body) => Argument(Json(body)!)),
        ("name in a form", Typed("application/x-www-form-urlencoded", $"{Value}=1"),
            (_, body) => HttpUtility.ParseQueryString(body).Keys[0]),
        ("CDATA", Untyped($"<a><![CDATA[{Value}]]></a>"), (_, body) => Xml(body)?.Value),
        ("XML in CDATA", Untyped($"<a><![CDATA[<b>{Value}</b>]]></a>"), (_, b) => Xml(Xml(b)!.Value)?.Value),
        ("HTML", Typed("text/html", $"<p>{Value}</p>"), (_, body) => Xml(body)?.Value),
        ("CSV", Typed("text/csv", $"w,v\n1,{Value}\n"),
            (_, body) => DataTable.Read("body", Encoding.UTF8.GetBytes(body), ["v"]).Rows[0][0].Text),
    ];

    [Fact]
    public async Task A_value_arrives_unchanged_in_every_place()
    {
        var rng = new Rng(1);
        var values = Enumerable.Range(0, 60)
            .Select(_ => $"x{string.Concat(Enumerable.Range(0, 4).Select(_ => rng.Pick(Pieces)))}").ToList();
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);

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
    [InlineData("""{"id": ${row.v}}""", 7, "application/json", """{"id": 7}""")]
    [InlineData("""{"id": ${row.v}}""", true, "application/json", """{"id": true}""")]
    [InlineData("""{"id": ${row.v}}""", null, "application/json", """{"id": null}""")]
    [InlineData("""{"id": ${row.v}}""", "007", "application/json", """{"id": "007"}""")]
    [InlineData("""{"id": ${row.v}.5}""", 7, "application/json", """{"id": 7.5}""")]
    [InlineData("[${row.v}]", "1,2", "application/json", "[1,2]")]
    [InlineData("[${row.v}]", "", "application/json", "[]")]
    [InlineData("""{"a":"[${row.v}]"}""", "b", "application/json", """{"a":"[b]"}""")]
    [InlineData("{}\n[${row.v}]\n", 1, "application/x-ndjson", "{}\n[1]\n")]
    [InlineData("[${row.v}] says", "a", null, "[a] says")]
    [InlineData("<a>${row.v}</a>", "<p:b/>", "application/xml", "<a><p:b/></a>")]
    [InlineData("<a>${row.v}</a>", "<none>", "application/xml", "<a>&lt;none&gt;</a>")]
    [InlineData("<a b='${row.v}'/>", "<c/>", "application/xml", "<a b='&lt;c/&gt;'/>")]
    public async Task A_text_without_a_type_is_sent_as_what_it_is(
        string body, object? v, string? type, string sent)
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);

        await WholeJobs.RunAsync(WholeJobs.OncePerRow([Untyped(body)]), target.Url, [new { v }]);

        var request = Assert.Single(target.Requests);
        Assert.Equal((type, sent), (request.Header("Content-Type"), BodyOf(request)));
    }

    [Fact]
    public async Task A_constant_that_needs_quotes_does_not_hide_that_a_text_is_json()
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
        object[] steps = [Untyped("""{"a": ${v}}""")];
        var workflows = new[] { new { name = "main", kind = "http", vus = 1, iterations = 1, steps } };

        await WholeJobs.RunAsync(new { name = "job", variables = new { v = "a b" }, workflows }, target.Url);

        var request = Assert.Single(target.Requests);
        Assert.Equal(
            ("application/json", """{"a": "a b"}"""), (request.Header("Content-Type"), BodyOf(request)));
    }

    [Theory]
    [InlineData("Cookie", "a=@; b=1", "a=\"<%3B; b=1")]
    [InlineData("Cookie", "@", "\"<;")]
    [InlineData("Header", "file; name=\"@\"", "file; name=\"\\\"<;\"")]
    [InlineData("Header", "{\"a\":@}", "{\"a\":\"\\\"<;\"}")]
    [InlineData("Untyped", "<body>@</body>", "<body>&quot;&lt;;</body>")]
    [InlineData("Untyped", "42/chat,[\"@\"]", "42/chat,[\"\\\"<;\"]")]
    [InlineData("Untyped", "SEND\nto:a\n\n[\"@\"]\0", "SEND\nto:a\n\n[\"\\\"<;\"]\0")]
    [InlineData("Untyped", "<@> says", "<\"<;> says")]
    public void A_value_in_a_header_or_a_message_is_escaped(string place, string text, string sent)
    {
        var written = text.Split('@');
        SlotPart[] parts = [new(written[0], -1, false), new("\"<;", -1, true), new(written[1], -1, false)];

        var placed = new PlacedText(new SlotText([.. parts]), Enum.Parse<TextPlace>(place));

        Assert.Equal(sent, Encoding.UTF8.GetString(placed.Fixed!));
    }

    [Theory]
    [InlineData("multipart/form-data")]
    [InlineData("multipart/related; boundary=other")]
    public async Task The_type_of_a_multipart_form_names_the_boundary_of_its_parts(string type)
    {
        using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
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
            using var target = new ScriptedTarget(_ => ScriptedResponse.Ok);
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

    [Fact]
    public void A_return_in_CDATA_reaches_the_parser()
    {
        var sent = $"<a><![CDATA[{ValueEscapes.InCData("a\r\nb")}]]></a>";

        Assert.Equal("a\r\nb", XElement.Parse(sent, LoadOptions.PreserveWhitespace).Value);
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

    private static object Untyped(object body) => new { url = "${TARGET}/", body };

    private static string? Argument(string query) => JsonElement.Parse(query[16..^10]).GetString();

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

using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using CsCheck;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Shell.Load.Generator.Queries;
using Hyperscale.Det.Tests.Shell.Load.Generator.Steps;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Queries;

/// <summary>The quick ways through JSON find what the libraries find.</summary>
public sealed class QuickPathTests
{
    private static readonly string[] Leaves =
    [
        "1", "2", "2.0", "-0.5", "1e1", "true", "false", "null", "\"x\"", "\"\\u0078\"", "\"1\"", "\"]}\"",
        "\"\\\\\"", "\"\\\"[\\\\\\\"\"", $"\"{new string('é', 29)}\"",
    ];

    private static readonly Gen<string> Documents = Gen.Recursive<string>((depth, inner) => depth > 3
        ? Gen.OneOf<string>(Leaves)
        : Gen.OneOf(
            Gen.OneOf<string>(Leaves),
            inner.Array[0, 4].Select(items => $"[{string.Join(", ", items)}]"),
            inner.Array[0, 3].Select(values =>
                $"{{{string.Join(',', values.Select((value, place) => $"\"{"bac"[place]}\": {value}"))}}}")));

    private static readonly Gen<string> Segments = Gen.OneOf<string>(
        ".a", ".b", "['c']", "[0]", "[-1]", "[*]", ".*", "..a", "..*", "..[1]", "[?@.a < 2]",
        "[?(@.b >= 2.0)]",
        "[?@ == 'x']", "[?@.a.b != \"x\"]", "[?@.b == true && @.a <= 10]", "..[?@.a != 1]", "[?@ > -0.5]",
        "[?@.a]", "[?!@['b'][0]]", "[?@[1] == null]", "[?@.a != null]", "[?@.a == 1 || @.b && @.c != 2]",
        "[?!(@.a < 2 || @.c) && (@.b)]", "[?match(@, 'x|1?')]", "[?!search(@.a, '[]é]')]",
        "[?search(@, '(')]");

    [Fact]
    public void A_common_path_finds_what_the_library_finds() => Gen.Select(Documents, Segments.Array[1, 3])
        .Where((_, segments) =>
            segments.Count(segment => segment.StartsWith("..", StringComparison.Ordinal)) < 2)
        .Sample(
            (json, segments) =>
            {
                QueryClock.Begin();
                var written = $"${string.Concat(segments)}";
                var path = Json.Path.JsonPath.Parse(JsonQueries.RewriteForLibrary(written));
                var found = new List<JsonElement>();

                Assert.True(QuickJsonPath.Find(path, written)!.TryAdd(JsonElement.Parse(json), found));
                Assert.Equal(
                    path.Evaluate(JsonNode.Parse(json)).Matches.Select(match => Write(match.Value)),
                    found.Select(value => Write(JsonNode.Parse(value.GetRawText()))));
            },
            iter: 5000);

    [Theory]
    [InlineData("$[?!@.gone && @.price < @.limit].id", "1")]
    [InlineData("$[?!(@.price > @.limit) && @.gone].id", "3")]
    [InlineData("$[?! @['gone'] || length(@) == 4, ?!@[?!@.x]].id", "1 2 3")]
    public void A_negation_ends_with_its_operand(string path, string ids)
    {
        var json = """
            [{"id":1,"price":1,"limit":2}, {"id":2,"price":3,"limit":2},
                {"id":3,"price":1,"limit":2,"gone":1}]
            """u8;
        var found = new List<FoundValue>();
        QueryClock.Begin();

        Assert.Null(new JsonQueries().Parse(json, type: null, out _)!.Find(path, null, found, countMax: 9));
        Assert.Equal(ids.Split(' '), found.Select(value => value.Text));
    }

    [Fact]
    public void A_name_that_is_there_twice_hides_no_other_match()
    {
        var body = new JsonQueries().Parse("""{"o":{"a":1,"a":2},"z":{"a":3}}"""u8, type: null, out _)!;
        var found = new List<FoundValue>();

        Assert.Null(body.Find("$..a", attribute: null, found, countMax: 9));
        Assert.Equal(["1", "3"], found.Select(value => value.Text));
    }

    [Fact]
    public void A_simple_path_skips_any_value() => Documents.Sample(
        json => Assert.Equal(
            "found",
            JsonSearch.Find(Encoding.UTF8.GetBytes($"[{json},{{\"a\":{json},\"z\":\"found\"}}]"),
            JsonPath.TryParse("$[-1].z")!)),
        iter: 2000);

    [Fact]
    public void A_list_is_cut_wherever_it_ends_too_soon() => Documents.Sample(
        json =>
        {
            var bytes = Encoding.UTF8.GetBytes($"[{json}]");

            Assert.Equal(
                [bytes.Length],
                Enumerable.Range(1, bytes.Length).Where(
                    length => !JsonSearch.IsCut(bytes.AsSpan(0, length))));
        },
        iter: 300);

    [Fact]
    public void The_first_match_of_an_expression_is_that_in_the_whole_text() => Gen.Select(
        Gen.String[Gen.Char["ab \né"], 0, 12],
        Gen.OneOf<string>("(a.*$|a)", @"\b(b+)\b", "^(a)|(b)", "(?m)^(a+)$", @"(b)\Z|bb?", "a(.?)", "(é*)"))
        .Sample(
            (text, pattern) =>
            {
                var match = Regex.Match(text, pattern, RegexOptions.NonBacktracking);
                var extract = new JsonObject { ["regex"] = pattern, ["default"] = "none" };
                var steps = $"{{ url: @/, extract: {{ a: {extract.ToJsonString()} }} }}";

                var scenario = new YamlJob(steps).Read([])!.Workflows[0].Scenario!;
                Assert.Equal(
                    match.Success ? match.Groups[1].Value : "none", OneStep.Judge(scenario, text)[0].Actual);
            },
            iter: 300);

    private static string Write(JsonNode? value) => value?.ToJsonString() ?? "null";
}

using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Shell.Load.Generator.Queries;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Queries;

public sealed class ResponseRuleTests
{
    private const string Shop = """
        { "none": null, "huge": [1e400], "items": [
          { "id": 1, "name": "ax", "price": 5.50, "tag": null },
          { "id": 2, "name": "it's \\ \"odd\"\n", "price": 20, "tag": "é" },
          { "id": 3, "name": "b", "price": 7 }] }
        """;

    private const string Page = """
        <form action="/in?a=1&amp;b=2"><INPUT name=token value="a&#x2B;b"><input name=empty></form>
        <ul><li>Fish &amp;
          <b>chips</b> <li data-id=2>Tea</ul><pre> a  b</pre><!-- <li>old -->
        """;

    [Theory]
    [InlineData("'$.items[?@.price < 10].id'", "1")]
    [InlineData("{ json: '$.items[?@.price < 10].id', match: last }", "3")]
    [InlineData("{ json: '$..price', match: all }", "[5.50,20,7]")]
    [InlineData("{ json: '$..tag' }", "é")]
    [InlineData("{ json: '$..tag', match: all }", """[null,"é"]""")]
    [InlineData("{ json: '$.items[2].name', match: all }", """["b"]""")]
    [InlineData("{ json: '$.items[-1:]' }", """{"id":3,"name":"b","price":7}""")]
    [InlineData("""{ json: '$.items[?match(@.name, "a|b")].id', match: all }""", "[3]")]
    [InlineData("""{ json: '$.items[?search(@.name, "(")].id', default: none }""", "none")]
    [InlineData("{ json: '$.items[?@.id == ${two}].price' }", "20")]
    [InlineData("""{ json: "$.items[?@.name == '${odd}'].id" }""", "2")]
    [InlineData("{ json: $.none, default: 'no ${two}' }", "no 2")]
    [InlineData("{ json: $.missing, default: '' }", "")]
    [InlineData("""{ regex: '"id": (\d)', match: all }""", """["1","2","3"]""")]
    [InlineData("{ header: Link, match: last }", "b")]
    public void An_extract_takes_its_value_out_of_json(string extract, string value) =>
        Assert.Equal((true, "", value), Outcome($"extract: {{ a: {extract} }}", Shop));

    [Theory]
    [InlineData("{ css: form, attribute: action }", "/in?a=1&b=2")]
    [InlineData("{ css: input, attribute: VALUE, match: all }", """["a+b"]""")]
    [InlineData("{ css: 'ul > li', match: all }", """["Fish & chips","Tea"]""")]
    [InlineData("{ css: 'li[data-id=\"${two}\"]' }", "Tea")]
    [InlineData("{ css: 'li[data-id=\"${odd}\"]', default: none }", "none")]
    [InlineData("{ css: pre }", " a  b")]
    public void An_extract_takes_its_value_out_of_html(string extract, string value) =>
        Assert.Equal((true, "", value), Outcome($"extract: {{ a: {extract} }}", Page));

    [Theory]
    [InlineData("$..id", Page, "the body is not JSON")]
    [InlineData("$..a..b", """{ "a": 1, "a": 2 }""", "a name twice")]
    [InlineData("$.huge[?@ > 1]", Shop, "cannot compare")]
    [InlineData("$.items[${drawn}]", Shop, "neither a word nor a number")]
    public void An_extract_that_cannot_look_says_why(string path, string body, string reason)
    {
        var (holds, expected, actual) = Outcome($"extract: {{ a: '{path}' }}", body);

        Assert.Equal((false, $"a value at {path}"), (holds, expected));
        Assert.Contains(reason, actual, StringComparison.Ordinal);
    }

    [Fact]
    public void A_random_match_follows_from_the_number_of_the_run()
    {
        var scenario = OneStep.Scenario("extract: { a: { json: '$.items[*].id', match: random } }");
        List<string> Picks() =>
            [.. Enumerable.Range(0, 30).Select(run => OneStep.Judge(scenario, Shop, run)[0].Actual)];

        Assert.Equal(Picks(), Picks());
        Assert.Equal(["1", "2", "3"], Picks().Distinct().Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("status: 500, not: true")]
    [InlineData("text: error, not: true")]
    [InlineData("json: $.none, not: true")]
    [InlineData("json: '$..price', above: 19.5")]
    [InlineData("json: '$..price', atLeast: 5.5, atMost: 20, match: all")]
    [InlineData("json: '$..price', below: 10, count: '${two}'")]
    [InlineData("json: '$..tag', count: 1")]
    [InlineData("json: '$..missing', count: 0")]
    [InlineData("regex: price, count: { above: 2, below: 4 }")]
    [InlineData("header: Link, count: 2")]
    public void A_check_holds(string check) =>
        Assert.Equal((true, "", ""), Outcome($"check: {{ a: {{ {check} }} }}", Shop));

    [Theory]
    [InlineData("status: 200, not: true", "a status other than 200", "status 200")]
    [InlineData("text: '7 }', not: true", "a body without \"7 }\"", "\"7 }] }\"")]
    [InlineData("json: '$.items[0].id', not: true", "no match", "\"1\"")]
    [InlineData("json: '$..id', is: 2, not: true", "not \"2\"", "\"2\" (match 2 of 3)")]
    [InlineData("json: '$.items[1].price', above: 20", "a number above 20", "\"20\"")]
    [InlineData("json: '$.items[0].name', atLeast: 0", "a number at least 0", "\"ax\"")]
    [InlineData(
        "json: '$..price', below: 20, match: all", "each match to be a number below 20",
        "\"20\" (match 2 of 3)")]
    [InlineData("json: '$.items[*]', count: { atLeast: 4 }", "a count of at least 4", "3 matches")]
    [InlineData("json: '$..id', is: 1, count: 2", "a count of 2, counting only \"1\"", "1 of 3 matches")]
    [InlineData("regex: '.id.: (.)', is: 2", "\"2\"", "\"1\"")]
    public void A_check_that_fails_says_what_it_wanted(string check, string expected, string actual) =>
        Assert.Equal((false, expected, actual), Outcome($"check: {{ a: {{ {check} }} }}", Shop));

    [Theory]
    [InlineData("extract: { a: '$.a[?@.b = 1]' }", "extract.a", "use a JSON path (at character")]
    [InlineData("extract: { a: $. }", "extract.a", "it is not complete")]
    [InlineData("extract: { a: items }", "extract.a", "use a JSON path, such as")]
    [InlineData("extract: { a: '$[?((((((@))))))]' }", "extract.a", "levels of nested brackets")]
    [InlineData("extract: { a: '$[${odd}]' }", "extract.a", "put it in quotes")]
    [InlineData("extract: { a: { css: 'a[' } }", "extract.a.css", "use a CSS selector")]
    [InlineData("extract: { a: { json: $.a, attribute: b } }", "extract.a.attribute", "belongs to css")]
    [InlineData("extract: { a: { json: $.a, match: any } }", "extract.a.match", "random")]
    [InlineData("extract: { a: { default: b } }", "extract.a", "has 0 sources")]
    [InlineData("extract: { a: { event: b } }", "extract.a.event", "needs a step with a stream")]
    [InlineData("check: { a: { json: $.a, above: many } }", "check.a.above", "use a number")]
    [InlineData("check: { a: { json: $.a, count: {} } }", "check.a.count", "is empty")]
    [InlineData("check: { a: { text: a, count: 1 } }", "check.a.count", "does not belong to text")]
    [InlineData("stream: { until: { css: 'a:b' } }", "stream.until.css", "use a CSS selector")]
    [InlineData("stream: { format: chunks, until: a }", "stream.until", "needs the format")]
    public void A_mistake_is_told_at_its_place(string rules, string place, string reason)
    {
        var faults = new List<JobFault>();

        Assert.Null(OneStep.Read(rules, faults));
        Assert.Equal($"$.workflows[0].steps[0].{place}", Assert.Single(faults).Path);
        Assert.Contains(reason, faults[0].Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("check: { a: { json: '$..id' }, b: { css: a, count: 0 } }, extract: { c: '$..id' }", 2)]
    [InlineData("check: { a: { json: '$.items[0].id', above: 0 } }, extract: { c: '$.items[-1]' }", 0)]
    public void A_body_is_parsed_once_for_each_language_that_needs_it(string rules, int times)
    {
        var queries = new CountingQueries();

        Assert.All(OneStep.Judge(OneStep.Scenario(rules), Shop, 0, queries), rule => Assert.True(rule.Holds));
        Assert.Equal(times, queries.Parsed);
    }

    private static (bool Holds, string Expected, string Actual) Outcome(string rules, string body)
    {
        var rule = Assert.Single(OneStep.Judge(OneStep.Scenario(rules), body));
        return (rule.Holds, rule.Expected, rule.Actual);
    }

    private sealed class CountingQueries : IResponseQueries
    {
        private readonly ResponseQueries _queries = new();

        public int Parsed { get; private set; }

        public void Begin() => QueryClock.Begin();

        public string? FindAssets(ReadOnlySpan<byte> page, List<NamedAsset> found) => null;

        public bool IsOverdue() => QueryClock.IsOverdue();

        public string? FaultOf(QueryLanguage language, string query) => _queries.FaultOf(language, query);

        public IParsedBody? Parse(
            QueryLanguage language, ReadOnlySpan<byte> body, string? type, out string? fault)
        {
            Parsed++;
            return _queries.Parse(language, body, type, out fault);
        }
    }
}
